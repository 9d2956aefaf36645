/** Determines when transactions block each other on row locks and on new unique index entries. */
import { canonicalText } from "synod";
import { Failure } from "../outcome.ts";
import { type Key, keyOf, type Row, tableOf } from "./rows.ts";
import type { LockingScan, Server, Store, Transaction, Work } from "./state.ts";

/** Returns whether the current statement has to wait. It may throw a Failure if the wait is part of a deadlock. */
export function isBlocked({ store, connection, server }: Work): boolean {
  if (blockerOf(store, connection, server) === undefined) return false;
  // In a deadlock, the transaction whose timeout expires first is aborted.
  if (isDeadlocked(store, connection, server) && server.choose(["waits", "fails"]) === "fails")
    throw new Failure("deadlock");
  return true;
}

/** Returns the connection whose transaction is blocking the given one, if any. */
export function blockerOf(store: Store, connection: string, server: Server): string | undefined {
  const { statement, old } = store.open[connection] ?? {};
  const key = statement?.rest[0];
  if (key === undefined) return undefined;
  if (statement?.indexed !== undefined) return lookUp(store, connection, server).holder;
  // The row has changed since the snapshot, so a scan fails immediately. An upsert first locks the latest version.
  if (old?.[key] && statement?.stage === undefined) return undefined;
  return othersIn(store, connection).find(([, { locks, writes }]) => locks.includes(key) || key in writes)?.[0];
}

const othersIn = ({ open }: Store, connection: string): [string, Transaction][] =>
  Object.entries(open).filter(([other]) => other !== connection);

/** Returns whether the chain of blockers leads back to this transaction, or to one queued for the same row. */
function isDeadlocked(store: Store, connection: string, server: Server): boolean {
  const wantedBy = (each: string): Key | undefined => {
    // A statement is not queued if it has only paused, or if it will fail as soon as it resumes.
    if (blockerOf(store, each, server) === undefined) return undefined;
    const { rest, indexed } = store.open[each]?.statement ?? {};
    return indexed === undefined ? rest?.[0] : undefined;
  };
  const wanted = wantedBy(connection);
  const seen = new Set<string>();
  let next = blockerOf(store, connection, server);
  while (next !== undefined && !seen.has(next)) {
    if (next === connection || (wanted !== undefined && wantedBy(next) === wanted)) return true;
    seen.add(next);
    next = blockerOf(store, next, server);
  }
  return false;
}

interface IndexSlot {
  /** The entry to add to the index. Absent if a column is null, because nulls are never equal. */
  readonly entry?: string;
  /** The connection whose outcome determines whether the entry is free. */
  readonly holder?: string | undefined;
  /** The row that already has this entry, which is either committed or the transaction's own. */
  readonly owner?: Row | undefined;
}

/** Looks up the unique index entry that the current statement is about to add. */
export function lookUp(store: Store, connection: string, { unique }: Server): IndexSlot {
  const { statement, writes } = store.open[connection] as Transaction;
  const { rest, indexed = 0 } = statement as LockingScan;
  const key = rest[0] as Key;
  const table = tableOf(key);
  const columns = unique?.[table]?.[indexed - 1];
  const entryOf = (row: Row) =>
    columns ? canonicalText([table, columns, columns.map((column) => row[column] ?? null)]) : keyOf(table, row);
  const row = statement?.row ?? writes[key];
  if (columns?.some((column) => (row?.[column] ?? null) === null)) return {};
  const entry = columns && row ? entryOf(row) : key;
  const conflicting = Object.values(store.tables[table] ?? {}).find(
    (each) => entryOf(each) === entry && !(keyOf(table, each) in writes),
  );
  const holder = othersIn(store, connection).find(
    ([, other]) =>
      other.entries.includes(entry) ||
      other.statement?.entries?.includes(entry) ||
      (conflicting && keyOf(table, conflicting) in other.writes),
  )?.[0];
  // Once the row has been written, it must not conflict with itself.
  const written = columns && statement?.row === undefined ? key : undefined;
  const own = Object.entries(writes).find(
    ([each, other]) => other && each !== written && tableOf(each as Key) === table && entryOf(other) === entry,
  )?.[1];
  return { entry, holder, owner: conflicting ?? own ?? undefined };
}
