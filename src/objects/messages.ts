/** The errors for objects that were expected to behave alike, but do not. */
import { plural } from "../base/numbers.ts";
import { printable } from "../base/printable.ts";
import { reasonOf, SynodError } from "../errors.ts";
import { showValue } from "../trace/describe.ts";
import { sameValue, type Value } from "../values/value.ts";
import { type Cause, type History, type Input, inputsOf } from "./history.ts";
import type { Result } from "./result.ts";
import type { Output, Stepper } from "./stepper.ts";

export interface Behaviour {
  readonly history: History;
  readonly result: Result;
}

export class Mismatch extends SynodError {}

export function changedByView({ identity, definition }: Stepper, problem: string): SynodError {
  const functions = definition.save === undefined ? "`view`" : "`view` or `save`";
  return new Mismatch("impure", `${functions} changes the object of ${identity.self}: ${problem}`, {
    hint: `The second value is that without the earlier calls of ${functions}. Use a method that only reads, and commit or flush in the handlers.`,
  });
}

/** Returns the first field in which two states differ, with both of its values. */
export function fieldDifference(a: object, b: object): string | undefined {
  const [[field, first, second] = []] = differingFields(a, b);
  return field && `${field} is ${valueText(first)}, and then ${valueText(second)}`;
}

export const nameOfCause = (cause: Cause): string =>
  cause.kind === "deliver" ? cause.message.type : "name" in cause ? cause.name : cause.kind;

/** Names the last steps of a history in one line. */
export function stepsText(history: History): string {
  const names = stepsOf(history).map(({ cause }) => nameOfCause(cause));
  const shown = names.length > MOST.steps ? ["…", ...names.slice(-MOST.steps)] : names;
  return `after ${printable(shown.join(", ")) || "create"}`;
}

export function incompleteView({ identity }: Stepper, input: Input, first: Behaviour, second: Behaviour): SynodError {
  const shared = sharedLength(first.history, second.history);
  const lines = [
    ...historyLines("after", first.history, shared),
    ...historyLines("and after", second.history, shared),
    `the view is the same, but then ${inputText(input)}`,
    `  in the first case ${resultText(first.result, second.result)}`,
    `  in the second ${resultText(second.result, first.result)}`,
    "Add what tells the two objects apart to the view, such as buffered updates or the state of a session. If they only encode the same content differently, use a canonical encoding.",
  ];
  return new Mismatch("incompleteView", `the view of ${identity.self} omits something that affects its steps`, {
    hint: lines.join("\n"),
  });
}

/** The limits on the steps that are shown of each history, and on the characters of a value. */
const MOST = { steps: 6, characters: 70 };

const stepsOf = (history: History): Input[] => inputsOf(history).filter((each) => inputText(each) !== "create");

function sharedLength(a: History, b: History): number {
  const others = stepsOf(b);
  const at = stepsOf(a).findIndex((each, position) => !sameValue(each, others[position]));
  return at < 0 ? Math.min(stepsOf(a).length, others.length) : at;
}

/** A long history is shown from where it departs from the other one. */
function historyLines(title: string, history: History, shared: number): string[] {
  const all = stepsOf(history);
  const from = Math.max(0, Math.min(shared, all.length - MOST.steps));
  const shown = all.slice(from, from + MOST.steps);
  const rest = all.length - from - shown.length;
  return [
    all.length === 0 ? `${title} no step` : title,
    ...(from > 0 ? [`  …  ${plural(from, "step")} that both have`] : []),
    ...shown.map((input, at) => `  ${from + at + 1}  ${inputText(input)}`),
    ...(rest > 0 ? [`  …  ${plural(rest, "more step")}`] : []),
  ];
}

function inputText({ cause, chose }: Input): string {
  const choices = chose.length === 0 ? "" : ` choosing ${chose.map(valueText).join(", ")}`;
  if (cause.kind === "deliver") return `${messageText(cause.message)} from ${cause.from}${choices}`;
  if (cause.kind === "load") return `a crash, and load of ${valueText(cause.saved)}${choices}`;
  return `${cause.kind === "create" ? "create" : printable(cause.name)}${choices}`;
}

function messageText({ type, ...fields }: { readonly type: string }): string {
  return Object.keys(fields).length === 0 ? printable(type) : `${printable(type)} ${valueText(fields)}`;
}

const valueText = (value: Value): string => printable(showValue(value), MOST.characters);

/** Describes only what the other result does not have. */
function resultText(own: Result, other: Result): string {
  const outputs = own.outputs.filter((each) => !other.outputs.some((theirs) => sameValue(each, theirs)));
  if (own.state === undefined && outputs.length === 0) return `throws: ${printable(reasonOf(own.thrown))}`;
  const fields = own.state && other.state ? differingFields(own.state, other.state) : [];
  const parts = [
    ...fields.map(([field, value]) => `leaves ${field} = ${valueText(value)}`),
    ...outputs.map(outputText),
  ];
  if (parts.length > 0) return parts.slice(0, 2).join(", and ");
  return sameValue(own.outputs, other.outputs) || own.outputs.length < other.outputs.length
    ? "does not"
    : own.outputs.slice(0, 3).map(outputText).join(", then ");
}

function outputText(output: Output): string {
  if (output.kind === "sends") return `sends ${messageText(output.message)} to ${output.to}`;
  if (output.kind === "offers") return `offers ${printable((output.value as string[]).join(", "), MOST.characters)}`;
  return `${output.kind} ${valueText(output.value)}`;
}

function differingFields(a: object, b: object): (readonly [field: string, ofFirst: Value, ofSecond: Value])[] {
  return Object.keys({ ...a, ...b })
    .map((field) => [printable(field), Reflect.get(a, field), Reflect.get(b, field)] as const)
    .filter(([, first, second]) => !sameValue(first, second));
}
