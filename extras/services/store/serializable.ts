/**
 * Serializable snapshot isolation. Every anomaly involves a dangerous structure of three transactions: the pivot misses
 * the writes of a transaction that commits first, and a third transaction misses the pivot's writes. One of them must
 * be aborted.
 *
 * PostgreSQL may track reads per page instead of per row. We therefore distinguish certain conflicts (a read and a
 * write of the same row) from possible conflicts (a read and a write of the same table).
 */
import { Failure } from "../outcome.ts";
import { compare, fits, include, type Key, type Row, tableOf, termsOf } from "./rows.ts";
import {
  type Change,
  committed,
  type Past,
  type Read,
  type Sight,
  type Store,
  type Transaction,
  type Work,
} from "./state.ts";

interface Side extends Past {
  readonly name: string;
  /** The position in commit order. */
  readonly at: number;
  readonly rejected?: Rejected;
}

/** A row that a unique index has rejected, with the columns of that index. */
interface Rejected {
  readonly key: Key;
  readonly columns: readonly string[];
}

/** Records the reads of a statement. */
export function read(work: Work, what: Read, how?: "finds nothing"): void {
  const { reading } = work.me;
  if (!reading) return;
  include(reading.reads, what);
  check(work, how);
}

/** Checks a write that violates a unique index. PostgreSQL reports a serialization failure in preference. */
export function checkDuplicate(work: Work, key: Key, columns: readonly string[]): void {
  check(work, undefined, { key, columns });
}

/** If the transaction has just completed a dangerous structure, throws a Failure or dooms other transactions. */
export function check(work: Work, how?: "commits" | "finds nothing", rejected?: Rejected): void {
  const { store, connection, me, server } = work;
  if (!me.reading) return;
  // A doomed transaction fails as soon as it reads or writes a row.
  if (me.reading.isDoomed && (how !== "finds nothing" || server.choose([false, true])))
    throw new Failure("serialization failure");
  for (const sight of ["certain", "possible"] as const)
    for (const victim of victims(store, connection, sight, how === "commits", rejected)) {
      if (sight === "possible" && !server.choose([false, true])) continue;
      if (victim === connection) throw new Failure("serialization failure");
      const other = store.open[victim]?.reading;
      if (other) other.isDoomed = true;
    }
}

/** Returns the transactions to abort, current one first: the pivots, or their substitutes if they have committed. */
function victims(store: Store, name: string, sight: Sight, commits: boolean, rejected?: Rejected): string[] {
  const own = { ...(commits && { at: store.past.length }), ...(rejected && { rejected }) };
  const all = sides(store).map((side): Side => (side.name === name ? { ...side, ...own } : side));
  const found = new Set<string>();
  for (const pivot of all)
    for (const first of all) {
      if (!conflicts(store, first, pivot, sight)) continue;
      if (pivot.at < store.past.length) {
        if (first.name === name && !commits && (pivot.pivot === "certain" || pivot.pivot === sight)) found.add(name);
        continue;
      }
      const isOnlyReader = first.at <= store.past.length && Object.keys(first.wrote).length === 0;
      const isDangerous = all.some(
        (last) =>
          last.at <= store.past.length &&
          last.at <= first.at &&
          [first.name, pivot.name, last.name].includes(name) &&
          (!commits || last.name === name) &&
          !(isOnlyReader && last.at >= first.since) &&
          conflicts(store, pivot, last, sight),
      );
      if (isDangerous) found.add(pivot.name);
    }
  return [...found].sort((a, b) => Number(b === name) - Number(a === name) || (a < b ? -1 : 1));
}

/** Returns whether there is a read-write conflict, in which the reader missed a write to something it read. */
function conflicts({ past, open }: Store, reader: Side, writer: Side, sight: Sight): boolean {
  if (reader === writer || reader.name === writer.name || writer.at < reader.since) return false;
  const changes = Object.entries(writer.wrote) as [Key, Change][];
  if (sight === "possible") return changes.some(([key]) => reader.reads.some(({ table }) => table === tableOf(key)));
  // Only the first write after the version that was read counts. Later writes conflict with readers of later versions.
  const isFirst = (key: Key) =>
    writer.at >= past.length
      ? !reader.old.includes(key)
      : open[reader.name]?.old[key]?.by === "serializable" &&
        past.findIndex(({ wrote }, at) => at >= reader.since && key in wrote) === writer.at;
  return changes.some(([key, { before, after }]) => {
    const reads = reader.reads.filter(({ table }) => table === tableOf(key));
    if (key !== writer.rejected?.key)
      return isFirst(key) && reads.some((each) => hasRead(each, before) || hasRead(each, after));
    // A rejected row reaches no further index, so only a scan that needs no other index is certain to conflict.
    const { columns } = writer.rejected;
    return reads.some((each) => isInRange(each, after) && columnsOf(each).every((name) => columns.includes(name)));
  });
}

const hasRead = (scan: Read, row: Row | null): boolean =>
  row !== null && (isInRange(scan, row) || scan.end?.ids.includes(row.id) === true);

/** Returns whether a scan would have come across a row before it stopped. */
const isInRange = ({ where, orderBy, end }: Read, row: Row | null): boolean =>
  row !== null && fits(row, where) && (end === undefined || compare(row, end.last, orderBy) < 0);

/** Returns the columns by which a scan looks up its rows. */
const columnsOf = ({ where = {}, orderBy, end }: Read): string[] => [
  ...Object.keys(where),
  ...(orderBy || end ? termsOf(orderBy).map(({ column }) => column) : []),
];

function sides(store: Store): Side[] {
  const open = Object.entries(store.open).flatMap(([name, transaction]) =>
    transaction.reading?.isDoomed === false
      ? [{ ...sideOf(store, transaction), name, at: Number.POSITIVE_INFINITY }]
      : [],
  );
  return [...store.past.map((each, at) => ({ ...each, name: `past ${at}`, at })), ...open];
}

function sideOf(store: Store, { reading, writes, old, statement }: Transaction): Past {
  const { reads = [], since = 0 } = reading ?? {};
  const changes = (Object.keys(writes) as Key[]).map((key): [Key, Change] => [
    key,
    { before: committed(store, key), after: writes[key] ?? null },
  ]);
  // A blocked statement has already read part of its table.
  const part = (statement?.indexed === 0 ? [] : (statement?.rest ?? []))
    .slice(0, 1)
    .map((key): Read => ({ table: tableOf(key), where: { id: [] } }));
  return { reads: [...reads, ...part], since, wrote: Object.fromEntries(changes), old: Object.keys(old) as Key[] };
}

/** Retains a committing transaction, so that conflicts with concurrent transactions can still be detected. */
export function keep({ store, connection, me }: Work): void {
  if (!me.reading) return;
  const all = sides(store);
  const own = all.find(({ name }) => name === connection) as Side;
  const isPivot = (sight: Sight) =>
    all.some((last) => last.at < store.past.length && conflicts(store, own, last, sight));
  const pivot = (["certain", "possible"] as const).find(isPivot);
  const isOnlyReader = Object.keys(own.wrote).length === 0;
  store.past.push({ ...sideOf(store, me), ...(pivot && !isOnlyReader && { pivot }) });
}

/** Discards the transactions that committed before every open transaction started. */
export function forget({ open, past }: Store): void {
  const readings = Object.values(open).flatMap(({ reading }) => reading ?? []);
  const gone = Math.min(past.length, ...readings.map(({ since }) => since));
  past.splice(0, gone);
  for (const each of [...readings, ...past]) each.since = Math.max(0, each.since - gone);
}
