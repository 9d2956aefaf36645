/**
 * Makes guided runs *near* a trace, to find what an incomplete fix has left of its bug. Such a run follows the trace
 * with a few detours, since a fix that only adds a condition is often defeated by a little more history: one more
 * election, or one more committed entry. The states on the way are offered to the corpora, so ordinary guided runs go
 * on from them too.
 */

import type { EventSequence } from "../../../modelling/trace/replay-to-violation.ts";
import { TraceMatcher } from "../../walk/trace-matcher.ts";
import type { Propagation } from "./propagation.ts";
import type { Waves } from "./waves.ts";

/** The most detours before the end of the trace, and the most waves in a detour. */
const MAX_DETOURS = 2;
const MAX_WAVES = 2;

export class NearTraceRuns {
  private readonly propagation: Propagation;
  private readonly waves: Waves;
  private readonly steps: EventSequence["steps"];
  private readonly matcher: TraceMatcher;

  constructor(propagation: Propagation, waves: Waves, trace: EventSequence) {
    this.propagation = propagation;
    this.waves = waves;
    this.steps = trace.steps;
    this.matcher = new TraceMatcher(propagation.run.walk, trace);
  }

  /** Follows the trace from its start to its end, and goes a little further. */
  play(): void {
    const { steps, matcher } = this;
    const { run, random } = this.propagation;
    const detours = Array.from({ length: random.below(MAX_DETOURS + 1) }, () => random.below(steps.length + 1));
    run.start(matcher.initial);
    this.waves.begin();
    for (const [at, step] of steps.entries()) {
      if (detours.includes(at)) this.makeDetour();
      if (!run.isOpen) return;
      const found = matcher.findStep(step);
      if (found !== undefined) run.tryStep(found.group, found.index, found.outcome);
    }
    this.makeDetour();
  }

  /** Plays a few waves. In half of the detours, every message arrives, as it does in normal operation. */
  private makeDetour(): void {
    const { run, random } = this.propagation;
    const deliversAll = random.oneIn(2);
    if (deliversAll) this.deliverAll();
    for (let left = random.below(MAX_WAVES) + 1; left > 0 && run.isOpen; left--) {
      this.waves.play();
      if (deliversAll) this.deliverAll();
    }
  }

  private deliverAll(): void {
    this.propagation.nextHop = this.propagation.listInFlight(() => true);
    this.propagation.settle();
  }
}
