/**
 * Detects a `view` function that changes its object. The state of an object node is the result of `view`, which Synod
 * calls between steps and which must only read. The test builds the object again from its history (its inputs so far),
 * with and without calls of `view`, and compares the results of the last step.
 */
import type { ObjectHistory } from "./history.ts";
import { createChangedByViewError } from "./mismatch-errors.ts";
import { rebuildObject } from "./pool.ts";
import { addDigest, repeatInput } from "./result.ts";
import type { LiveObject, ObjectStepper } from "./stepper.ts";

/** When the engines may have called `view` on an object: after each step, or only since the object was built again. */
const VIEW_SCHEDULES = ["after every step", "before the last step"] as const;

type ViewSchedule = (typeof VIEW_SCHEDULES)[number] | "never";

/** Builds an object from its history, calling `view` according to the schedule. */
export function buildViewedObject(stepper: ObjectStepper, history: ObjectHistory, schedule: ViewSchedule): LiveObject {
  const view = (live: LiveObject) => stepper.readState(live);
  const live = rebuildObject(stepper, history, schedule === "after every step" ? view : undefined);
  if (schedule !== "never") view(live);
  return live;
}

/** Takes the last step of a history on a new object, and returns its result with a digest for comparing it. */
function repeatLastStep(stepper: ObjectStepper, { before, input }: ObjectHistory, schedule: ViewSchedule) {
  const live = before && buildViewedObject(stepper, before, schedule);
  const { after, result } = repeatInput(stepper, live, input);
  stepper.dispose(after);
  return addDigest(stepper, result);
}

/** How often the results must repeat. Otherwise the view would be blamed for an object that is not deterministic. */
const REPEATS = 8;

/** Throws SYN013 if the last step of a history has another result once `view` has been called. */
export function requireReadOnlyView(stepper: ObjectStepper, history: ObjectHistory): void {
  const unviewed = repeatLastStep(stepper, history, "never");
  for (const when of VIEW_SCHEDULES) {
    const viewed = repeatLastStep(stepper, history, when);
    if (viewed.digest === unviewed.digest) continue;
    const alwaysGives = (schedule: ViewSchedule, digest: string) =>
      Array.from({ length: REPEATS }).every(() => repeatLastStep(stepper, history, schedule).digest === digest);
    if (alwaysGives(when, viewed.digest) && alwaysGives("never", unviewed.digest))
      throw createChangedByViewError(stepper, history, { when, viewed, unviewed });
  }
}
