/**
 * Lists steps that could follow a failing run. If a bug changes no step of the run itself, explanation.ts looks for the
 * cause among these. `sound` is the system of the correct model, which lacks the bug.
 *
 * A `recovers` property stops all faults and checks that the system then reaches a goal. A stalled run is such a
 * fault-free run that misses the goal.
 */

import { type AttemptedStep, createFaultFreeTally, runWithTally } from "../modelling/define/fault-free-tally.ts";
import type { Property } from "../modelling/define/property.ts";
import { type System, toStateKey } from "../modelling/define/system.ts";
import {
  type EnabledTransition,
  getInitialValues,
  listEnabledSteps,
  type RunPath,
  type StateVector,
} from "../modelling/trace/interpret.ts";
import { evaluateAtEnd } from "../modelling/trace/replay.ts";
import { listStepOutcomes } from "./correction.ts";

/** A state, and the outcome of a step from it in the correct model. */
export type LaterStep = readonly [before: StateVector, outcome: EnabledTransition];

/** The number of states after which the breadth-first search adds no more. */
const MAX_STATES = 1_000;
/**
 * How many steps to keep from each end of a stalled run. It soon repeats itself, but a long one may first hold
 * elections, and get stuck only afterwards.
 */
const FIRST_STEPS = 500;
const LAST_STEPS = 100;

/** Returns the first steps of a stalled run, and its last ones. */
export const takeFirstAndLast = <Step>(steps: readonly Step[], first: number): readonly Step[] =>
  steps.filter((_, at) => at < first || at >= steps.length - LAST_STEPS);

/** Yields the steps of `sound` in the states that `system` can reach, breadth-first. */
export function* enumerateNearestSteps(
  system: System<unknown>,
  sound: System<unknown>,
  start: StateVector,
): Generator<LaterStep> {
  // The map is also the queue, since its iterator visits the entries that the loop adds.
  const reached = new Map([["", start]]);
  for (const values of reached.values()) {
    for (const outcome of listEnabledSteps(sound, values)) yield [values, outcome];
    if (reached.size < MAX_STATES)
      for (const { after } of listEnabledSteps(system, values)) reached.set(toStateKey(system, after), after);
  }
}

/** Returns the fault-free version of a system, in which `recovers` makes its runs. */
export function toFaultFreeSystem({ components, synchronous }: System<unknown>): System<unknown> | undefined {
  // Cut links heal when the faults stop, unless the model declares them permanent.
  return synchronous?.(components.some(({ isPermanent }) => isPermanent) ? "stay cut" : "heal");
}

/** Returns the fault-free run that violates a `recovers` property, as steps of `target`, which has no faults. */
export function findStalledRun<State>(
  system: System<State>,
  target: System<unknown>,
  property: Property<State>,
  run: RunPath,
): readonly AttemptedStep[] {
  let stalled: readonly AttemptedStep[] = [];
  const onMiss = (source: System<unknown>, steps: readonly AttemptedStep[]) => {
    // The property may have a system of its own, with other budgets, so match the components by name. One that `source`
    // lacks keeps its initial value.
    const places = target.components.map(({ name }) => source.components.findIndex((each) => each.name === name));
    const initial = getInitialValues(target, 0);
    const toTargetState = (values: StateVector) => places.map((place, at) => (place < 0 ? initial[at] : values[place]));
    stalled = takeFirstAndLast(steps, FIRST_STEPS).map(({ before, event }) => ({
      before: toTargetState(before),
      event,
    }));
  };
  // Evaluate the property again. It passes the run that misses the goal to the `onMiss` of the current tally.
  runWithTally({ ...createFaultFreeTally("evidence"), onMiss }, () => evaluateAtEnd(system, property, run));
  return stalled;
}

/** Yields the outcomes that the given steps have in the correct model. */
export function* enumerateOutcomes(sound: System<unknown>, steps: readonly AttemptedStep[]): Generator<LaterStep> {
  for (const { before, event } of steps)
    for (const outcome of listStepOutcomes(sound, before, event)) yield [before, outcome];
}
