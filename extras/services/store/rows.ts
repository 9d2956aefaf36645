/** Rows, statements, `where` conditions and sort orders for the relational store. */
import { canonicalText } from "synod";

export type Value = string | number | boolean | null;
export type Id = string | number;
/** A table row. Its primary key is `id`. */
export type Row = { readonly id: Id } & { readonly [column: string]: Value };

type Present = Exclude<Value, null>;

const COMPARISONS = {
  "<": (value: Present, other: Value) => other !== null && value < other,
  "<=": (value: Present, other: Value) => other !== null && value <= other,
  ">": (value: Present, other: Value) => other !== null && value > other,
  ">=": (value: Present, other: Value) => other !== null && value >= other,
  "<>": (value: Present, other: Value) => other !== null && value !== other,
  "is not": (value: Present, other: Value) => value !== other,
};
type Operator = keyof typeof COMPARISONS;
export const OPERATORS = Object.keys(COMPARISONS);

/** A column must equal the given value, equal one of the values in an array, or satisfy every comparison. */
export type Condition = Value | readonly Value[] | { readonly [O in Operator]?: Value };
export type Where = { readonly [column: string]: Condition };

/** Column names, each of which may be followed by ` asc` or ` desc`. */
export type OrderBy = string | readonly string[];

export const LEVELS = ["read committed", "repeatable read", "serializable"] as const;
export type Level = (typeof LEVELS)[number];

export const LOCKS = ["for update", "for update skip locked"] as const;

export interface Assignments {
  readonly set?: { readonly [column: string]: Value };
  /** Amounts added to the latest column values, like `SET n = n + 1`. */
  readonly add?: { readonly [column: string]: number };
}

/** `ON CONFLICT (target) DO UPDATE SET … WHERE …`, or `DO NOTHING` if it has no assignments. */
export interface OnConflict extends Assignments {
  /** The columns of a unique index. The default is the primary key. */
  readonly target?: readonly string[];
  /** A condition on the existing row. */
  readonly where?: Where;
}

interface Writing {
  readonly table: string;
  /** `RETURNING *`, or the columns to return. */
  readonly returning?: true | readonly string[];
}

export interface Select {
  readonly does: "select";
  readonly table: string;
  readonly where?: Where;
  readonly orderBy?: OrderBy;
  readonly limit?: number;
  /** `SELECT … FOR UPDATE`, which either waits for locked rows or skips them. */
  readonly lock?: (typeof LOCKS)[number];
}

export interface Insert extends Writing {
  readonly does: "insert";
  readonly row: Row;
  /** `"do nothing"` ignores the insert if it conflicts with any unique index. */
  readonly onConflict?: "do nothing" | OnConflict;
}

/** A statement that looks for rows. */
export type Scan =
  | Select
  | (Writing & Assignments & { readonly does: "update"; readonly where?: Where })
  | (Writing & { readonly does: "delete"; readonly where?: Where });

/** A statement that reads or writes the rows of a table. */
export type Changing = Scan | Insert;

export type Statement = Changing | { readonly does: "commit" } | { readonly does: "rollback" };

/** Identifies a row by its table and primary key. */
export type Key = `${string} ${Id}`;

export const keyOf = (table: string, { id }: Pick<Row, "id">): Key => `${table} ${id}`;
export const tableOf = (key: Key): string => key.slice(0, key.indexOf(" "));

/** Returns whether a row matches. As in SQL, a null column matches only an explicit test for null. */
export const fits = (row: Row | null | undefined, where: Where = {}): boolean =>
  row != null && Object.entries(where).every(([column, condition]) => satisfies(row[column] ?? null, condition));

function satisfies(value: Value, condition: Condition): boolean {
  if (typeof condition !== "object" || condition === null) return value === condition;
  if (value === null) return false;
  if (Array.isArray(condition)) return condition.includes(value);
  return Object.entries(condition).every(([operator, other]) => COMPARISONS[operator as Operator](value, other));
}

/** Returns a row after an update. */
export function changed(row: Row, { set, add = {} }: Assignments): Row {
  const sum = (value: Value, more: number) => (value === null ? null : Number(value) + more);
  const sums = Object.entries(add).map(([column, more]) => [column, sum(row[column] ?? null, more)]);
  return { ...row, ...set, ...Object.fromEntries(sums) };
}

/** Compares rows by primary key, which is the index order. */
export const inOrder = (a: Row, b: Row): number => (a.id === b.id ? 0 : a.id < b.id ? -1 : 1);

/** Splits each term of a sort order into its column and its direction. */
export const termsOf = (orderBy: OrderBy = "id") =>
  [orderBy].flat().map((term) => {
    const [column = "", ...words] = term.split(" ");
    return { column, direction: words.join(" ") || "asc" };
  });

/** Compares rows by a sort order. As in PostgreSQL, null is larger than any other value. */
export function compare(a: Row, b: Row, orderBy: OrderBy | undefined): number {
  for (const { column, direction } of termsOf(orderBy)) {
    const [one = null, other = null] = [a[column], b[column]];
    if (one === other) continue;
    const isSmaller = one !== null && (other === null || one < other);
    return isSmaller === (direction === "asc") ? -1 : 1;
  }
  return 0;
}

/** Sorts rows into groups that the sort order does not distinguish. */
export function tiesOf(rows: readonly Row[], orderBy: OrderBy): Row[][] {
  const groups: Row[][] = [];
  for (const row of rows.toSorted((a, b) => compare(a, b, orderBy))) {
    const last = groups.at(-1);
    if (last?.[0] && compare(last[0], row, orderBy) === 0) last.push(row);
    else groups.push([row]);
  }
  return groups;
}

/** Inserts an item into a sorted, duplicate-free array, so that the state does not depend on the order of events. */
export function include<T>(list: T[], item: T): void {
  const text = canonicalText(item);
  const place = list.findIndex((each) => canonicalText(each) >= text);
  if (place < 0) list.push(item);
  else if (canonicalText(list[place]) !== text) list.splice(place, 0, item);
}
