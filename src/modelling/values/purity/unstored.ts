/**
 * Finds object properties that a state cannot store, such as getters. Most are harmless, so they only cause warnings.
 * This runs on the result of every call, and avoids `Reflect.ownKeys`, which takes longer than a small action.
 */
import { isBytes } from "../bytes.ts";
import type { Value, ValueRecord } from "../value.ts";

/**
 * Frozen values that are known to be fully storable. States share most of their parts, though not always in the same
 * place.
 */
const storable = new WeakSet<object>();

/**
 * Describes the first property that a state cannot store, and how to fix it. Parts that are shared with `before` are
 * skipped.
 */
export function findUnstored(value: Value, before: Value, path = "", seen = new Set<object>()): string | undefined {
  // A value may refer to the same object millions of times.
  if (!needsInspection(value, before) || value instanceof Set || isBytes(value) || seen.has(value)) return undefined;
  seen.add(value);
  const found =
    value instanceof Map
      ? findUnstoredInMap(value, before, path, seen)
      : findUnstoredInObject(value, before, path, seen);
  if (found === undefined && Object.isFrozen(value)) storable.add(value);
  return found;
}

function needsInspection(value: Value, before: Value): value is object {
  return typeof value === "object" && value !== null && value !== before && !storable.has(value);
}

function findUnstoredInMap(map: ReadonlyMap<Value, Value>, before: Value, path: string, seen: Set<object>) {
  for (const [key, item] of map) {
    const found = findUnstored(item, before instanceof Map ? before.get(key) : undefined, `${path}(item).`, seen);
    if (found !== undefined) return found;
  }
  return undefined;
}

function findUnstoredInObject(object: object, before: Value, path: string, seen: Set<object>) {
  const ownProblem = Array.isArray(object) ? describeNamedProperty(object, path) : describeHiddenProperty(object, path);
  if (ownProblem !== undefined) return ownProblem;
  const [symbol] = Object.getOwnPropertySymbols(object);
  if (symbol !== undefined) return describeUnstoredProperty(`${path}${String(symbol)}`);
  for (const key of Array.isArray(object) ? object.keys() : Object.keys(object)) {
    const part = (object as ValueRecord)[key];
    if (typeof part !== "object") continue;
    const old = (before as ValueRecord | undefined)?.[key];
    const found = needsInspection(part, old) ? findUnstored(part, old, `${path}${key}.`, seen) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Describes a property of an array that is not an index. Such keys come last. */
function describeNamedProperty(array: readonly Value[], path: string): string | undefined {
  const keys = Object.keys(array);
  const lastIndexAt = keys.findLastIndex((key) => Number.isInteger(Number(key)));
  const named = keys[lastIndexAt + 1];
  return named === undefined ? undefined : describeUnstoredProperty(`${path}${named}`);
}

/** Describes a getter, or a property that is not enumerable. */
function describeHiddenProperty(object: object, path: string): string | undefined {
  for (const key of Object.getOwnPropertyNames(object)) {
    const { get, enumerable } = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor;
    if (get !== undefined) return `the getter ${path}${key}, but a state stores only its value; use a function`;
    if (!enumerable) return describeUnstoredProperty(`${path}${key}`);
  }
  return undefined;
}

export function describeUnstoredProperty(name: string): string {
  return `the property ${name}, which a state does not store; use an ordinary field, index or entry`;
}
