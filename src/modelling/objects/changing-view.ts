/**
 * Detects a `view` function that changes its object. The state of an object node is the result of `view`, which Synod
 * calls between steps and which must only read. The test builds the object again from its history (its inputs so far),
 * with and without calls of `view`, and compares the results of the last step.
 */
import type { ObjectHistory } from "./history.ts";
import { createChangedByViewError } from "./mismatch-errors.ts";
import { rebuildObject } from "./pool.ts";
import { repeatAndDispose } from "./result.ts";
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

/** How often the results must repeat. Otherwise the view would be blamed for an object that is not deterministic. */
const REPEATS = 8;

/** Throws SYN013 if the last step of a history has another result once `view` has been called. */
export function requireReadOnlyView(stepper: ObjectStepper, history: ObjectHistory): void {
  const { before, input } = history;
  const repeatLastStep = (schedule: ViewSchedule) =>
    repeatAndDispose(stepper, before && buildViewedObject(stepper, before, schedule), input);
  const unviewed = repeatLastStep("never");
  for (const when of VIEW_SCHEDULES) {
    const viewed = repeatLastStep(when);
    if (viewed.digest === unviewed.digest) continue;
    const alwaysGives = (schedule: ViewSchedule, digest: string) =>
      Array.from({ length: REPEATS }).every(() => repeatLastStep(schedule).digest === digest);
    if (alwaysGives(when, viewed.digest) && alwaysGives("never", unviewed.digest))
      throw createChangedByViewError(stepper, history, when, viewed, unviewed);
  }
}
