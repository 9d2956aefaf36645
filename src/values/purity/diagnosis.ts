/**
 * Finds out why a function has given two results for equal inputs. With steady clocks and random numbers, it varies one
 * thing at a time: the result of one call to a clock, or the order of one collection. The message of the error does not
 * depend on the results, because a replay must throw the same one.
 */

import { SynodError } from "../../errors.ts";
import { childrenOf, contrastOf, isComposite, type Part } from "../parts.ts";
import { mapParts, sameValue, shortText, type Value } from "../value.ts";
import { type AmbientRead, steadily } from "./ambient.ts";
import { freeze } from "./freeze.ts";
import { entriesInOrder, keysInOrder, largestCollectionIn, type Order, ordersFor, reordered } from "./orders.ts";

/** A call of a model's function that can be repeated. */
export interface Repeatable<T, Input = Value> {
  readonly what: string;
  /** Its input. */
  readonly state: Input;
  run(state: Input): T;
  /** Describes how two results differ, or returns undefined if they are equal. */
  differenceBetween(one: T, other: T): string | undefined;
  /** Returns an object whose fields show a result to the user. The default has only the field `result`. */
  shown?(result: T): object;
}

export function differenceInResult(one: Value, other: Value): string | undefined {
  return sameValue(one, other) ? undefined : "it returns a different result";
}

const HINTS = {
  ambient:
    "A step must give the same result every time. Keep a counter in the state or use `choose`, and pass the value in. Many libraries have an option for their clock or their ids.",
  order:
    "Synod ignores the order of a Map, a Set and an object's keys, so states that differ only in it count as one. Sort the entries before you iterate, or store an array.",
  outside:
    "It probably uses a variable outside the state, or a clock or random numbers that Synod cannot see. It must depend only on its arguments.",
};

/** Returns SYN013 for a function whose impurity has no known cause. */
export function notDeterministic(what: string, how: string, details?: readonly string[]): SynodError {
  return errorOf(what, how, HINTS.outside, details);
}

export const differsFromAudit = (what: string): SynodError =>
  notDeterministic(what, "run again on an equal state, it returns a different result");

const errorOf = (what: string, how: string, hint: string, details: readonly string[] | undefined) =>
  new SynodError("impure", `${what} is not deterministic: ${how}`, { hint, details });

/** Returns SYN013 with its cause, or undefined if no variation changes the result. */
export function impurityOf<T, Input>(call: Repeatable<T, Input>): SynodError | undefined {
  const { what, state } = call;
  const attempt = (input: Input, varied?: AmbientRead) => {
    try {
      return steadily(() => call.run(input), varied);
    } catch {
      // This variation shows nothing about the difference that the audit has found.
      return undefined;
    }
  };
  const steady = attempt(state);
  if (steady === undefined) return undefined;
  const differenceWith = (input: Input, varied?: AmbientRead) => {
    const other = attempt(input, varied);
    const text = other && call.differenceBetween(steady.result, other.result);
    return other && text !== undefined ? { text, results: [steady.result, other.result] as const } : undefined;
  };
  const blameRead = ({ source, caller }: AmbientRead, text: string, results: readonly [T, T]) => {
    const details = [`${source} is called at ${caller}`, ...resultLines(call, results)];
    return errorOf(what, `with another result of ${source}, ${text}`, HINTS.ambient, details);
  };

  const repeated = differenceWith(state);
  if (repeated !== undefined) {
    const { text, results } = repeated;
    const unsteady = steady.reads.find(({ isSteady }) => !isSteady);
    if (unsteady !== undefined) return blameRead(unsteady, text, results);
    return notDeterministic(what, `run twice on the same state, ${text}`, resultLines(call, results));
  }
  for (const read of steady.reads) {
    const difference = differenceWith(state, read);
    if (difference !== undefined) return blameRead(read, difference.text, difference.results);
  }
  for (const { subject, labels, whole } of reorderingsOf(state)) {
    const difference = differenceWith(whole as Input);
    if (difference === undefined) continue;
    const details = resultLines(call, difference.results, labels);
    return errorOf(what, `with ${subject} in another order, ${difference.text}`, HINTS.order, details);
  }
  return undefined;
}

type Labels = readonly [string, string];

/** Shows the first part in which two results differ. */
export function resultLines<T>(
  { shown = (result) => ({ result }) }: Pick<Repeatable<T>, "shown">,
  [one, other]: readonly [T, T],
  labels: Labels = ["one result", "the other"],
): string[] {
  try {
    const { path, texts } = contrastOf(shown(one), shown(other));
    return path === "" ? [] : texts.map((text, at) => `${labels[at]}: ${path} = ${text}`);
  } catch {
    // The second result has not been validated, and may not be plain data.
    return [];
  }
}

interface Reordering {
  /** What has been reordered, such as `the Set voters`. */
  readonly subject: string;
  readonly labels?: Labels;
  /** The input with that change. */
  readonly whole: Value;
}

/** The limit on the collections that are reordered one at a time, for each order. */
const MOST_SINGLE = 200;

/** Yields equal inputs in which one collection has another order, and then those in which all have. */
function* reorderingsOf(input: Value): Generator<Reordering> {
  const orders = ordersFor(largestCollectionIn(input));
  for (const order of orders) {
    let count = 0;
    for (const single of singleReorderingsOf({ path: "", value: input }, order)) {
      if (++count > MOST_SINGLE) break;
      yield { ...single, whole: freeze(single.whole, true) };
    }
  }
  for (const order of orders) yield { subject: "the entries of its state", whole: reordered(input, order) };
}

function* singleReorderingsOf(part: Part, order: Order): Generator<Reordering> {
  const { path, value } = part;
  if (!isComposite(value)) return;
  if (!Array.isArray(value) && keysOf(value).length > 1) {
    const whole = inOrder(value, order);
    yield { subject: subjectOf(value, path || "its state"), labels: [orderText(value), orderText(whole)], whole };
  }
  for (const [at, child] of childrenOf(part).entries())
    for (const inner of singleReorderingsOf(child, order)) {
      // Equal children may be one object, so only the position identifies this one.
      let position = 0;
      yield { ...inner, whole: mapParts(value, (each) => (position++ === at ? inner.whole : each)) };
    }
}

function inOrder(collection: object, order: Order): object {
  if (collection instanceof Map) return new Map(entriesInOrder([...collection], order));
  if (collection instanceof Set) return new Set(entriesInOrder([...collection], order));
  const fields = collection as Readonly<Record<string, Value>>;
  return Object.fromEntries(keysInOrder(fields, order).map((key) => [key, fields[key]]));
}

function subjectOf(collection: object, name: string): string {
  if (collection instanceof Map) return `the Map ${name}`;
  return collection instanceof Set ? `the Set ${name}` : `the keys of ${name}`;
}

const keysOf = (collection: object): Value[] =>
  collection instanceof Map || collection instanceof Set ? [...collection.keys()] : Object.keys(collection);

/** The number of keys that the text of an order lists. */
const LISTED = 4;

function orderText(collection: object): string {
  const keys = keysOf(collection);
  const texts = keys.slice(0, LISTED).map((key) => (typeof key === "string" ? key : shortText(key)));
  return `in the order ${texts.join(", ")}${keys.length > LISTED ? ", …" : ""}`;
}
