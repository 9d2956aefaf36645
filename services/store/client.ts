/** The client of a store: typed statements, alone or in a transaction. */
import type { Address } from "synod";
import { type Awaitable, call, type Waiting } from "../flows.ts";
import type { Tables } from "./process.ts";
import type { Level } from "./rows.ts";
import { type Send, transactionAt } from "./transaction.ts";

type WhereOf<R> = { readonly [C in keyof R]?: R[C] | readonly R[C][] };
type NumbersOf<R> = { readonly [C in keyof R as R[C] extends number ? C : never]?: number };

/** The statements available on a store's client and inside a transaction. */
export interface Statements<T extends Tables<T>> {
  /** Returns the matching rows in primary key order. */
  select<K extends keyof T & string>(
    table: K,
    options?: {
      readonly where?: WhereOf<T[K]>;
      readonly limit?: number;
      /** Locks the rows until the transaction ends, as `SELECT … FOR UPDATE` does. */
      readonly lock?: "for update" | "for update skip locked";
    },
  ): Awaitable<readonly T[K][]>;
  /** Returns the number of updated rows. `add` increments the latest value, like `SET stock = stock - 1`. */
  update<K extends keyof T & string>(
    table: K,
    change: {
      readonly where?: WhereOf<T[K]>;
      readonly set?: Partial<Omit<T[K], "id">>;
      readonly add?: NumbersOf<T[K]>;
    },
  ): Awaitable<number>;
  /** Inserts a row and returns 1. If the row already exists, it fails, or returns 0 if `onConflict` is set. */
  insert<K extends keyof T & string>(
    table: K,
    row: T[K],
    options?: { readonly onConflict: "do nothing" },
  ): Awaitable<number>;
  /** Returns the number of deleted rows. */
  delete<K extends keyof T & string>(table: K, options?: { readonly where?: WhereOf<T[K]> }): Awaitable<number>;
}

/** A client of a store, as returned by `storeAt`. */
export interface Client<T extends Tables<T>> extends Statements<T> {
  /**
   * Runs code in a transaction and commits it. If the code fails, the transaction is rolled back and the failure is
   * rethrown. A crash also rolls it back. The store may throw `serialization failure`, `deadlock` or `unique
   * violation`.
   */
  transaction<R>(level: Level, body: (transaction: Statements<T>) => Waiting<R>): Awaitable<R>;
}

/** Returns a client for the store at an address, as in `storeAt<Tables>("db 0").select("orders")`. */
export function storeAt<T extends Tables<T>>(to: Address): Client<T> {
  const statements = (send: Send): Statements<T> => ({
    select: (table, options) => send("select", { table, ...options }),
    update: (table, change) => send("update", { table, ...change }),
    insert: (table, row, options) => send("insert", { table, row, ...options }),
    delete: (table, options) => send("delete", { table, ...options }),
  });
  return {
    ...statements((type, request) => call(to, type, request)),
    transaction: (level, body) => transactionAt(to, level, (send) => body(statements(send))),
  };
}
