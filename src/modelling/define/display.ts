/**
 * Controls how values are displayed. A protocol can substitute parts of a value in reports, for example to show a
 * request by its name. Inside model functions, `console.log` prints drafts, proxies and views as their underlying
 * values.
 */

import { type InspectOptions, inspect, types } from "node:util";
import { current } from "immer";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { hasGetters } from "../values/parts.ts";
import { classifyValue, createRootPath, mapParts, type Value } from "../values/value.ts";
import type { Address, Answer, Event, Message } from "./event.ts";

/** Returns a substitute to display for a value, or undefined to keep it. It is applied recursively to the result. */
export type DisplaySubstitution = (value: Value) => Value | undefined;

/** Returns a function that applies `show` recursively. */
export function createDisplayConverter(show: DisplaySubstitution): (value: Value) => Value {
  const convert = (value: Value): Value => {
    const substitute = show(value) ?? value;
    return classifyValue(substitute, createRootPath("value")) === "primitive"
      ? substitute
      : mapParts(substitute as object, convert);
  };
  return convert;
}

/** Converts a whole value for display. For a message, `to` is its receiver. */
type DisplayConverter = (value: Value, to?: Address) => Value;

/** Applies `show` to a value and keeps the value if that throws, since `show` may expect only messages and states. */
export function tryToDisplay(value: Value, show: DisplayConverter | undefined): Value {
  return tryOrUndefined(() => show?.(value)) ?? value;
}

/** Returns an event with its message, arguments and choices converted for display. */
export function toDisplayedEvent(event: Event, convert: DisplayConverter = (value) => value): Event {
  const label = toDisplayedLabel(event, convert);
  return event.chose === undefined
    ? label
    : { ...label, chose: event.chose.map((each) => tryToDisplay(each, convert)) };
}

/** Converts everything in an event but its choices. A crash has the step (`within`) or call (`during`) that it hit. */
function toDisplayedLabel(event: Event, convert: DisplayConverter): Event {
  if (event.kind === "restart" && event.within !== undefined)
    return { ...event, within: toDisplayedEvent(event.within, convert) };
  if ("message" in event) {
    const answer = "answer" in event && { answer: convert(event.answer) as Answer };
    return { ...event, message: convert(event.message, event.node) as typeof event.message, ...answer };
  }
  if (event.kind === "restart" && event.during !== undefined)
    return { ...event, during: { ...event.during, message: convert(event.during.message, event.node) as Message } };
  return "args" in event ? { ...event, args: convert(event.args) as typeof event.args } : event;
}

/** Node prints a proxy by calling this method on the proxy's target. */
export const PRINTED = inspect.custom;

/** Makes an object print as the result of `value`, and returns it. */
export function setPrintedValue<T extends object>(object: T, value: () => unknown): T {
  return Object.defineProperty(object, PRINTED, { value, configurable: true });
}

/** Makes a view print the values of its getters, and returns it. */
export function makeGettersPrintable<T extends object>(view: T): T {
  if (PRINTED in view || !Object.isExtensible(view)) return view;
  return hasGetters(view) ? setPrintedValue(view, () => (Array.isArray(view) ? [...view] : { ...view })) : view;
}

/** The key of an Immer draft's internal state. For objects and arrays, that state is also the proxy's target. */
const STATE = Symbol.for("immer-state");

/** These fields are private to Immer, which is why package.json pins its exact version. */
interface DraftState {
  readonly draft_: { [PRINTED]?: unknown };
  readonly scope_?: { readonly drafts_?: DraftState[] };
  [PRINTED]?: unknown;
}

const getDraftState = (draft: unknown) => (draft as { readonly [STATE]?: DraftState } | null | undefined)?.[STATE];

/** Returns how many objects a reducer has read through its draft, including the root. */
export const countDrafts = (draft: object): number => getDraftState(draft)?.scope_?.drafts_?.length ?? 0;

/**
 * Makes a reducer's draft and its nested drafts print as their current values. Immer has no option for this, but it
 * pushes the state of every draft onto an internal array, so we override that array's `push`. This adds about a
 * fifteenth to the running time of a small reducer, whereas subclassing Array would double it. If a project overrides
 * Immer with a version that has no such array, drafts print in Immer's default way.
 */
export function makeDraftPrintable<T>(draft: T): T {
  const state = getDraftState(draft);
  const states = state?.scope_?.drafts_;
  // The first entry belongs to the root draft. Only that one installs the override.
  if (!Array.isArray(states) || states[0] !== state) return draft;
  for (const each of states) markPrinted(each);
  states.push = pushPrinted;
  return draft;
}

function pushPrinted(this: DraftState[], state: DraftState): number {
  markPrinted(state);
  this[this.length] = state;
  return this.length;
}

function markPrinted(state: DraftState): void {
  const draft = state.draft_;
  // Map and Set drafts are not proxies.
  const inspected = types.isProxy(draft) ? state : draft;
  inspected[PRINTED] = Array.isArray(draft) ? inspectArrayDraft : inspectDraft;
}

function inspectDraft(this: object): unknown {
  return current(this);
}

/** The target of an array draft is a one-element array holding its state. This prints the real items instead. */
function inspectArrayDraft(this: DraftState, depth: number, options: InspectOptions): string {
  const text = inspect(current(this.draft_), { ...options, depth: depth + 1 });
  // Node puts the brackets and indentation of the target array around this text, so remove those of the items.
  return text.slice(1, -1).trim().replaceAll("\n  ", "\n");
}
