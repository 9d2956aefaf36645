/**
 * Converts a step of an object node's object to a result and to digests, so that the steps of two objects can be
 * compared. A key is the digest of a state or of a history (the inputs that an object has had).
 */

import { hash } from "node:crypto";
import { SynodError, summariseError } from "../../errors.ts";
import { sortSends } from "../define/network.ts";
import { sortFields, toExactText } from "../values/entry-order.ts";
import { listDefinedKeys, type ValueRecord } from "../values/value.ts";
import { isCreation, listInputs, type ObjectHistory, type ObjectInput, serialiseInput } from "./history.ts";
import type { LiveObject, ObjectStep, ObjectStepper } from "./stepper.ts";

/** A step, with the state that it has left unless it has thrown. */
export interface ObjectStepResult extends Omit<ObjectStep, "after"> {
  readonly state: object | undefined;
}

export function toStepResult(stepper: ObjectStepper, { after, ...step }: ObjectStep): ObjectStepResult {
  try {
    return { ...step, state: after && stepper.readState(after) };
  } catch (thrown) {
    // An exception from `view` or `save` is a result of the step too.
    if (thrown instanceof SynodError) throw thrown;
    return { ...step, state: undefined, thrown };
  }
}

/** Hashes a text. A digest takes far less memory than a view. */
const computeDigest = (text: string): string => hash("sha256", text, "base64");

/** The order of the fields themselves is left out, since they are copied into the node's state one by one. */
export const computeStateKey = (state: object): string =>
  computeDigest(toExactText(listDefinedKeys(state as ValueRecord).map((name) => [name, Reflect.get(state, name)])));

/** Returns the key of a history, given that of the one before it. */
export const extendHistoryKey = (before: string | undefined, input: ObjectInput): string =>
  computeDigest(`${isCreation(input.cause) ? "" : (before ?? "")} ${serialiseInput(input)}`);

/** Returns the keys of a history after each of its inputs. */
export function listHistoryKeys(history: ObjectHistory): string[] {
  const keys: string[] = [];
  for (const input of listInputs(history)) keys.push(extendHistoryKey(keys.at(-1), input));
  return keys;
}

/**
 * Returns a digest of a step's new state, given as `key`, or its exception, and of its outputs. The digest depends on
 * the order of the messages only as far as the system does.
 */
export function computeResultDigest(
  stepper: ObjectStepper,
  { outputs, thrown }: ObjectStepResult,
  key: string | undefined,
): string {
  const sent = outputs.filter((each) => each.kind === "sends");
  const others = outputs.filter((each) => each.kind !== "sends");
  const sorted = [...others, ...sortSends(sent, stepper.ignoresSendOrder)];
  return computeDigest(`${key ?? summariseError(thrown)} ${toExactText(sortFields(sorted, stepper.unordered))}`);
}

/** The result of a step, with the digest by which it is compared. */
export interface DigestedStepResult extends ObjectStepResult {
  readonly digest: string;
}

/** Gives an input to an object, and returns the object afterwards together with the result. */
export function repeatInput(stepper: ObjectStepper, live: LiveObject | undefined, { cause, chose }: ObjectInput) {
  const step = stepper.takeStep(live, cause, { chose, recordsOutputs: true });
  return { after: step.after, result: toStepResult(stepper, step) };
}

export function addDigest(stepper: ObjectStepper, result: ObjectStepResult): DigestedStepResult {
  return { ...result, digest: computeResultDigest(stepper, result, result.state && computeStateKey(result.state)) };
}

/** Gives an object its last input, and returns the result with its digest. */
export function repeatAndDispose(stepper: ObjectStepper, live: LiveObject | undefined, input: ObjectInput) {
  const { after, result } = repeatInput(stepper, live, input);
  stepper.dispose(after);
  return addDigest(stepper, result);
}
