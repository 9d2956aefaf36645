/**
 * The core of a relational store that behaves like PostgreSQL, independent of the process layer. Each statement updates
 * the state and returns its result.
 */
import { Failure, later } from "../outcome.ts";
import { blockerOf, isDeadlocked, lookUp } from "./locks.ts";
import {
  type Changing,
  fits,
  include,
  type Key,
  keyOf,
  type Level,
  type Row,
  type Statement,
  tableOf,
  type Value,
} from "./rows.ts";
import { check, forget, keep, read } from "./serializable.ts";
import { committed, newest, type Progress, type Read, type Server, type Store, visible, type Work } from "./state.ts";

export interface Request {
  /** A connection's transaction starts with its first statement, which also sets the isolation level. */
  readonly connection: string;
  readonly level: Level;
  readonly statement: Statement;
}

type Answer = readonly Row[] | number | undefined | typeof later;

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
  store.open[connection] ??= { level, writes: {}, locks: [], entries: [], old: {}, ...reading };
  const work: Work = { store, connection, me: store.open[connection], server };
  try {
    if (statement.does === "commit") return commit(work);
    if (statement.does === "select" && !statement.lock) return select(work, statement);
    if (!work.me.statement) {
      work.me.statement = begin(work, statement);
      if (statement.does !== "insert") check(work, work.me.statement.rest.length > 0 ? undefined : "finds nothing");
    }
    return proceed(work, work.me.statement, statement);
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
    end(store, connection);
    if (!ends) include(store.failed, connection);
    throw failure;
  }
}

type Scan = Exclude<Changing, { does: "insert" }>;

function select(work: Work, statement: Extract<Statement, { does: "select" }>): Row[] {
  const rows = found(work, statement);
  const seen = rows.slice(0, statement.limit);
  read(work, scanOf(work, statement, seen), rows.length > 0 ? undefined : "finds nothing");
  return seen;
}

const found = (work: Work, { table, where }: Scan) => visible(work, table).filter((row) => fits(row, where));

/** Returns the read set of a statement that found these rows. A scan stops when it reaches its limit. */
function scanOf({ me }: Work, statement: Scan, rows: readonly Row[]): Read {
  const { table, where } = statement;
  if (statement.does !== "select" || rows.length !== statement.limit) return { table, ...(where && { where }) };
  return { table, where: { id: rows.flatMap((row) => (me.writes[keyOf(table, row)] === row ? [] : [row.id])) } };
}

function begin(work: Work, statement: Changing): Progress {
  const { table } = statement;
  if (statement.does === "insert") return { rest: [keyOf(table, statement.row)], found: [], indexed: 0 };
  return { rest: found(work, statement).map((row) => keyOf(table, row)), found: [] };
}

/** Locks and updates rows one at a time until the statement blocks or completes. */
function proceed(work: Work, at: Progress, statement: Changing): Answer {
  const { store, me } = work;
  for (const [done, key] of [...at.rest].entries()) {
    if (statement.does === "select" && at.found.length === statement.limit) break;
    if (done > 0 && isOvertaken(work, statement)) return later;
    const isFound = step(work, at, key, statement);
    if (isFound === later) return later;
    if (isFound) at.found.push(key);
    at.rest.shift();
  }
  delete me.statement;
  const rows = at.found.flatMap((key) => newest(store, me, key) ?? []);
  if (statement.does !== "insert") read(work, scanOf(work, statement, rows), "finds nothing");
  return statement.does === "select" ? rows : at.found.length;
}

/**
 * Returns whether a statement pauses between two rows. Statements that stop waiting at the same time run concurrently,
 * so they can lock their rows in turns, and deadlock.
 */
function isOvertaken({ store, connection, server }: Work, statement: Changing): boolean {
  // A paused statement counts as waiting for its next row, which this one never does.
  if (statement.does === "select" && statement.lock === "for update skip locked") return false;
  const canResume = (other: string) =>
    other !== connection && store.open[other]?.statement !== undefined && blockerOf(store, other, server) === undefined;
  return Object.keys(store.open).some(canResume) && server.choose(["goes on", "pauses"]) === "pauses";
}

type Step = boolean | typeof later;

function step(work: Work, at: Progress, key: Key, statement: Changing): Step {
  if (at.indexed === undefined && statement.does !== "insert") {
    const isLocked = lock(work, key, statement);
    if (isLocked !== true || statement.does === "select") return isLocked;
    const row = newest(work.store, work.me, key) as Row;
    write(work, key, statement.does === "update" ? changed(row, statement) : null);
    check(work);
    if (statement.does === "delete") return true;
    at.indexed = 1;
  }
  if (statement.does === "insert" && statement.onConflict) return insertNew(work, at, key, statement.row);
  return index(work, at, key, statement);
}

/** Locks a row and returns whether it matches the condition. */
function lock(work: Work, key: Key, statement: Scan): Step {
  const { store, connection, me, server } = work;
  if (fits(me.old[key]?.row, statement.where) && !isLastOwn(work, key, statement))
    throw new Failure("serialization failure");
  if (statement.does === "select" && statement.lock === "for update skip locked") {
    if (blockerOf(store, connection, server) !== undefined) return false;
  } else if (isBlocked(work)) return later;
  const row = newest(store, me, key);
  // The row stays locked even if a concurrent update means that it no longer matches.
  if (row && !(key in me.writes)) include(me.locks, key);
  return fits(row, statement.where);
}

/** Inserts a row unless it conflicts with a unique index. */
function insertNew(work: Work, at: Progress, key: Key, row: Row): Step {
  const { store, connection, me, server } = work;
  const { length } = server.unique?.[tableOf(key)] ?? [];
  const entries: string[] = [];
  at.row = row;
  for (at.indexed = 0; at.indexed <= length; at.indexed++) {
    if (isBlocked(work)) return later;
    const { entry, isTaken, rival } = lookUp(store, connection, server);
    // Skipping the insert would reveal a row that is not in the snapshot.
    if (rival && keyOf(tableOf(key), rival) in me.old) throw new Failure("serialization failure");
    if (isTaken) {
      delete at.indexed;
      return false;
    }
    if (entry !== undefined) entries.push(entry);
  }
  for (const entry of entries) include(me.entries, entry);
  write(work, key, row);
  check(work);
  return true;
}

/** Returns whether a scan hits its limit on the transaction's own row, before the deleted row with the same key. */
function isLastOwn({ me, server }: Work, key: Key, statement: Scan): boolean {
  const isLast = statement.does === "select" && Number(me.statement?.found.length) + 1 === statement.limit;
  return isLast && fits(me.writes[key], statement.where) && server.choose([false, true]);
}

/** Adds a row to each unique index in turn. Other transactions can already see it in the earlier indexes. */
function index(work: Work, at: Progress, key: Key, statement: Changing): Step {
  const { store, connection, me, server } = work;
  const { length } = server.unique?.[tableOf(key)] ?? [];
  for (; at.indexed !== undefined && at.indexed <= length; at.indexed++) {
    if (isBlocked(work)) return later;
    const { entry, isTaken } = lookUp(store, connection, server);
    if (entry !== undefined) include(me.entries, entry);
    if (at.indexed === 0 && statement.does === "insert") write(work, key, statement.row);
    if (!isTaken) continue;
    check(work, "in vain");
    throw new Failure("unique violation");
  }
  delete at.indexed;
  check(work);
  return true;
}

function isBlocked({ store, connection, server }: Work): boolean {
  if (blockerOf(store, connection, server) === undefined) return false;
  // In a deadlock, the transaction whose timeout expires first is aborted.
  if (isDeadlocked(store, connection, server) && server.choose(["waits", "fails"]) === "fails")
    throw new Failure("deadlock");
  return true;
}

function write({ me }: Work, key: Key, row: Row | null): void {
  me.writes[key] = row;
  me.locks = me.locks.filter((each) => each !== key);
}

function changed(row: Row, { set, add = {} }: Extract<Statement, { does: "update" }>): Row {
  const sum = (value: Value, more: number) => (value === null ? null : Number(value) + more);
  const sums = Object.entries(add).map(([column, more]) => [column, sum(row[column] ?? null, more)]);
  return { ...row, ...set, ...Object.fromEntries(sums) };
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
      // A row that was deleted and reinserted is not the same row that the statement found.
      else if (statement && statement.indexed !== 0 && (!row || me.entries.includes(key)))
        statement.rest = statement.rest.filter((each) => each !== key);
    }
    const table = tableOf(key);
    if (row) store.tables[table] = { ...store.tables[table], [row.id]: row };
    else if (before) delete store.tables[table]?.[before.id];
  }
  return end(store, connection);
}

function end(store: Store, connection: string): undefined {
  delete store.open[connection];
  forget(store);
}
