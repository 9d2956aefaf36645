/** The steps that all writing statements share: writing a row, and adding it to the unique indexes. */
import { Failure, later } from "../outcome.ts";
import { isBlocked, lookUp } from "./locks.ts";
import { include, type Key, type Row, tableOf } from "./rows.ts";
import { check, checkDuplicate } from "./serializable.ts";
import { indexesOf, type LockingScan, type Work } from "./state.ts";

/** Whether a statement has affected a row, or `later` if it has to wait. */
export type Step = boolean | typeof later;

export function write({ me }: Work, key: Key, row: Row | null): void {
  me.writes[key] = row;
  me.locks = me.locks.filter((each) => each !== key);
}

/** Adds a row to each unique index in turn. Other transactions can already see it in the earlier indexes. */
export function index(work: Work, at: LockingScan, key: Key, inserted?: Row): Step {
  const { store, connection, me, server } = work;
  const { length } = indexesOf(server, tableOf(key));
  for (; at.indexed !== undefined && at.indexed < length; at.indexed++) {
    if (isBlocked(work)) return later;
    const { entry, owner } = lookUp(store, connection, server);
    if (entry !== undefined) include(me.entries, entry);
    if (at.indexed === 0 && inserted) write(work, key, inserted);
    if (owner) throw duplicate(work, key, at.indexed);
  }
  delete at.indexed;
  check(work);
  return true;
}

/** Returns the failure for a written row that the index at `place` rejects, unless a serialization failure is first. */
export function duplicate(work: Work, key: Key, place: number): Failure {
  checkDuplicate(work, key, indexesOf(work.server, tableOf(key))[place] ?? []);
  return new Failure("unique violation");
}
