/**
 * A replacement `structuredClone` for model functions. The native one rejects an object draft and treats a Set draft as
 * empty. It would also preserve the sharing between equal parts of an interned state, so that mutating one part of the
 * clone would change the others.
 */
import { mapParts, type Value } from "../value.ts";

/** Runs a function with the global `structuredClone` replaced. */
export function withPlainClones<T>(run: () => T): T {
  if (isReplaced) return run();
  const original = globalThis.structuredClone;
  native = original;
  globalThis.structuredClone = cloneAsPlain;
  isReplaced = true;
  try {
    return run();
  } finally {
    isReplaced = false;
    globalThis.structuredClone = original;
  }
}

let native: typeof structuredClone;
/** The global is an accessor in some versions of Node, which is too slow to ask in every call. */
let isReplaced = false;

const cloneAsPlain: typeof structuredClone = (value, options) => {
  try {
    return native(plainCopy(value, new Map()) as typeof value, options);
  } catch (thrown) {
    if (thrown instanceof Cycle) return native(value, options);
    throw thrown;
  }
};

/** Signals a cyclic value. It cannot be part of a state, so the native function can clone it. */
class Cycle extends Error {}

/** Copies a value, preserving sharing only between mutable objects. In `copies`, undefined marks a copy in progress. */
function plainCopy(value: Value, copies: Map<object, object | undefined>): Value {
  if (typeof value !== "object" || value === null || !hasParts(value)) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  if (copies.has(value)) throw new Cycle();
  copies.set(value, undefined);
  const part = (item: Value) => plainCopy(item, copies);
  // `map` preserves holes.
  const copy = Array.isArray(value) ? value.map(part) : mapParts(value, part);
  if (Object.isFrozen(value)) copies.delete(value);
  else copies.set(value, copy);
  return copy;
}

/** Includes any object that is not of a built-in class, such as the view passed to a transition system's actions. */
function hasParts(value: object): boolean {
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) return true;
  return Object.prototype.toString.call(value) === "[object Object]";
}
