/**
 * Shortens a run whose last step is unusual, so that timeouts, faults and terms are left for what follows. Each attempt
 * is a real run, whose steps are checked and counted.
 */
import type { TraceStep } from "../../trace/replay.ts";
import type { Move } from "../walk/moves.ts";
import { type Schedule, scheduleOf } from "../walk/walk.ts";
import type { GuidedRun, Saved } from "./run.ts";

/**
 * Leaves out one step after another, from the end, for as long as the last step stays unusual. Returns the last state
 * of the shortest such run. If an attempt ends the run, returns undefined and leaves the run there.
 */
export function trimmed(run: GuidedRun, { initial, steps }: Schedule, isUnusual: () => boolean): Saved | undefined {
  const prefixes: Saved[] = [];
  run.start(initial);
  for (const step of steps) {
    prefixes.push(run.save());
    imitate(run, [step]);
  }
  // Steps that were free during a wait now count, so the run may no longer fit its limits.
  if (!run.isOpen) return undefined;
  let best = run.save();
  for (let at = best.depth - 2; at >= 0 && !run.hasEnded; at--) {
    run.resume(prefixes[at]!);
    imitate(run, scheduleOf(best).steps.slice(at + 1));
    if (run.walk.depth > at && isUnusual()) best = run.save();
  }
  return run.hasEnded ? undefined : best;
}

/** Takes the steps that are enabled. A missing message is replaced by the latest new one of its sort on that link. */
function imitate(run: GuidedRun, steps: readonly TraceStep[]): void {
  const { walk } = run;
  const sent: Move[] = [];
  for (const step of steps) {
    if (!run.isOpen) return;
    const { actor, sender, sort } = walk.moveOf(step.event);
    const substitute = sent.findLast((move) => move.actor === actor && move.sender === sender && move.sort === sort);
    const place = walk.placeOf(step) ?? (substitute && walk.placeOf({ event: substitute.event, choice: 0 }));
    if (place !== undefined && run.tryStep(...place)) sent.push(...walk.sent);
  }
}
