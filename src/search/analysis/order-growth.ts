/** Finds the field whose order multiplies the states of a search, for the advice of growth.ts. */
import { sortByDescending } from "../../base/lists.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { toExactText } from "../../modelling/values/entry-order.ts";
import { isComposite, listKeys, listMembers } from "../../modelling/values/parts.ts";
import { canonicalText, type Value } from "../../modelling/values/value.ts";
import type { StateSpace } from "../engine/state-space.ts";

/** How many of the first values of a component are examined. A breadth-first search finds their orders together. */
const SAMPLED_VALUES = 2_000;
/** Order is worth mentioning once it multiplies the values of a component by this much. */
const NOTABLE_FACTOR = 1.5;

export interface OrderGrowth {
  readonly component: string;
  readonly field: string;
}

/** Returns the component that order multiplies the most, if any, and the field that contributes the most. */
export function findOrderGrowth({ system, domains }: StateSpace<unknown>): OrderGrowth | undefined {
  const candidates = system.components.flatMap(({ name, keepsOrder, internal }, at) => {
    if (!keepsOrder || internal !== undefined) return [];
    const values = domains[at]!.examples.slice(0, SAMPLED_VALUES);
    const factor = countDistinct(values, toExactText) / countDistinct(values, canonicalText);
    return factor >= NOTABLE_FACTOR ? [{ name, values, factor }] : [];
  });
  const [worst] = sortByDescending(candidates, ({ factor }) => factor);
  const field = worst && findReorderedField(worst.values);
  return worst && field !== undefined ? { component: worst.name, field } : undefined;
}

const countDistinct = <Item>(items: readonly Item[], toKey: (item: Item) => string) =>
  new Set(items.map((item) => toKey(item))).size;

function findReorderedField(values: readonly Value[]): string | undefined {
  /** The keys of each value that a field has had. */
  const keysByField = new Map<string, Value[][]>();
  // The loop also visits the parts that it adds.
  const parts = new Set(values);
  for (const part of parts) {
    for (const member of listMembers(part)) if (isComposite(member)) parts.add(member);
    for (const [name, field] of isRecord(part) ? Object.entries(part) : [])
      if (isComposite(field) && !Array.isArray(field)) keysByField.getOrInsert(name, []).push(listKeys(field));
  }
  const fields = [...keysByField].map(([name, all]) => ({
    name,
    extraOrders: countDistinct(all, canonicalText) - countDistinct(all, (keys) => canonicalText(new Set(keys))),
  }));
  return sortByDescending(fields, ({ extraOrders }) => extraOrders).find(({ extraOrders }) => extraOrders > 0)?.name;
}
