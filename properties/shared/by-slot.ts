/** Indexes votes, proposals or decisions by slot, so that comparing two arrays of them takes linear time. */

const NONE: readonly never[] = [];

/** Returns a function that gives the items of a slot, in their original order. */
export function indexBySlot<Item extends { readonly slot?: number }>(
  items: readonly Item[],
): (slot: number | undefined) => readonly Item[] {
  const slots = new Map<number | undefined, Item[]>();
  for (const item of items) slots.getOrInsert(item.slot, []).push(item);
  return (slot) => slots.get(slot) ?? NONE;
}
