/** What a step of an object has done, in a form that can be compared. */
import { hash } from "node:crypto";
import { reasonOf, SynodError } from "../errors.ts";
import { canonicalText } from "../values/value.ts";
import type { Output, Step, Stepper } from "./stepper.ts";

/** A step, with the state that it has left unless it has thrown. */
export interface Result extends Omit<Step, "after"> {
  readonly state: object | undefined;
}

export function resultOf(stepper: Stepper, { after, ...step }: Step): Result {
  try {
    return { ...step, state: after && stepper.stateOf(after) };
  } catch (thrown) {
    // An exception from `view` or `save` is a result of the step too.
    if (thrown instanceof SynodError) throw thrown;
    return { ...step, state: undefined, thrown };
  }
}

/** A digest takes far less memory than a view. */
const digestOf = (text: string): string => hash("sha256", text, "base64");

export const keyOf = (state: object): string => digestOf(canonicalText(state));

const receiverOf = (output: Output): string => (output.kind === "sends" ? output.to : "");

/** `key` is that of the state. Networks keep only the order of the messages to one receiver, and so does the digest. */
export function digestOfResult({ outputs, thrown }: Result, key: string | undefined): string {
  const sorted = outputs.toSorted((a, b) =>
    receiverOf(a) < receiverOf(b) ? -1 : Number(receiverOf(a) > receiverOf(b)),
  );
  return digestOf(`${key ?? reasonOf(thrown)} ${canonicalText(sorted)}`);
}
