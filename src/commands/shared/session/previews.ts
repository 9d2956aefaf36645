/**
 * Shows a violation as soon as it is found, if its report has to wait for a shorter trace or for other configurations.
 * The first one of a model may get a trace, and the others are only named. Previews go to stderr, like all progress.
 */

import { performance } from "node:perf_hooks";
import type { Counterexample } from "../../../analysis/result.ts";
import { printable } from "../../../base/printable.ts";
import { type Chosen, hasRuns } from "../../../job/chosen.ts";
import type { Request } from "../../../job/configuration.ts";
import { draftText } from "../../../report/parts/failure.ts";
import { indented, wrapped } from "../../../report/parts/layout.ts";
import type { Screen } from "../../../report/parts/trace-text.ts";
import type { Found } from "../../../report/run.ts";
import { shortestFailureTexts } from "../../../report/shortest-failures.ts";
import { baseOf } from "../../../trace/saved.ts";
import type { Options } from "../cli/options.ts";
import type { StatusLine } from "../cli/status-line.ts";

/** Returns which violations are worth a preview. A seeded bug among other configurations gets one line. */
export function previewedAmong(configurations: number, { isText, verbose }: Options): Request["previewed"] {
  if (!isText) return "none";
  return configurations === 1 || verbose ? "all" : "unexpected";
}

const SHRINKING = "looking for a shorter trace; Ctrl-C ends that and shows the best one";
const AHEAD = "finishing the earlier runs, which may give another trace; Ctrl-C ends that";
const QUEUED = "its trace follows the earlier configurations; check it alone to see it now";
const HELD_BACK = "going on with the other configurations; --bail stops at the first failure";

/** The milliseconds for which a finished trace waits for its report. */
const PATIENCE = 1000;

export class Previews {
  /** Is called for every violation, even if it is not shown. */
  onViolation: ((chosen: Chosen, counterexample: Counterexample) => void) | undefined;
  private readonly options: Options;
  private readonly status: StatusLine;
  private readonly screen: Screen;
  /** By the name of the configuration. */
  private readonly queued = new Map<string, Counterexample>();
  private readonly violatedIn = new Set<string>();
  private readonly thrownIn = new Set<string>();
  /** The models of which a trace has been shown. */
  private readonly traced = new Set<string>();
  /** The first failure of each model, with the time at which it is to be shown. */
  private readonly heldBack = new Map<string, { readonly found: Found; due: number }>();

  constructor(options: Options, status: StatusLine, screen: Screen) {
    this.options = options;
    this.status = status;
    this.screen = screen;
  }

  /** Names a violation for which a shorter trace is being sought, or that a worker has found ahead of its turn. */
  show(chosen: Chosen, counterexample: Counterexample, isAhead = false): void {
    this.onViolation?.(chosen, counterexample);
    this.showViolation(chosen.name, counterexample, isAhead ? AHEAD : SHRINKING);
  }

  /** A search announces a violation after the quick shrinking passes, whereas declared runs do so before them. */
  showOfCheck(chosen: Chosen, counterexample: Counterexample, isAhead = false): void {
    if (!hasRuns(chosen)) this.onDraftOf(chosen, isAhead ? AHEAD : SHRINKING)?.(counterexample);
    this.show(chosen, counterexample, isAhead);
  }

  /** Returns the function that shows a trace while shrinking goes on, or undefined if nobody would read it. */
  onDraftOf({ name, build }: Chosen, note = SHRINKING): ((draft: Counterexample) => void) | undefined {
    if (!this.status.isLive || !this.wantsTrace(name) || build().expect !== undefined) return undefined;
    return (draft) => {
      this.violatedIn.add(name);
      this.showTrace(name, () => draftText(name, draft, note, this.screen));
    };
  }

  /** Keeps a failure whose report waits for the other configurations. Those of a model with runs take long. */
  holdBack(found: Found, hasDeclaredRuns: boolean): void {
    const { isLive } = this.status;
    const model = baseOf(found.name);
    if (!this.options.isText || this.heldBack.has(model) || !(isLive || hasDeclaredRuns)) return;
    this.heldBack.set(model, { found, due: performance.now() + (isLive && hasDeclaredRuns ? 0 : PATIENCE) });
  }

  showHeldBack(): void {
    for (const entry of this.heldBack.values()) {
      if (performance.now() < entry.due) continue;
      entry.due = Number.POSITIVE_INFINITY;
      this.showTrace(entry.found.name, () => shortestFailureTexts([entry.found], this.screen).join("\n"));
      this.status.keep(indented([HELD_BACK], this.screen.width, this.screen.style.dim, 0).join("\n"));
    }
  }

  /** Notes that the failures of this configuration's model are being reported. */
  release(name: string): void {
    this.heldBack.delete(baseOf(name));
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

  private wantsTrace(name: string): boolean {
    return this.options.isText && !this.options.quiet && !this.traced.has(baseOf(name));
  }

  /** Renders only what it prints, since the screen remembers a rendered run as shown. */
  private showTrace(name: string, render: () => string): void {
    if (!this.wantsTrace(name)) return;
    this.traced.add(baseOf(name));
    this.status.keep(`\n${render()}\n`);
  }

  private showViolation(name: string, { property, evidence }: Counterexample, note: string): void {
    if (this.violatedIn.has(name)) return;
    this.violatedIn.add(name);
    this.print(name, `${property} is violated: ${evidence.message}`, note);
  }

  private print(name: string, failure: string, note: string): void {
    if (!this.options.isText) return;
    const [first, ...rest] = wrapped(`${printable(name)}  ${printable(failure)}`, this.screen.width - 4);
    this.status.keep([first, ...indented([...rest, note], this.screen.width)].join("\n"));
  }
}
