/**
 * Reports progress from the main thread while the command's thread cannot. Above all, it names a function of the model
 * that has been running for seconds. That is no error, since the function may only be slow.
 */
import { formatSeconds } from "../../base/numbers.ts";
import { escapeWorkflowCommands, toPrintable } from "../../base/printable.ts";
import { SilenceMonitor } from "../../base/silence.ts";
import type { NoticeOptions } from "../shared/cli/terminal.ts";
import type { SlowCall } from "../shared/threads/watchdog.ts";

/** Erases a status line. */
export const ERASE_LINE = "\r\u001b[2K";

export class WaitingNotice {
  private readonly options: NoticeOptions;
  private readonly silence = new SilenceMonitor();
  /** The functions that a log has named. One that is always slow gets no line for each call. */
  private readonly named = new Set<string>();
  /** The text that has replaced the status line, if any. */
  private drawn = "";

  constructor(options: NoticeOptions) {
    this.options = options;
  }

  /** Call it regularly, with the call that has been running for too long, if any. */
  update(call: SlowCall | undefined): void {
    const name = call && toPrintable(call.subject === "" ? call.what : `${call.what} in ${call.subject}`);
    const text = call === undefined ? "" : `waiting ${formatSeconds(call.seconds)} for ${name} to return`;
    if (this.options.isLive) this.draw(text);
    else if (name !== undefined && !this.named.has(name)) {
      this.named.add(name);
      this.print("stderr", `${escapeWorkflowCommands(text)}\n`);
    } else if (this.options.preventsSilence)
      this.silence.printIfSilent(name === undefined ? "still working" : escapeWorkflowCommands(`still in ${name}`));
  }

  /** Prints the command's output. The notice stays below it, since the slow call may be in another thread. */
  print(to: "stdout" | "stderr", text: string): void {
    const { drawn } = this;
    this.erase();
    process[to].write(text);
    this.draw(drawn);
    this.silence.recordOutput();
  }

  erase(): void {
    this.draw("");
  }

  private draw(text: string): void {
    // Leave room for the terminal to echo `^C`.
    if (text !== this.drawn) process.stderr.write(ERASE_LINE + text.slice(0, (process.stderr.columns || 80) - 3));
    this.drawn = text;
  }
}
