/** Groups items by a key. Node 20 has no `Map.groupBy`. */
import { getOrCompute } from "./memo.ts";

/** Returns the items of each key, in the order of the keys' first occurrence. */
export function indexBy<Item, Key>(items: readonly Item[], getKey: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) getOrCompute(groups, getKey(item), () => []).push(item);
  return groups;
}

/** Like `indexBy`, without the keys. */
export function groupBy<Item>(items: readonly Item[], getKey: (item: Item) => unknown): Item[][] {
  return [...indexBy(items, getKey).values()];
}
