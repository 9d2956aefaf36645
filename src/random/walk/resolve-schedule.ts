/**
 * Turns a schedule (the initial state and the events of a random run) into a sequence that can be shown and saved, by
 * replaying it on the model.
 */

import { IMPURITY_HINT, isErrorOfKind, SynodError } from "../../errors.ts";
import type { System } from "../../modelling/define/system.ts";
import { getInitialValues, listStepsForEvent } from "../../modelling/trace/interpret.ts";
import { type Replay, replay } from "../../modelling/trace/replay.ts";
import type { EventSequence } from "../../modelling/trace/replay-to-violation.ts";
import type { Schedule } from "./walk.ts";

/**
 * Returns a run with the events that the model itself produces. The schedule's interned events are equal to these, but
 * the order of their fields depends on earlier runs. Throws SYN023 if a step is not enabled.
 */
export function resolveSchedule(system: System<unknown>, schedule: Schedule): EventSequence {
  const { initial } = schedule;
  let values = getInitialValues(system, initial);
  const steps = schedule.steps.map(({ event, choice }) => {
    const step = listStepsForEvent(system, values, event)[choice];
    if (step === undefined) throw createLostStepError();
    values = step.after;
    return { event: step.event, choice };
  });
  return { initial, steps };
}

/**
 * Like `resolveSchedule`, but it keeps the times of the steps, and also returns the states and what reports show of the
 * run. A fresh system audits every step.
 */
export function replaySchedule(system: System<unknown>, { initial, steps }: Schedule): Replay {
  try {
    return replay(system, initial, steps, undefined, "own events");
  } catch (thrown) {
    throw isErrorOfKind(thrown, "stepNotEnabled") ? createLostStepError() : thrown;
  }
}

const createLostStepError = (): SynodError =>
  new SynodError("notReproduced", "a step of a random run is not enabled when the run is replayed", IMPURITY_HINT);
