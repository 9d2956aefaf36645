/** Counts how often keys occur. */

/** Adds one to the count of a key, and returns the new count. */
export function incrementCount<Key>(counts: Map<Key, number>, key: Key): number {
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  return count;
}

/** Returns the count of each key, in the order of their first occurrence. */
export function countOccurrences<Key>(keys: readonly Key[]): Map<Key, number> {
  const counts = new Map<Key, number>();
  for (const key of keys) incrementCount(counts, key);
  return counts;
}
