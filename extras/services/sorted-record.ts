/**
 * Returns a copy of a record with one entry set, and with its keys sorted. The order of keys is part of a node's state,
 * so bookkeeping that kept the order of insertion would multiply the states of a search.
 */
export function setSorted<Item>(
  record: Readonly<Record<string, Item>> | undefined,
  key: string | number,
  item: NoInfer<Item>,
) {
  const entries = Object.entries({ ...record, [key]: item });
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
}
