/** The store as a process. */
import { type Draft, SynodError } from "synod";
import { defineProcess, type Handling } from "../process.ts";
import { trusted } from "../trusted.ts";
import { requireOptions } from "../words.ts";
import type { Changing, Id, Row } from "./rows.ts";
import { requireDeclared, requireSameTypes, requireSchema, type Schema, suspicionsOf } from "./schema.ts";
import type { Store } from "./state.ts";
import { execute, executeAlone } from "./store.ts";
import { validated } from "./validation.ts";

/** Maps each table name to its row type. The primary key of every table is the `id` column. */
export type Tables<T> = { readonly [K in keyof T]: { readonly id: Id } };

export interface StoreOptions<T extends Tables<T>> {
  /** The columns of every table. With this option, a statement that names any other table or column is an error. */
  readonly columns?: { readonly [K in keyof T]: readonly (keyof T[K] & string)[] };
  /** The initial rows. */
  readonly rows?: { readonly [K in keyof T]?: readonly T[K][] };
  /** The columns of each table's unique indexes, for example `{ users: [["email"]] }`. */
  readonly unique?: { readonly [K in keyof T]?: readonly (readonly (keyof T[K] & string)[])[] };
  /**
   * Reduces the state space by leaving out the runs in which a standalone statement pauses before its commit.
   *
   * That can hide a bug, especially if the model uses `SKIP LOCKED`, a higher isolation level, or statements that
   * affect several rows.
   */
  readonly commitsAtOnce?: boolean;
}

/** The state of a store, as seen by properties. For example, `tables.orders[7]` is a committed row. */
export type StoreState<T extends Tables<T>> = Omit<Store, "tables"> & {
  readonly tables: { readonly [K in keyof T]: Readonly<Record<Id, T[K]>> };
};

const STATEMENTS = ["select", "update", "insert", "delete", "commit", "rollback"] as const;

/**
 * Defines a relational store with PostgreSQL's transaction semantics. It models every behavior that a server may show:
 * any blocked transaction may proceed first, any transaction in a deadlock may be aborted, and some serializable
 * transactions may fail.
 *
 * Where PostgreSQL's versions or timing differ, the search also tries both outcomes of these questions:
 * - whether the row that `ON CONFLICT` finds counts as read in a serializable transaction (in 15.18, it does not);
 * - whether two concurrent inserts of one row with `ON CONFLICT` violate a unique index other than their target;
 * - whether `ON CONFLICT … DO UPDATE` with a snapshot fails or inserts, if its row is deleted at the same time.
 *
 * A column that a row omits is null, and null sorts last. Strings compare as in JavaScript. Types are not converted, so
 * searching for `"7"` in a column that contains `7` is error SYN006, as is `undefined` in `where`.
 *
 * While a standalone statement pauses before its commit, others wait for its row or skip it. A loop of such statements
 * can therefore keep a `SKIP LOCKED` query or a retried transaction from ever getting the row.
 *
 * As in PostgreSQL, even serializable transactions may have no serial order if they skip locked rows, if an
 * `ON CONFLICT` leaves the existing row unchanged, or if they reuse a key that a concurrent transaction has freed.
 *
 * The store's locking differs from PostgreSQL's in these ways:
 * - A statement locks rows until it has to wait, unless another waiting statement can resume. In PostgreSQL, any two
 *   statements can interleave their row locks.
 * - A waiting statement is overtaken by at most two standalone statements that pause, so that they cannot starve it.
 * - Above read committed, a `SELECT … FOR UPDATE` that is certain to fail does so immediately. PostgreSQL may first
 *   make it wait for a read committed transaction that has since locked or changed the row, and that wait can cause a
 *   deadlock.
 */
export function defineStore<T extends Tables<T>>(options: StoreOptions<T> = {}) {
  requireOptions("defineStore", options, ["columns", "rows", "unique", "commitsAtOnce"]);
  const schema = options as Schema;
  requireSchema(schema);
  const { columns, rows } = schema;
  const tables = Object.fromEntries(
    Object.keys({ ...columns, ...rows }).map((table) => [table, byId(schema, table, rows?.[table] ?? [])]),
  );
  const handle = (does: string) => (self: Draft<StoreState<T>>, request: object, context: Handling) => {
    const store = self as Store;
    const { connection, choose } = context;
    if (connection === undefined)
      throw new SynodError("badDefinition", `${context.from} posts a statement to ${context.self}`, {
        hint: "A statement may wait for a lock. Call it in a flow, and wait for its result.",
      });
    const { statement, level } = validated(does, request);
    const server = { ...schema, choose };
    if (statement.does === "commit" || statement.does === "rollback")
      return execute(store, { connection, level: "read committed", statement }, server);
    requireDeclared(schema, statement);
    requireSameTypes(store, statement);
    if (columns === undefined) for (const each of suspicionsOf(schema, store, statement)) context.warn?.(each);
    if (level !== undefined) return execute(store, { connection, level, statement }, server);
    return executeAlone(store, connection, statement, server);
  };
  return defineProcess({
    name: "store",
    initial: () => ({ tables, open: {}, failed: [], past: [] }) as unknown as StoreState<T>,
    on: Object.fromEntries(STATEMENTS.map((does) => [does, trusted(handle(does))])),
    optional: [...STATEMENTS],
    hidden: ["open", "failed", "past", "transaction"],
  });
}

function byId(schema: Schema, table: string, rows: readonly Row[]): Record<Id, Row> {
  for (const row of rows) requireDeclared(schema, validated("insert", { table, row }).statement as Changing);
  const all = Object.fromEntries(rows.map((row) => [row.id, row]));
  if (Object.keys(all).length < rows.length)
    throw new SynodError("badDefinition", `two rows of ${table} have the same id`, {
      hint: "The id is the primary key.",
    });
  return all;
}
