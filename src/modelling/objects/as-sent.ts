/**
 * Repeats a step of an object node (object-node.ts) for the audit of bytes in messages (sent-views.ts). Synod stores a
 * copy of such bytes, but the sender may have passed a view of a larger buffer. To find a receiver that depends on the
 * difference, this file builds the object again from its history (its inputs so far), with every message restored to
 * the form in which it was sent.
 */
import type { SentViewRestorer } from "../values/purity/sent-views.ts";
import { buildHistory, listInputs, type ObjectCause, type ObjectHistory } from "./history.ts";
import { rebuildObject } from "./pool.ts";
import type { EngineContext, ObjectStepper } from "./stepper.ts";

/**
 * Takes the step with restored messages, and returns the new state. The object is then disposed of and is not added to
 * any view table, since no engine has taken such a step.
 */
export function stepAsSent(
  stepper: ObjectStepper,
  history: ObjectHistory | undefined,
  cause: ObjectCause,
  engine: EngineContext,
  asSent: SentViewRestorer,
): object {
  const restoreCause = (each: ObjectCause): ObjectCause =>
    each.kind === "deliver" ? { ...each, message: asSent(each.from, each.message) } : each;
  const restoredHistory = buildHistory(
    listInputs(history).map(({ cause, chose }) => ({ cause: restoreCause(cause), chose })),
  );
  const step = stepper.takeStep(restoredHistory && rebuildObject(stepper, restoredHistory), restoreCause(cause), {
    engine,
    recordsOutputs: false,
  });
  if (step.after === undefined) throw step.thrown;
  try {
    return stepper.readState(step.after);
  } finally {
    stepper.dispose(step.after);
  }
}
