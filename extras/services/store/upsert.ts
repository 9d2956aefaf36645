/**
 * `INSERT … ON CONFLICT`, in PostgreSQL's stages. The statement probes the arbiter indexes for a conflicting row. If it
 * finds one, it locks and updates that row, or does nothing. Otherwise it inserts its row speculatively. It starts over
 * whenever another transaction has invalidated the probe.
 */
import { Failure, later } from "../outcome.ts";
import { isBlocked, lookUp } from "./locks.ts";
import { changed, fits, type Insert, include, type Key, keyOf, type OnConflict, type Row } from "./rows.ts";
import { check, read } from "./serializable.ts";
import { indexesOf, type LockingScan, placeOfIndex, type Work } from "./state.ts";
import { duplicate, index, type Step, write } from "./writes.ts";

/** Runs the statement until it blocks or completes. The row that it has written is then the first of `at.rest`. */
export function upsert(work: Work, at: LockingScan, statement: Insert): Step {
  switch (at.stage) {
    case "inserts":
    case "withdraws":
      return insert(work, at, statement);
    case "locks":
      if (isBlocked(work)) return later;
      // A commit that changes the row removes it from `rest`.
      if (at.rest.length === 0 && work.me.level !== "read committed") throw new Failure("serialization failure");
      return probe(work, at, statement);
    case "updates":
      return index(work, at, at.rest[0] as Key);
    default:
      return probe(work, at, statement);
  }
}

/** Returns the places of the indexes whose conflicts the statement handles. Any other conflict is a failure. */
function arbitersOf({ server }: Work, { table, onConflict }: Insert): number[] {
  if (typeof onConflict === "object") return [placeOfIndex(server, table, onConflict.target)];
  return [...indexesOf(server, table).keys()];
}

function probe(work: Work, at: LockingScan, statement: Insert): Step {
  const { store, connection, server } = work;
  const { table, row } = statement;
  const arbiters = arbitersOf(work, statement);
  const hasTriedToLock = at.stage === "locks";
  Object.assign(at, { stage: "probes", rest: [keyOf(table, row)], row });
  for (const place of arbiters) {
    at.indexed = place;
    if (isBlocked(work)) return later;
    const { owner } = lookUp(store, connection, server);
    if (!owner) continue;
    Object.assign(at, { stage: "locks", rest: [keyOf(table, owner)] });
    delete at.indexed;
    delete at.row;
    if (!hasTriedToLock && pausesBeforeLocking(work, statement, keyOf(table, owner))) return later;
    return resolve(work, at, statement, owner);
  }
  Object.assign(at, { stage: "inserts", indexed: 0 });
  // If two statements insert the same row after both have probed, one of them can violate an index that is no arbiter.
  const canRace = arbiters.length < indexesOf(server, table).length;
  if (canRace && server.choose(["goes on", "pauses"]) === "pauses") return later;
  return insert(work, at, statement);
}

/** Adds the row to each unique index. A conflict in an arbiter is only noted, and withdraws the row at the end. */
function insert(work: Work, at: LockingScan, statement: Insert): Step {
  const { store, connection, me, server } = work;
  const { table, row } = statement;
  const key = keyOf(table, row);
  const arbiters = arbitersOf(work, statement);
  for (; at.indexed !== undefined && at.indexed < indexesOf(server, table).length; at.indexed++) {
    const isArbiter = arbiters.includes(at.indexed);
    if (!isArbiter && isBlocked(work)) return later;
    const { entry, holder, owner } = lookUp(store, connection, server);
    if (isArbiter && (owner || holder !== undefined)) at.stage = "withdraws";
    else if (owner) {
      write(work, key, row);
      throw duplicate(work, key, at.indexed);
    } else if (entry !== undefined) at.entries = [...(at.entries ?? []), entry];
  }
  const { entries = [] } = at;
  delete at.entries;
  if (at.stage === "withdraws") return probe(work, at, statement);
  for (const entry of entries) include(me.entries, entry);
  write(work, key, row);
  check(work);
  return true;
}

const actionOf = ({ onConflict }: Insert): OnConflict => (typeof onConflict === "object" ? onConflict : {});

const isUpdate = ({ set, add }: OnConflict): boolean => set !== undefined || add !== undefined;

/**
 * Another transaction can delete the conflicting row after the probe has found it and before it is locked. With a
 * snapshot, the statement then fails. Without one, it starts over as if it had come later.
 */
function pausesBeforeLocking({ me, server }: Work, statement: Insert, key: Key): boolean {
  if (me.level === "read committed" || !isUpdate(actionOf(statement))) return false;
  // Nobody else can delete a row that this transaction holds.
  if (key in me.writes || me.locks.includes(key)) return false;
  return server.choose(["goes on", "pauses"]) === "pauses";
}

/** Handles a conflict with an existing row. */
function resolve(work: Work, at: LockingScan, statement: Insert, existing: Row): Step {
  const { me } = work;
  const { table } = statement;
  const key = keyOf(table, existing);
  const action = actionOf(statement);
  const updates = isUpdate(action);
  if (updates && isBlocked(work)) return later;
  // Going on would reveal a row that is not in the snapshot.
  if (key in me.old && !(key in me.writes)) throw new Failure("serialization failure");
  // Only newer servers track the row as read, so it causes no certain conflict.
  read(work, { table, where: { id: [] } }, "finds nothing");
  if (!updates) return false;
  if (!fits(existing, action.where)) {
    if (!(key in me.writes)) include(me.locks, key);
    return false;
  }
  write(work, key, changed(existing, action));
  check(work);
  Object.assign(at, { stage: "updates", indexed: 1 });
  return index(work, at, key);
}
