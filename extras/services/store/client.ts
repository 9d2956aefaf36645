/** The client of a store: typed statements, alone or in a transaction. */
import type { Address } from "synod";
import { call } from "../flows.ts";
import type { Awaitable } from "../replay/awaitable.ts";
import type { Tables } from "./process.ts";
import type { Level, Select } from "./rows.ts";
import { type Send, transactionAt } from "./transaction.ts";
import { requestFor } from "./validation.ts";

type ColumnOf<R> = keyof R & string;
type Comparison<V> = { readonly [O in "<" | "<=" | ">" | ">=" | "<>"]?: NonNullable<V> } & { readonly "is not"?: null };
/** An optional column is null in the rows that omit it. */
type Condition<V> = V | readonly V[] | Comparison<V> | (undefined extends V ? null : never);

/** Conditions on the columns of a row: a value, an array of values, or comparisons such as `{ ">": 0 }`. */
export type WhereOf<R> = { readonly [C in keyof R]?: Condition<R[C]> };

interface Assignments<R> {
  readonly set?: Partial<Omit<R, "id">>;
  /** Increments the latest value, like `SET stock = stock - 1`. */
  readonly add?: { readonly [C in keyof R as NonNullable<R[C]> extends number ? C : never]?: number };
}

interface OnConflict<R> extends Assignments<R> {
  /** The columns of the unique index whose conflicts are handled. The default is the primary key. */
  readonly target?: readonly ColumnOf<R>[];
  /** The existing row is updated only if it matches. It is locked either way. */
  readonly where?: WhereOf<R>;
}

type Term<R> = ColumnOf<R> | `${ColumnOf<R>} ${"asc" | "desc"}`;

interface Returning<R, C extends ColumnOf<R>> {
  /** Returns the affected rows instead of their number: all their columns, or the listed ones. */
  readonly returning: true | readonly C[];
}

/** Keeps options with a `returning` of the wrong type from being typed as returning a number. */
interface Counting {
  readonly returning?: never;
}

interface Filter<R> {
  readonly where?: WhereOf<R>;
}

interface Inserting<R> {
  /** What to do if a unique index already has the row. Without `set` or `add`, nothing is done. */
  readonly onConflict?: "do nothing" | OnConflict<R>;
}

/** The statements available on a store's client and inside a transaction. */
export interface Statements<T extends Tables<T>> {
  /** Returns the matching rows, by default in primary key order. */
  select<K extends keyof T & string>(
    table: K,
    options?: Filter<T[K]> & {
      /** For example `["priority desc", "id"]`. Ties are returned in any order. */
      readonly orderBy?: Term<T[K]> | readonly Term<T[K]>[];
      readonly limit?: number;
      /**
       * Locks the rows until the transaction ends, as `SELECT … FOR UPDATE` does. It sorts before it waits for a locked
       * row, so it can return changed rows out of order. It skips a row that no longer matches after the wait.
       */
      readonly lock?: NonNullable<Select["lock"]>;
    },
  ): Awaitable<readonly T[K][]>;
  /** Returns the updated rows with their new values. */
  update<K extends keyof T & string, C extends ColumnOf<T[K]> = ColumnOf<T[K]>>(
    table: K,
    change: Filter<T[K]> & Assignments<T[K]> & Returning<T[K], C>,
  ): Awaitable<readonly Pick<T[K], C>[]>;
  /** Returns the number of updated rows. */
  update<K extends keyof T & string>(table: K, change: Filter<T[K]> & Assignments<T[K]> & Counting): Awaitable<number>;
  /** Returns the row that was inserted or updated, or no row if nothing was done. */
  insert<K extends keyof T & string, C extends ColumnOf<T[K]> = ColumnOf<T[K]>>(
    table: K,
    row: T[K],
    options: Inserting<T[K]> & Returning<T[K], C>,
  ): Awaitable<readonly Pick<T[K], C>[]>;
  /** Returns 1 if a row was inserted or updated, and otherwise 0. A conflict fails unless `onConflict` handles it. */
  insert<K extends keyof T & string>(table: K, row: T[K], options?: Inserting<T[K]> & Counting): Awaitable<number>;
  /** Returns the deleted rows. */
  delete<K extends keyof T & string, C extends ColumnOf<T[K]> = ColumnOf<T[K]>>(
    table: K,
    options: Filter<T[K]> & Returning<T[K], C>,
  ): Awaitable<readonly Pick<T[K], C>[]>;
  /** Returns the number of deleted rows. */
  delete<K extends keyof T & string>(table: K, options?: Filter<T[K]> & Counting): Awaitable<number>;
}

/** A client of a store, as returned by `storeAt`. */
export interface Client<T extends Tables<T>> extends Statements<T> {
  /**
   * Runs code in a transaction and commits it. If the code fails, the transaction is rolled back and the failure is
   * rethrown. A crash also rolls it back. The store may throw `serialization failure`, `deadlock` or `unique
   * violation`.
   *
   * Its statements run one at a time, in order. After a crash, its locks stay held until the store detects the crash.
   *
   * If two serializable transactions both look up a unique key and then insert it, the loser gets a `serialization
   * failure`. It can get a `unique violation` instead if one of them skipped the lookup, or also searched by other
   * columns.
   */
  transaction<R>(level: Level, body: (transaction: Statements<T>) => PromiseLike<R>): Awaitable<R>;
}

/** Returns a client for the store at an address, as in `storeAt<Tables>("db 0").select("orders")`. */
export function storeAt<T extends Tables<T>>(to: Address): Client<T> {
  const statements = (send: Send): Statements<T> => ({
    select: (table, options) => send("select", requestFor("select", { table }, options)),
    update: (table: string, change: object) => send<never>("update", requestFor("update", { table }, change)),
    insert: (table: string, row: object, options?: object) =>
      send<never>("insert", requestFor("insert", { table, row }, options)),
    delete: (table: string, options?: object) => send<never>("delete", requestFor("delete", { table }, options)),
  });
  return {
    ...statements((type, request) => call(to, type, request)),
    transaction: <R>(level: Level, body: (transaction: Statements<T>) => PromiseLike<R>) =>
      // Without a level, the store could not tell the statements from standalone ones.
      typeof level === "string"
        ? transactionAt(to, level, (send) => body(statements(send)))
        : call<R>(to, "commit", { transaction: typeof level }),
  };
}
