/**
 * Adds an item to a set represented as a sorted array. Sorting gives nodes with the same knowledge the same state,
 * regardless of the order in which they acquired it. Duplicate messages are harmless too, because quorums count set
 * members rather than messages.
 */
export function including<T>(set: readonly T[], item: T, keyOf: (item: T) => string): T[] {
  const key = keyOf(item);
  const at = positionOf(key, set, keyOf);
  const items = [...set];
  // Otherwise a duplicated message would count twice towards a quorum.
  if (at === set.length || keyOf(set[at] as T) !== key) items.splice(at, 0, item);
  return items;
}

/** Finds the first position whose key is not less than `key`, by binary search. A history can have many items. */
function positionOf<T>(key: string, set: readonly T[], keyOf: (item: T) => string): number {
  let low = 0;
  let high = set.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (keyOf(set[middle] as T) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
