/** The store as a process. */
import { type Draft, SynodError, trusted } from "synod";
import { later } from "../outcome.ts";
import { defineProcess, type Handling } from "../process.ts";
import type { Id, Level, Row, Statement } from "./rows.ts";
import type { Server, Store } from "./state.ts";
import { execute } from "./store.ts";

/** Maps each table name to its row type. The primary key of every table is the `id` column. */
export type Tables<T> = { readonly [K in keyof T]: { readonly id: Id } };

export interface StoreOptions<T extends Tables<T>> {
  /** The initial rows. */
  readonly rows?: { readonly [K in keyof T]?: readonly T[K][] };
  /** The columns of each table's unique indexes, for example `{ users: [["email"]] }`. */
  readonly unique?: { readonly [K in keyof T]?: readonly (readonly (keyof T[K] & string)[])[] };
}

/** The state of a store, as seen by properties. For example, `tables.orders[7]` is a committed row. */
export type StoreState<T extends Tables<T>> = Omit<Store, "tables"> & {
  readonly tables: { readonly [K in keyof T]: Readonly<Record<Id, T[K]>> };
};

/**
 * `transaction` is the isolation level of the enclosing transaction. Traces show only `begin`, which is set on the
 * first statement.
 */
type Request = Statement & { readonly transaction?: Level; readonly begin?: Level };

const STATEMENTS = ["select", "update", "insert", "delete", "commit", "rollback"] as const;

/**
 * Defines a relational store with PostgreSQL's transaction semantics. It models every behavior that a server may show:
 * any blocked transaction may proceed first, any transaction in a deadlock may be aborted, and some serializable
 * transactions may fail.
 */
export function defineStore<T extends Tables<T>>({ rows = {}, unique }: StoreOptions<T> = {}) {
  const server = { unique } as Pick<Server, "unique">;
  const tables = Object.fromEntries(
    Object.entries(rows as Record<string, readonly Row[]>).map(([table, all]) => [table, byId(table, all)]),
  );
  const handle = (does: string) => (self: Draft<StoreState<T>>, request: object, context: Handling) => {
    const { transaction, begin: _, ...statement } = { does, ...request } as Request;
    const { connection } = context;
    if (connection === undefined)
      throw new SynodError("badDefinition", `${context.from} posts a statement to ${context.self}`, {
        hint: "A statement may wait for a lock. Call it in a flow, with `yield*`.",
      });
    requireSound(statement);
    const run = (each: Statement) =>
      execute(
        self as Store,
        { connection, level: transaction ?? "read committed", statement: each },
        { ...server, choose: context.choose },
      );
    if (transaction !== undefined || does === "commit" || does === "rollback") return run(statement);
    const open = (self as Store).open[connection];
    // A standalone statement leaves a transaction open only while it is blocked.
    if (open && !open.statement)
      throw new SynodError(
        "badDefinition",
        `code in a transaction of ${context.self} has a statement outside the transaction`,
        {
          hint: "Use the callback's argument instead of the client, as in `tx.insert(…)`.",
        },
      );
    // A standalone statement runs in its own transaction.
    try {
      const answer = run(statement);
      if (answer !== later) run({ does: "commit" });
      return answer;
    } catch (failure) {
      run({ does: "rollback" });
      throw failure;
    }
  };
  return defineProcess({
    name: "store",
    initial: () => ({ tables, open: {}, failed: [], past: [] }) as unknown as StoreState<T>,
    on: Object.fromEntries(STATEMENTS.map((does) => [does, trusted(handle(does))])),
    optional: [...STATEMENTS],
    hidden: ["open", "failed", "past", "transaction"],
  });
}

function byId(table: string, rows: readonly Row[]): Record<Id, Row> {
  for (const row of rows) requireSound({ does: "insert", table, row });
  const all = Object.fromEntries(rows.map((row) => [row.id, row]));
  if (Object.keys(all).length < rows.length)
    throw new SynodError("badDefinition", `two rows of ${table} have the same id`, {
      hint: "The id is the primary key.",
    });
  return all;
}

/** Throws SYN006 for a statement that is invalid for any table. */
function requireSound(statement: Statement): void {
  if (statement.does === "commit" || statement.does === "rollback") return;
  const { table } = statement;
  const refuse = (what: string, hint: string) => {
    throw new SynodError("badDefinition", what, { hint });
  };
  if (/\s/.test(table)) refuse(`the table ${table} has a space in its name`, "Write `_` instead.");
  if (statement.does === "insert" && !["string", "number"].includes(typeof statement.row?.id))
    refuse(`a row of ${table} has no id`, "The primary key `id` is a number or a string.");
  if (statement.does === "update" && "id" in { ...statement.set, ...statement.add })
    refuse(`an update changes the id of a row of ${table}`, "Delete the row, and insert another.");
}
