/**
 * Lets fault-free runs share a long burst (bursts.ts), such as a workload of a thousand requests. Otherwise, a search
 * would run through the rest of it from each of its states.
 *
 * The burst is cut into *segments* at states with certain fingerprints, so runs from different states cut it at the
 * same places. A segment is a run of its own, and thus a function of its first state. Memoising it changes no result.
 */
import { type CellChange, computeFingerprint, NOTHING, type WalkCell, WriteChange } from "../walk/step.ts";
import { LONG_BURST_STEPS, MAX_BURST_STEPS } from "./bursts.ts";
import type { BurstSegment, FaultFreeRunner } from "./fault-free-runner.ts";
import { listStatesBetween, type RunState } from "./run-state.ts";
import { SynchronousRun } from "./synchronous-run.ts";

/** The average number of steps in a segment. */
const SEGMENT_STEPS = 32;

/**
 * Continues a long burst until it ends, or for as many segments as fit within a depth. Each takes one step in the
 * result, so the states inside it are not available.
 */
export function skipThroughBurst(runner: FaultFreeRunner, first: RunState, maxDepth: number): RunState {
  let runState = first;
  for (;;) {
    const start = runState;
    const segment = runner.getOrComputeSegment(start, () => computeSegment(runner, start));
    if (segment === null || start.depth + segment.steps > maxDepth) return start;
    runState = { ...runner.applyStep(start, segment, runner.survivors), depth: start.depth + segment.steps };
  }
}

/** Returns null if the burst has ended, or if its next step exceeds a bound. */
function computeSegment(runner: FaultFreeRunner, first: RunState): BurstSegment | null {
  const run = new SynchronousRun(runner, first);
  runner.checkLimits();
  run.continueBurst(LONG_BURST_STEPS, MAX_BURST_STEPS, ({ cells }) => computeFingerprint(cells) % SEGMENT_STEPS === 0);
  const taken = listStatesBetween(first, run.runState).map((each) => each.taken!);
  if (taken.length === 0) return null;
  const byComponent = Map.groupBy(
    taken.flatMap(({ step }) => step.changes),
    ({ component }) => component,
  );
  const changes = [...byComponent].map(([component, each]) =>
    runner.survivors.isUp[component]
      ? new WriteChange(component, run.runState.cells[component]!)
      : composeChanges(component, each),
  );
  return { move: taken[0]!.move, step: { changes, sent: NOTHING }, steps: taken.length };
}

/** Combines the updates of an observer, whose value is not part of a segment's first state. */
function composeChanges(component: number, changes: readonly CellChange[]): CellChange {
  const results = new Map<WalkCell, WalkCell>();
  const applyAll = (first: WalkCell) => changes.reduce((cell, change) => change.applyTo(cell), first);
  return { component, applyTo: (cell) => results.getOrInsertComputed(cell, applyAll) };
}
