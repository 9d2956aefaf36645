/**
 * The core of a relational store that behaves like PostgreSQL, independent of the process layer. Each statement updates
 * the state and returns its result.
 */

import { copied, Failure, later } from "../outcome.ts";
import { setSorted } from "../sorted-record.ts";
import { blockerOf, isBlocked } from "./locks.ts";
import {
  type Changing,
  changed,
  fits,
  include,
  type Key,
  keyOf,
  type Level,
  type Row,
  type Scan,
  type Select,
  type Statement,
  tableOf,
  tiesOf,
} from "./rows.ts";
import { check, forget, keep, read } from "./serializable.ts";
import {
  committed,
  type LockingScan,
  newest,
  type Read,
  type Result,
  type Server,
  type Store,
  type Transaction,
  visible,
  type Work,
} from "./state.ts";
import { upsert } from "./upsert.ts";
import { index, type Step, write } from "./writes.ts";

export interface Request {
  /** A connection's transaction starts with its first statement, which also sets the isolation level. */
  readonly connection: string;
  readonly level: Level;
  readonly statement: Statement;
}

type Answer = Result | undefined | typeof later;

/**
 * Executes a statement and returns its rows or the number of rows it changed. Returns `later` if the statement is
 * blocked by another transaction and must be retried. Throwing a Failure aborts the transaction.
 */
export function execute(store: Store, { connection, level, statement }: Request, server: Server): Answer {
  const ends = statement.does === "commit" || statement.does === "rollback";
  if (store.failed.includes(connection)) {
    if (!ends) throw new Failure("transaction has failed");
    // Even a commit succeeds here. PostgreSQL's response indicates a rollback, but few clients check it.
    store.failed = store.failed.filter((each) => each !== connection);
    return undefined;
  }
  if (statement.does === "rollback") return end(store, connection);
  const reading = level === "serializable" && { reading: { reads: [], since: store.past.length, isDoomed: false } };
  if (store.open[connection] === undefined)
    store.open = setSorted(store.open, connection, { level, writes: {}, locks: [], entries: [], old: {}, ...reading });
  const work: Work = { store, connection, me: store.open[connection] as Transaction, server };
  try {
    if (statement.does === "commit") return commit(work);
    if (statement.does === "select" && !statement.lock) return select(work, statement);
    if (!work.me.statement) {
      work.me.statement = begin(work, statement);
      if (statement.does !== "insert") check(work, nextKey(work, work.me.statement) ? undefined : "finds nothing");
    }
    return proceed(work, work.me.statement, statement);
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
    end(store, connection);
    if (!ends) include(store.failed, connection);
    throw failure;
  }
}

/**
 * Executes a standalone statement in a transaction of its own. If it holds locks, it may pause once before its commit,
 * so that other statements can meet those locks.
 */
export function executeAlone(store: Store, connection: string, statement: Changing, server: Server): Answer {
  const run = (each: Statement) => execute(store, { connection, level: "read committed", statement: each }, server);
  try {
    const paused = store.open[connection]?.result;
    const answer = paused ?? run(statement);
    if (answer === later) return later;
    const me = store.open[connection] as Transaction;
    if (paused === undefined && pausesBeforeCommit({ store, connection, me, server })) {
      me.result = copied(answer as Result);
      return later;
    }
    run({ does: "commit" });
    return answer;
  } catch (failure) {
    run({ does: "rollback" });
    throw failure;
  }
}

/**
 * How often pauses may hold up one waiting statement. Without a limit, a loop of standalone statements would starve it,
 * since a step that is blocked again and again is not weakly fair.
 */
const MOST_OVERTAKEN = 2;

function pausesBeforeCommit({ store, connection, me, server }: Work): boolean {
  if (server.commitsAtOnce || (me.locks.length === 0 && Object.keys(me.writes).length === 0)) return false;
  const waiting = Object.entries(store.open).flatMap(([other, { statement }]) =>
    statement && (blockerOf(store, other, server) ?? connection) === connection ? [statement] : [],
  );
  if (waiting.some(({ overtaken }) => overtaken === MOST_OVERTAKEN)) return false;
  if (server.choose(["commits", "pauses"]) === "commits") return false;
  for (const each of waiting) each.overtaken = (each.overtaken ?? 0) + 1;
  return true;
}

function select(work: Work, statement: Select): Row[] {
  const { orderBy, limit = Number.POSITIVE_INFINITY } = statement;
  const rows = found(work, statement);
  const ties = orderBy ? tiesOf(rows, orderBy) : rows.map((row) => [row]);
  const seen = rows.slice(0, limit).flatMap(() => takeNext(work, ties));
  read(work, scanOf(work, statement, seen), rows.length > 0 ? undefined : "finds nothing");
  return seen;
}

const found = (work: Work, { table, where }: Scan) => visible(work, table).filter((row) => fits(row, where));

/** Removes the next row of a sort order, if there is one. A server may return ties in any order. */
function takeNext<T>({ server }: Work, ties: T[][]): T[] {
  const group = ties.find(({ length }) => length > 0) ?? [];
  return group.splice(group.length > 1 ? server.choose([...group.keys()]) : 0, 1);
}

/** Returns the read set of a statement that found these rows. A scan stops when it reaches its limit. */
function scanOf({ me }: Work, statement: Scan, rows: readonly Row[]): Read {
  const { table, where, orderBy, limit } = statement as Omit<Select, "does">;
  const scan = { table, ...(where && { where }), ...(orderBy && { orderBy }) };
  if (rows.length !== limit) return scan;
  const last = rows.at(-1);
  if (last === undefined) return { table, where: { id: [] } };
  const ids = rows.flatMap((row) => (me.writes[keyOf(table, row)] === row ? [] : [row.id]));
  return { ...scan, end: { last: copied(last), ids } };
}

function begin(work: Work, statement: Changing): LockingScan {
  const keysOf = (rows: readonly Row[]) => rows.map((row) => keyOf(statement.table, row));
  if (statement.does === "insert") return { rest: keysOf([statement.row]), found: [], indexed: 0 };
  const rows = found(work, statement);
  // The order is that of the snapshot, even if a row changes while the statement waits.
  if (statement.does === "select" && statement.orderBy)
    return { rest: [], found: [], ties: tiesOf(rows, statement.orderBy).map(keysOf) };
  return { rest: keysOf(rows), found: [] };
}

/** Returns the row that a statement is working on, or else the one that it turns to next. */
function nextKey(work: Work, at: LockingScan): Key | undefined {
  if (at.rest.length === 0 && at.ties) at.rest = takeNext(work, at.ties);
  return at.rest[0];
}

/** Runs a statement until it blocks or completes. */
function proceed(work: Work, at: LockingScan, statement: Changing): Answer {
  const { store, me } = work;
  if (statement.does === "insert") {
    const { table, row, onConflict } = statement;
    const isWritten = onConflict ? upsert(work, at, statement) : index(work, at, keyOf(table, row), row);
    if (isWritten === later) return later;
    if (isWritten) at.found = [...at.rest];
  } else if (scan(work, at, statement) === later) return later;
  delete me.statement;
  const rows = at.deleted ?? at.found.flatMap((key) => newest(store, me, key) ?? []);
  if (statement.does !== "insert") read(work, scanOf(work, statement, rows), "finds nothing");
  if (statement.does === "select" || statement.returning === true) return rows;
  const { returning } = statement;
  if (returning === undefined) return at.found.length;
  return rows.map((row) => Object.fromEntries(Object.entries(row).filter(([column]) => returning.includes(column))));
}

/** Locks and changes the rows that a statement has found, one at a time. */
function scan(work: Work, at: LockingScan, statement: Scan): typeof later | undefined {
  for (let done = 0; statement.does !== "select" || at.found.length !== statement.limit; done++) {
    const key = nextKey(work, at);
    if (key === undefined) break;
    if (done > 0 && isOvertaken(work, statement)) return later;
    const isFound = step(work, at, key, statement);
    if (isFound === later) return later;
    if (isFound) at.found.push(key);
    at.rest.shift();
  }
  return undefined;
}

/**
 * Returns whether a statement pauses between two rows. Statements that stop waiting at the same time run concurrently,
 * so they can lock their rows in turns, and deadlock.
 */
function isOvertaken({ store, connection, server }: Work, statement: Scan): boolean {
  // A paused statement counts as waiting if another transaction holds its next row, but this one never waits.
  if (statement.does === "select" && statement.lock === "for update skip locked") return false;
  const canResume = (other: string) =>
    other !== connection && store.open[other]?.statement !== undefined && blockerOf(store, other, server) === undefined;
  return Object.keys(store.open).some(canResume) && server.choose(["goes on", "pauses"]) === "pauses";
}

function step(work: Work, at: LockingScan, key: Key, statement: Scan): Step {
  if (at.indexed === undefined) {
    const isLocked = lock(work, key, statement);
    if (isLocked !== true || statement.does === "select") return isLocked;
    const row = newest(work.store, work.me, key) as Row;
    write(work, key, statement.does === "update" ? changed(row, statement) : null);
    check(work);
    if (statement.does === "delete") {
      if (statement.returning) at.deleted = [...(at.deleted ?? []), copied(row)];
      return true;
    }
    at.indexed = 1;
  }
  return index(work, at, key);
}

/** Locks a row and returns whether it matches the condition. */
function lock(work: Work, key: Key, statement: Scan): Step {
  const { store, connection, me, server } = work;
  if (fits(me.old[key]?.row, statement.where) && !isOwnFirst(work, key, statement))
    throw new Failure("serialization failure");
  if (statement.does === "select" && statement.lock === "for update skip locked") {
    if (blockerOf(store, connection, server) !== undefined) return false;
  } else if (isBlocked(work)) return later;
  const row = newest(store, me, key);
  // The row stays locked even if a concurrent update means that it no longer matches.
  if (row && !(key in me.writes)) include(me.locks, key);
  return fits(row, statement.where);
}

/** Returns whether a scan locks the transaction's own row, and may stop before the deleted row with the same key. */
function isOwnFirst({ me, server }: Work, key: Key, statement: Scan): boolean {
  if (statement.does !== "select" || !fits(me.writes[key], statement.where)) return false;
  const { found: locked, ties } = me.statement as LockingScan;
  const mayStop = ties ? ties.flat().includes(key) : locked.length + 1 === statement.limit;
  return mayStop && server.choose([false, true]);
}

function commit(work: Work): undefined {
  const { store, connection, me } = work;
  check(work, "commits");
  keep(work);
  for (const [key, row] of Object.entries(me.writes) as [Key, Row | null][]) {
    const before = committed(store, key);
    for (const [other, { level, old, statement }] of Object.entries(store.open)) {
      if (other === connection) continue;
      if (level !== "read committed") old[key] ??= { row: before, by: me.level };
      // A row that was deleted and reinserted is not the same row that a scan found.
      const isGone = level === "read committed" && (!row || me.entries.includes(key));
      const isScan = statement?.stage === undefined && statement?.indexed !== 0;
      if (statement && (isScan ? isGone : statement.stage === "locks")) leaveOut(statement, key);
    }
    const table = tableOf(key);
    if (row) store.tables[table] = setSorted(store.tables[table], row.id, row);
    else if (before) delete store.tables[table]?.[before.id];
  }
  return end(store, connection);
}

function leaveOut(at: LockingScan, key: Key): void {
  const without = (keys: readonly Key[]) => keys.filter((each) => each !== key);
  at.rest = without(at.rest);
  if (at.ties) at.ties = at.ties.map(without);
}

function end(store: Store, connection: string): undefined {
  delete store.open[connection];
  forget(store);
}
