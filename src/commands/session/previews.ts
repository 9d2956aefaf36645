/**
 * Names a violation as soon as it is found, if its report has to wait: for a shorter trace, or for the configurations
 * before it. Only the report shows the trace. Previews go to stderr, like all progress.
 */
import type { Counterexample } from "../../analysis/result.ts";
import { printable } from "../../base/printable.ts";
import type { Checkable } from "../../define/model.ts";
import { indented, wrapped } from "../../report/parts/layout.ts";
import type { Options } from "../cli/options.ts";
import type { StatusLine } from "../cli/status-line.ts";
import type { Chosen } from "../loading/selection.ts";

/** Returns whether a model's violation is worth a preview. A seeded bug among other configurations gets one line. */
export function isPreviewed({ expect }: Checkable, { isText, verbose }: Options, configurations: number): boolean {
  return isText && (expect === undefined || configurations === 1 || verbose);
}

const SHRINKING = "looking for a shorter trace; Ctrl-C ends that and shows the best one";
const AHEAD = "finishing the earlier runs, which may give another trace; Ctrl-C ends that";
const QUEUED = "its trace follows the earlier configurations; check it alone to see it now";

export class Previews {
  /** Is called for every violation, even if it is not shown. */
  onViolation: ((chosen: Chosen, counterexample: Counterexample) => void) | undefined;
  private readonly options: Options;
  private readonly status: StatusLine;
  private readonly width: number;
  /** By the name of the configuration. */
  private readonly queued = new Map<string, Counterexample>();
  private readonly violatedIn = new Set<string>();
  private readonly thrownIn = new Set<string>();

  constructor(options: Options, status: StatusLine, width: number) {
    this.options = options;
    this.status = status;
    this.width = width;
  }

  /** Names a violation for which a shorter trace is being sought, or that a worker has found ahead of its turn. */
  show(chosen: Chosen, counterexample: Counterexample, isAhead = false): void {
    this.onViolation?.(chosen, counterexample);
    this.showViolation(chosen.name, counterexample, isAhead ? AHEAD : SHRINKING);
  }

  /** Names an exception in a random run, while the search looks for an earlier failure. */
  showError(name: string, message: string): void {
    if (this.thrownIn.has(name)) return;
    this.thrownIn.add(name);
    this.print(name, message, SHRINKING);
  }

  /** Keeps the violation of a configuration that has finished before its turn, in case that turn is long in coming. */
  queue(chosen: Chosen, counterexample: Counterexample): void {
    this.onViolation?.(chosen, counterexample);
    this.queued.set(chosen.name, counterexample);
  }

  showQueued(): void {
    for (const [name, counterexample] of this.queued) this.showViolation(name, counterexample, QUEUED);
    this.queued.clear();
  }

  /** Notes that a configuration is being reported, and so no longer needs a preview. */
  settle(name: string): void {
    this.queued.delete(name);
  }

  private showViolation(name: string, { property, evidence }: Counterexample, note: string): void {
    if (this.violatedIn.has(name)) return;
    this.violatedIn.add(name);
    this.print(name, `${property} is violated: ${evidence.message}`, note);
  }

  private print(name: string, failure: string, note: string): void {
    if (!this.options.isText) return;
    const [first, ...rest] = wrapped(`${printable(name)}  ${printable(failure)}`, this.width - 4);
    this.status.keep([first, ...indented([...rest, note], this.width)].join("\n"));
  }
}
