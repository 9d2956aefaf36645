/**
 * Brings a value into the form in which a search stores (interns) it, so that code that runs a system on plain values,
 * such as a replay, sees the same data as the search.
 */

import { isComposite, listKeys, listMembers } from "./parts.ts";
import { freeze } from "./purity/freeze.ts";
import { toSnapshotBytes } from "./purity/private-bytes.ts";
import { asKept, dedupeByValue, hasEqualObjects, mapParts, type Value } from "./value.ts";

/**
 * Removes array holes and undefined fields, as `asKept` does, and merges the equal members of a Set and the equal keys
 * of a Map. The result is frozen, so that what is computed from a part that occurs many times can be cached.
 */
export function toInternedForm<T extends Value>(value: T): T {
  return toSnapshotBytes(freeze(asKept(mergeDuplicates(value) as T), true));
}

/** Frozen values that are known to have nothing to merge. States share most of their structure. */
const duplicateFree = new WeakSet<object>();

function mergeDuplicates(value: Value): Value {
  return hasDuplicates(value) ? dropDuplicates(mapParts(value as object, mergeDuplicates)) : value;
}

function hasDuplicates(value: Value): boolean {
  if (!isComposite(value) || duplicateFree.has(value)) return false;
  if ((value instanceof Map || value instanceof Set) && hasEqualObjects(value.keys())) return true;
  if (listMembers(value).some(hasDuplicates)) return true;
  if (value instanceof Map && listKeys(value).some(hasDuplicates)) return true;
  if (Object.isFrozen(value)) duplicateFree.add(value);
  return false;
}

/** Merges the equal members of a Set or keys of a Map. If several keys of a Map are equal, the last one wins. */
function dropDuplicates(value: object): object {
  if (value instanceof Set) return new Set(dedupeByValue(value));
  return value instanceof Map ? new Map(dedupeByValue(value, ([key]) => key)) : value;
}
