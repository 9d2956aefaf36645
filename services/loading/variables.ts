/**
 * Detects changes to the variables of a module. Each replay has its own copy of them, so a flow would never see what
 * another flow writes there, although it would in Node.js.
 */
import { types } from "node:util";

/** The maximum number of values examined in one variable. */
const MAX_VALUES = 10_000;

/** Returns all that can be reached from a value, in an order that stays the same while nothing is changed. */
export function contentsOf(root: unknown): unknown[] {
  const contents = [root];
  const seen = new Set<unknown>();
  // This is a worklist: the loop appends to the array as it iterates.
  for (const value of contents) {
    // A proxy is a client, or a module that is not bundled.
    if (Object(value) !== value || types.isProxy(value) || seen.has(value)) continue;
    if (contents.length > MAX_VALUES) break;
    seen.add(value);
    for (const part of partsOf(value as object)) contents.push(part);
  }
  return contents;
}

function partsOf(value: object): unknown[] {
  if (types.isMap(value)) return [value.size, ...value.keys(), ...value.values()];
  if (types.isSet(value)) return [value.size, ...value];
  if (types.isDate(value)) return [value.getTime()];
  if (ArrayBuffer.isView(value)) return [];
  const names = Object.keys(value);
  // Getters are not called, since they may have effects.
  return [names.join(), ...names.map((name) => Object.getOwnPropertyDescriptor(value, name)?.value)];
}

export const areSame = (one: readonly unknown[], other: readonly unknown[]): boolean =>
  one.length === other.length && one.every((value, at) => Object.is(value, other[at]));
