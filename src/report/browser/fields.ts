/**
 * Computes the rows of a state table in the trace viewer, one per field, including nested fields. The rows are fixed
 * for the whole run so that the layout does not shift between steps.
 */

import { sortBy } from "../../base/lists.ts";
import type { PageValuePool } from "../page/value-pool.ts";

export interface StateTableField {
  /** The path to the field, such as `["leads", "epoch"]`. It is empty if the state has no fields. */
  readonly path: readonly string[];
  /** Whether any step changes this field in any node. */
  readonly changes: boolean;
  /** Whether the field ever holds a collection, which needs a tall row. */
  readonly isHigh: boolean;
}

/** A nested object with at most this many fields gets a row per field. A larger one is shown in a single cell. */
const MAX_NESTED_FIELDS = 9;
const MAX_DEPTH = 2;

/** For each column, the IDs of the values that it takes during the run. Undefined stands for a missing value. */
type ColumnValues = readonly ReadonlySet<number | undefined>[];

/** Returns the fields of some nodes, with tall rows last. `places` has the indices of the nodes in each state. */
export function listTableFields(
  values: PageValuePool,
  states: readonly (readonly number[])[],
  places: readonly number[],
): readonly StateTableField[] {
  const columns = places.map((place) => new Set(states.map((state) => state[place])));
  return sortBy(expandFields(values, columns, []), ({ isHigh }) => Number(isHigh));
}

/** Returns one row for the field at `path`, or the rows of its nested fields if it is a small object. */
function expandFields(values: PageValuePool, columns: ColumnValues, path: readonly string[]): StateTableField[] {
  const hasCollection = (column: ColumnValues[number]) =>
    [...column].some((value) => value !== undefined && values.decode(value).kind !== "atom");
  const names = collectFieldNames(values, columns);
  const isLargeNestedObject = path.length > 0 && names !== undefined && names.length > MAX_NESTED_FIELDS;
  if (names === undefined || path.length === MAX_DEPTH || isLargeNestedObject)
    return [{ path, changes: columns.some(({ size }) => size > 1), isHigh: columns.some(hasCollection) }];
  return names.flatMap((name) => {
    const inner = columns.map((column) => new Set([...column].map((value) => values.getField(value, name))));
    return expandFields(values, inner, [...path, name]);
  });
}

/** Returns the field names of all the objects, or undefined if any value is not an object or there are no fields. */
function collectFieldNames(values: PageValuePool, columns: ColumnValues): string[] | undefined {
  const names = new Set<string>();
  for (const value of columns.flatMap((column) => [...column])) {
    if (value === undefined) continue;
    const decoded = values.decode(value);
    if (decoded.kind !== "record") return undefined;
    for (const { key } of decoded.items) names.add(key);
  }
  return names.size === 0 ? undefined : [...names].sort();
}
