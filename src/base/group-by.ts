/** Groups items by a key, in the order of the keys' first occurrence. */
export function groupBy<Item>(items: readonly Item[], getKey: (item: Item) => unknown): Item[][] {
  return [...Map.groupBy(items, (item) => getKey(item)).values()];
}
