/** Groups items by a key. Node 20 has no `Map.groupBy`. */
import { memoised } from "./memo.ts";

export function groupedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) memoised(groups, keyOf(item), () => []).push(item);
  return [...groups.values()];
}
