/**
 * Deep-copies states and messages for the simulator, whose handlers mutate plain objects directly (live-node.ts). This
 * is the simulator's hottest code.
 */

import { copyBytes } from "../../../modelling/values/bytes.ts";
import { isComposite } from "../../../modelling/values/parts.ts";
import { classifyValue, createRootPath, dedupeByValue, type Value } from "../../../modelling/values/value.ts";

const PATH = createRootPath("value");

/**
 * Returns a mutable deep copy in the form that a state stores: without holes, undefined fields, or equal members of a
 * Set. Throws if the value is not plain data.
 */
export function deepCopy<T extends Value>(value: T): T {
  if (typeof value === "object") return value === null ? value : (copyComposite(value) as T);
  const isInvalid = typeof value === "number" ? !Number.isFinite(value) : typeof value === "function";
  // This throws the usual error for a value that is not plain data.
  if (isInvalid) classifyValue(value, PATH);
  return value;
}

function copyComposite(value: object): object {
  if (Array.isArray(value)) return copyArray(value);
  const shape = value.constructor === Object ? "object" : classifyValue(value, PATH);
  if (shape === "map") return copyMap(value as Map<Value, Value>);
  if (shape === "bytes") return copyBytes(value as Uint8Array);
  return shape === "set" ? copySet(value as Set<Value>) : copyRecord(value);
}

function copyArray(items: readonly Value[]): Value[] {
  const result: Value[] = [];
  for (let at = 0; at < items.length; at++) result.push(deepCopy(items[at]));
  return result;
}

function copyRecord(record: object): object {
  // Spreading clones the layout at once, which is much faster than adding the fields one by one.
  const result: Record<string, Value> = { ...record };
  for (const name in result) {
    const field = result[name];
    const copied = deepCopy(field);
    if (field === undefined) delete result[name];
    else if (copied !== field) result[name] = copied;
  }
  return result;
}

function copyMap(map: ReadonlyMap<Value, Value>): Map<Value, Value> {
  const result = new Map<Value, Value>();
  for (const [key, item] of map) {
    // Object keys may be equal without being identical, so such a Map is copied again, with one entry for each.
    if (typeof key === "object") return new Map(dedupeByValue(deepCopy([...map]), ([each]) => each));
    result.set(key, deepCopy(item));
  }
  return result;
}

function copySet(set: ReadonlySet<Value>): Set<Value> {
  for (const member of set) if (typeof member === "object") return new Set(dedupeByValue(deepCopy([...set])));
  return new Set(set);
}

/**
 * Returns whether a value may not be in the form that `deepCopy` returns. Parts that it shares with `old`, which must
 * be in that form, are skipped.
 */
export function needsNormalising(value: Value, old: Value): boolean {
  if (value === old || !isComposite(value)) return false;
  if (value instanceof Set || value instanceof Map) {
    for (const [key, item] of value.entries()) {
      if (typeof key === "object") return true;
      const oldItem = old instanceof Map && old.get(key);
      if (needsNormalising(item, oldItem)) return true;
    }
    return false;
  }
  const before = Object(old) as Readonly<Record<string | number, Value>>;
  if (Array.isArray(value)) return value.some((item, at) => needsNormalising(item, before[at]));
  return Object.entries(value).some(([name, field]) => field === undefined || needsNormalising(field, before[name]));
}
