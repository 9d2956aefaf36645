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

/** Follows the trace from its start to its end, and goes a little further. */
export function playNearTrace(propagation: Propagation, waves: Waves, trace: EventSequence): void {
  const { steps } = trace;
  const { run, random } = propagation;
  const matcher = new TraceMatcher(run.walk, trace);
  const detours = Array.from({ length: random.below(MAX_DETOURS + 1) }, () => random.below(steps.length + 1));
  run.start(matcher.initial);
  waves.begin();
  for (const [at, step] of steps.entries()) {
    if (detours.includes(at)) makeDetour(propagation, waves);
    if (!run.isOpen) return;
    const found = matcher.findStep(step);
    if (found !== undefined) run.tryStep(...found.place);
  }
  makeDetour(propagation, waves);
}

/** Plays a few waves. In half of the detours, every message arrives, as it does in normal operation. */
function makeDetour(propagation: Propagation, waves: Waves): void {
  const { run, random } = propagation;
  const deliversAll = random.oneIn(2);
  if (deliversAll) propagation.deliverAll();
  for (let left = random.below(MAX_WAVES) + 1; left > 0 && run.isOpen; left--) {
    waves.play();
    if (deliversAll) propagation.deliverAll();
  }
}
