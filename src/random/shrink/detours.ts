/**
 * Shortens a run without changing the state in which it ends, so the shrinker need not know why the run fails. A
 * *detour* is a part of a run between two equal states, and a *shortcut* is another, shorter run to the same last
 * state.
 */
import { computeFingerprint, isSameState } from "../walk/step.ts";
import { copyPosition, toSchedule, type WalkPosition } from "../walk/walk.ts";
import type { CandidateRunner, ShrinkStep } from "./candidate-runner.ts";

/** Returns the steps, which must be enabled, without the parts between equal states. It executes them only once. */
export function removeDetours({ walk, initial }: CandidateRunner, steps: readonly ShrinkStep[]): ShrinkStep[] {
  const states = walk.listStates({ initial, steps });
  const fingerprints = states.map(computeFingerprint);
  const lastVisits = new Map(fingerprints.map((fingerprint, at) => [fingerprint, at]));
  const directSteps: ShrinkStep[] = [];
  for (let at = 0; at < steps.length; at++) {
    const lastVisit = lastVisits.get(fingerprints[at]!)!;
    // Jumps to the last visit of this state, unless the two only share their fingerprint.
    if (isSameState(states[at]!, states[lastVisit]!)) at = lastVisit;
    if (at < steps.length) directSteps.push(steps[at]!);
  }
  return directSteps;
}

/**
 * Searches breadth-first for a shortest run to the last state of the given steps, and returns it if it is shorter.
 * Gives up after `maxSteps` steps.
 */
export function searchShortcut(
  runs: CandidateRunner,
  steps: readonly ShrinkStep[],
  maxSteps: number,
): ShrinkStep[] | undefined {
  const { walk, initial } = runs;
  const goal = runs.runGuarded(() => walk.listStates({ initial, steps }).at(-1));
  if (goal === undefined) return undefined;
  walk.start(initial);
  const queue = [copyPosition(walk)];
  // A collision of fingerprints can only make the search miss a shortcut.
  const seen = new Set([walk.fingerprint]);
  let taken = 0;
  for (const position of queue) {
    if (position.depth + 1 >= steps.length || taken >= maxSteps) break;
    const successors = runs.runGuarded(() => listSuccessors(runs, position)) ?? [];
    for (const successor of successors) {
      if (isSameState(successor.cells, goal)) return runs.internSteps(toSchedule(successor).steps);
      const { size } = seen;
      if (seen.add(computeFingerprint(successor.cells)).size > size) queue.push(successor);
    }
    taken += successors.length;
  }
  return undefined;
}

function listSuccessors({ walk, matcher }: CandidateRunner, position: WalkPosition): WalkPosition[] {
  walk.resume(position);
  return matcher
    .listEnabled(() => true)
    .map(({ place }) => {
      walk.resume(position);
      walk.take(...place);
      return copyPosition(walk);
    });
}
