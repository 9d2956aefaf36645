/**
 * The state of a relational store. Rows have no version numbers. Instead, each transaction keeps the old versions of
 * the rows that others have changed since its snapshot, so the state does not grow with the history.
 */
import { type Id, inOrder, type Key, keyOf, type Level, type OrderBy, type Row, tableOf, type Where } from "./rows.ts";

export interface Store {
  tables: Record<string, Record<Id, Row>>;
  /** The open transaction of each connection. */
  open: Record<string, Transaction>;
  /** The connections whose transaction has failed but has not been ended yet. */
  failed: string[];
  /** The serializable transactions that committed while others were open, in commit order. */
  past: Past[];
}

export interface Transaction {
  level: Level;
  /** The rows that the transaction has inserted or updated. Deleted rows are null. */
  writes: Record<Key, Row | null>;
  /** The rows that the transaction has locked but not modified. */
  locks: Key[];
  /** The unique index entries it has added, including old entries of rows that it has since updated again. */
  entries: string[];
  /** The snapshot rows that others have since changed, with the isolation level of the first writer. */
  old: Record<Key, { row: Row | null; by: Level }>;
  /** The progress of a blocked statement. */
  statement?: LockingScan;
  /** The result of a standalone statement that has paused before its commit. */
  result?: Result;
  /** Present only for serializable transactions. */
  reading?: Reading;
}

/** The rows that a statement returns, or the number of rows that it has changed. */
export type Result = readonly Partial<Row>[] | number;

export interface LockingScan {
  /** The rows still to be locked, in order, and those already locked. */
  rest: Key[];
  found: Key[];
  /** The rows that follow `rest` in a sort order, in groups of ties. */
  ties?: Key[][];
  /** The deleted rows, if the statement returns them. */
  deleted?: Row[];
  /** If the first row of `rest` is new or changed, how many unique indexes (primary key first) already contain it. */
  indexed?: number;
  /** A row to insert unless it conflicts with a unique index. Nothing is written until that is known. */
  row?: Row;
  /** How many standalone statements have paused when this one was free to resume. */
  overtaken?: number;
  /** The stage of an insert with `onConflict` (upsert.ts). */
  stage?: "probes" | "inserts" | "withdraws" | "locks" | "updates";
  /** The unique index entries of `row`, which disappear if it is withdrawn. */
  entries?: string[];
}

/** The reads of a serializable transaction. */
export interface Reading {
  reads: Read[];
  /** The number of `past` transactions included in the snapshot. */
  since: number;
  /** Whether the transaction will fail the next time it reads or writes a row. */
  isDoomed: boolean;
}

export interface Read {
  readonly table: string;
  readonly where?: Where;
  readonly orderBy?: OrderBy;
  /** Set if the scan stopped at its limit: the last row that it returned, and the committed rows among them all. */
  readonly end?: { readonly last: Row; readonly ids: readonly Id[] };
}

export interface Past {
  reads: Read[];
  since: number;
  wrote: Record<Key, Change>;
  /** The snapshot rows that others had changed by the time the transaction committed. */
  old: Key[];
  /** Set if the transaction missed the writes of one that committed before it. */
  pivot?: Sight;
}

export interface Change {
  readonly before: Row | null;
  readonly after: Row | null;
}

/** Whether a real server is certain to detect a conflict or only might. */
export type Sight = "certain" | "possible";

export interface Server {
  /** The columns of each table's unique indexes, excluding the primary key. */
  readonly unique?: { readonly [table: string]: readonly (readonly string[])[] };
  /** Whether a standalone statement always commits in the step in which it completes. */
  readonly commitsAtOnce?: boolean;
  /** Chooses nondeterministically among the behaviors that a real server may show. */
  choose<T>(options: readonly T[]): T;
}

/** The context of a statement. `me` is the connection's transaction. */
export interface Work {
  readonly store: Store;
  readonly connection: string;
  readonly me: Transaction;
  readonly server: Server;
}

/** Returns the columns of a table's unique indexes, primary key first. */
export const indexesOf = ({ unique }: Pick<Server, "unique">, table: string): (readonly string[])[] => [
  ["id"],
  ...(unique?.[table] ?? []),
];

/** Returns the place of the unique index on exactly these columns, or -1 if there is none. */
export const placeOfIndex = (server: Pick<Server, "unique">, table: string, columns: readonly string[] = ["id"]) =>
  indexesOf(server, table).findIndex(
    (index) => index.every((each) => columns.includes(each)) && columns.every((each) => index.includes(each)),
  );

export function committed({ tables }: Store, key: Key): Row | null {
  const table = tableOf(key);
  return tables[table]?.[key.slice(table.length + 1)] ?? null;
}

/** Returns the latest version of a row, which is the one that a transaction would update. */
export function newest(store: Store, { writes }: Transaction, key: Key): Row | null {
  return key in writes ? (writes[key] ?? null) : committed(store, key);
}

/** Returns the rows visible to a transaction. A row that others deleted and it then reinserted appears twice. */
export function visible({ store, me: { writes, old }, server }: Work, table: string): Row[] {
  const untouched = Object.values(store.tables[table] ?? {}).filter(
    (row) => !(keyOf(table, row) in writes || keyOf(table, row) in old),
  );
  const own = rowsOf(Object.entries(writes), table);
  const before = rowsOf(
    Object.entries(old).map(([key, { row }]) => [key, row]),
    table,
  );
  const isTwice = own.some(({ id }) => before.some((row) => row.id === id));
  const changed = isTwice && server.choose([false, true]) ? [...own, ...before] : [...before, ...own];
  return [...untouched, ...changed].sort(inOrder);
}

const rowsOf = (rows: readonly (readonly [string, Row | null])[], table: string): Row[] =>
  rows.flatMap(([key, row]) => (row && tableOf(key as Key) === table ? [row] : []));
