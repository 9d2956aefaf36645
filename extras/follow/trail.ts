/** Keeps the last steps of a run. Earlier steps are dropped so that a long log does not exhaust memory. */
import {
  describeEvent,
  type Event,
  IMPURITY_HINT,
  isSameState,
  listStepsForEvent,
  type Replay,
  replay,
  runWithFullAudits,
  type StateVector,
  SynodError,
  type System,
  startSystemAt,
  type TraceStep,
} from "../internal.ts";
import type { Limits } from "./limits.ts";

/** A result includes at most this many steps from the end of the run. */
export const SHOWN = 300;

/** A state and the steps leading to it, stored as a linked list that is shared between runs. */
export interface Trail {
  readonly values: StateVector;
  /** The last step. Absent at the start of the list. */
  readonly step?: { readonly event: Event; readonly from: Trail };
  /** The number of steps in the list. */
  readonly length: number;
  /** The index of the initial state, if this state is initial. */
  readonly initial?: number;
}

export function extended(from: Trail, event: Event, values: StateVector): Trail {
  return { values, step: { event, from }, length: from.length + 1 };
}

/** Trims a trail, keeping at least the last `SHOWN` steps and fewer than twice that many. */
export function trimmed(trail: Trail): Trail {
  if (trail.length < 2 * SHOWN) return trail;
  const kept: Trail[] = [];
  for (let at: Trail | undefined = trail; at !== undefined && kept.length <= SHOWN; at = at.step?.from) kept.push(at);
  let copy: Trail = { values: (kept.pop() as Trail).values, length: 0 };
  for (const { step, values } of kept.reverse()) if (step !== undefined) copy = extended(copy, step.event, values);
  return copy;
}

/** The maximum number of steps shown after the memory limit has been reached. */
const SHOWN_WITHOUT_MEMORY = 10;

/**
 * Audits and replays as many of the last steps as the limits allow. `evaluate` does the same work per step as the
 * report page will, so that its cost is accounted for. Throws SYN023 if a step produces a different result.
 */
export function replayOf(system: System<unknown>, end: Trail, limits: Limits, evaluate: (at: Trail) => void): Replay {
  const audited = system.fresh();
  const isLate = limits.replayTimer();
  const steps: TraceStep[] = [];
  let start = end;
  while (start.step !== undefined && steps.length < (limits.exceeded() === "memory" ? SHOWN_WITHOUT_MEMORY : SHOWN)) {
    const { values } = start;
    const { event, from } = start.step;
    const outcomes = runWithFullAudits(() => listStepsForEvent(audited, from.values, event));
    const choice = outcomes.findIndex(({ after }) => isSameState(audited, after, values));
    if (choice < 0)
      throw new SynodError(
        "notReproduced",
        `${describeEvent(event)} has a different result when replayed`,
        IMPURITY_HINT,
      );
    evaluate(start);
    steps.unshift({ event, choice });
    start = from;
    if (isLate()) break;
  }
  const trusting = system.fresh("trusting");
  if (start.initial !== undefined) return replay(trusting, start.initial, steps);
  return replay(startSystemAt(trusting, start.values), 0, steps);
}
