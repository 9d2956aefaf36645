/**
 * Finds object properties that a state cannot store, such as getters. Most are harmless, so they only cause warnings.
 * This runs on the result of every call, and avoids `Reflect.ownKeys`, which takes longer than a small action.
 */
import { forEachNewPart, isComposite } from "../parts.ts";
import type { Value } from "../value.ts";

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
  if (!isComposite(value) || value === before || value instanceof Set || storable.has(value) || seen.has(value))
    return undefined;
  seen.add(value);
  const isMap = value instanceof Map;
  let found = isMap ? undefined : describeOwnProperty(value, path);
  if (found !== undefined) return found;
  forEachNewPart(value, before, (part, old, key) => {
    // The keys of a Map are not inspected.
    if (!isMap || value.get(key) === part) found ??= findUnstored(part, old, `${path}${isMap ? "(item)" : key}.`, seen);
  });
  if (found === undefined && Object.isFrozen(value)) storable.add(value);
  return found;
}

/** Describes the first property of an array or an object itself that a state cannot store. */
function describeOwnProperty(object: object, path: string): string | undefined {
  const named = Array.isArray(object) ? describeNamedProperty(object, path) : describeHiddenProperty(object, path);
  const [symbol] = Object.getOwnPropertySymbols(object);
  return named ?? (symbol && describeUnstoredProperty(`${path}${String(symbol)}`));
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
