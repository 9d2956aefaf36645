/**
 * Detects that the object of an object node is not deterministic (SYN013). It gives the same history (list of inputs)
 * to several new objects, and reports the step, the field and the call that make them differ.
 */

import { toPrintable } from "../../base/printable.ts";
import { type SynodError, summariseError } from "../../errors.ts";
import { listDifferingFields } from "../values/parts.ts";
import { findImpurity, suggestFixForObject } from "../values/purity/diagnosis.ts";
import { sameValue } from "../values/value.ts";
import { listFakes } from "./fakes.ts";
import { getCauseName, listInputs, type ObjectHistory, type ObjectInput } from "./history.ts";
import { ObjectMismatchError } from "./mismatch-errors.ts";
import { addDigest, type DigestedStepResult, repeatInput } from "./result.ts";
import type { LiveObject, ObjectStepper } from "./stepper.ts";

/**
 * A library may fill a shared pool of random bytes only now and then, so `findImpurity` repeats a history many times to
 * catch it doing so. This limits the total number of steps in those repetitions.
 */
const MAX_REPEATED_STEPS = 5000;

const formatImmutableHint = ({ definition }: ObjectStepper): string =>
  definition.immutable ? " It is declared `immutable`, so no handler may change it either." : "";

/** Returns the error for a difference that `requireRepeatable` could not repeat. */
export function createNondeterminismError(stepper: ObjectStepper, problem: string): SynodError {
  return new ObjectMismatchError("impure", `the object of ${stepper.identity.self} is not deterministic: ${problem}`, {
    hint: `${suggestFixForObject(listFakes(stepper.definition))}${formatImmutableHint(stepper)}`,
  });
}

/** Gives a history to new objects, with other times and random numbers, and throws unless all behave alike. */
export function requireRepeatable(stepper: ObjectStepper, history: ObjectHistory): void {
  const inputs = listInputs(history);
  const error = findImpurity<readonly DigestedStepResult[], null>({
    what: `the object of ${stepper.identity.self}`,
    // The call takes no state, since each run begins with a new object.
    state: null,
    repeatedAs: "repeated on a new object",
    mostRepeats: MAX_REPEATED_STEPS / inputs.length,
    run: () => replayInputs(stepper, inputs),
    describeDifference(one, other) {
      const at = findFirstDifference(one, other);
      return at < 0 ? undefined : describeDifference(one[at] as DigestedStepResult, other[at] as DigestedStepResult);
    },
    shown(own, other) {
      const at = findFirstDifference(own, other);
      return toDisplayValue(own[at] as DigestedStepResult, other[at] as DigestedStepResult);
    },
  });
  if (error === undefined) return;
  throw new ObjectMismatchError("impure", error.message, {
    hint: `${error.hint}${formatImmutableHint(stepper)}`,
    details: error.details,
  });
}

/** Gives the inputs to a new object, and returns the result of each step, up to the first step that throws. */
function replayInputs(stepper: ObjectStepper, inputs: readonly ObjectInput[]): DigestedStepResult[] {
  const outcomes: DigestedStepResult[] = [];
  let live: LiveObject | undefined;
  for (const input of inputs) {
    const { after, result } = repeatInput(stepper, live, input);
    outcomes.push(addDigest(stepper, result));
    live = after;
    if (result.state === undefined) break;
  }
  stepper.dispose(live);
  return outcomes;
}

const findFirstDifference = (one: readonly DigestedStepResult[], other: readonly DigestedStepResult[]): number =>
  one.findIndex(({ digest }, at) => digest !== other[at]?.digest);

function describeDifference(one: DigestedStepResult, other: DigestedStepResult): string {
  const step = toPrintable(getCauseName(one.input.cause));
  const [first, second] = [one.state, other.state];
  if (first === undefined && second === undefined) return `${step} throws differently`;
  if (first === undefined || second === undefined) return `${step} throws in one case only`;
  const [field] = listDifferingFields(first, second);
  if (field !== undefined) return `${step} leaves another value in ${toPrintable(field)}`;
  return `${step} ${sameValue(listSentMessages(one), listSentMessages(other)) ? "uses its context differently" : "sends something else"}`;
}

const listSentMessages = ({ outputs }: DigestedStepResult) =>
  outputs.flatMap((each) => (each.kind === "sends" ? [each.message] : []));

/** Returns the aspect of a result that the error shows: its exception, its state or its outputs, whichever differs. */
function toDisplayValue(own: DigestedStepResult, other: DigestedStepResult): object {
  const { state, outputs, thrown } = own;
  if (state === undefined || other.state === undefined) return { exception: state ? null : summariseError(thrown) };
  if (!sameValue(state, other.state)) return state;
  return {
    sent: listSentMessages(own),
    outputs: outputs.map((each) => (each.kind === "sends" ? each.to : each.value)),
  };
}
