/**
 * Shows a counterexample as soon as it is found, if its report has to wait: for a shorter trace, or for the
 * configurations before it. Previews go to stderr, like all progress, so that stdout stays one final report.
 */
import type { Counterexample } from "../analysis/result.ts";
import { printable } from "../base/printable.ts";
import type { Checkable } from "../define/model.ts";
import { previewText } from "../report/parts/failure.ts";
import { ShownRuns } from "../report/parts/shown-runs.ts";
import type { Options } from "./options.ts";
import type { Chosen } from "./selection.ts";
import type { StatusLine } from "./status-line.ts";
import { layoutOf, type Terminal } from "./terminal.ts";

/** Returns whether a model's violation is worth a preview. A seeded bug among other configurations gets one line. */
export function isPreviewed({ expect }: Checkable, { isText, verbose }: Options, configurations: number): boolean {
  return isText && (expect === undefined || configurations === 1 || verbose);
}

const AHEAD = "finishing the earlier runs, which may give another trace; Ctrl-C ends that";

export class Previews {
  private readonly terminal: Terminal;
  private readonly options: Options;
  private readonly status: StatusLine;
  /** By the name of the configuration. */
  private readonly shown = new Map<string, Counterexample>();
  private readonly queued = new Map<string, Counterexample>();
  private readonly thrownIn = new Set<string>();
  /** Separate from those of the report, which must not depend on the timing of previews. */
  private readonly runs = new ShownRuns();

  constructor(terminal: Terminal, options: Options, status: StatusLine) {
    this.terminal = terminal;
    this.options = options;
    this.status = status;
  }

  /** Shows a violation for which a shorter trace is being sought, or that a worker has found ahead of its turn. */
  show({ name }: Chosen, counterexample: Counterexample, isAhead = false): void {
    const note = isAhead ? AHEAD : "looking for a shorter trace; Ctrl-C ends that and saves the best one";
    this.print(name, counterexample, note);
  }

  /**
   * Names a violation that a worker of a simulation has found ahead of its turn. Its run is too long to show, and must
   * not be shrunk before the result is safe from a call that never returns.
   */
  announce({ name }: Chosen, { property, evidence }: Counterexample): void {
    this.status.keep(`${name}  ${printable(property)} is violated: ${printable(evidence.message)}\n    ${AHEAD}`);
  }

  /** Shows an exception in a random run, while the search looks for an earlier failure. */
  showError(name: string, message: string): void {
    if (!this.options.isText || this.thrownIn.has(name)) return;
    this.thrownIn.add(name);
    this.status.keep(
      `${name}  ${printable(message)}\n    looking for a shorter trace; Ctrl-C ends that and shows this one`,
    );
  }

  /** Keeps the violation of a configuration that has finished before its turn, in case that turn is long in coming. */
  queue({ name }: Chosen, counterexample: Counterexample): void {
    this.queued.set(name, counterexample);
  }

  showQueued(): void {
    for (const [name, counterexample] of this.queued)
      this.print(name, counterexample, "the report follows those of the earlier configurations");
    this.queued.clear();
  }

  /** Notes that a configuration is being reported. Returns its preview if the reader of the report has seen that. */
  settle(name: string): Counterexample | undefined {
    const { stdout, stderr } = this.terminal;
    this.queued.delete(name);
    return stdout.isTTY && stderr.isTTY ? this.shown.get(name) : undefined;
  }

  private print(name: string, counterexample: Counterexample, note: string): void {
    const { terminal, options } = this;
    if (!options.isText || this.shown.has(name)) return;
    this.shown.set(name, counterexample);
    const layout = { ...layoutOf({ ...terminal, stdout: terminal.stderr }, options), shown: this.runs };
    this.status.clear();
    terminal.stderr.write(`${previewText(name, counterexample, note, layout)}\n\n`);
  }
}
