/**
 * Holds the optional operations that a prefix of a linearization can still use: those that have been invoked, have no
 * result and are not in the prefix. Such an operation never expires, so a long history has many. The pool is therefore
 * an immutable list that prefixes share, with one entry for each kind of operation and the latest invocation first.
 *
 * Operations are identified by their index in invocation order. Those of one kind are used in that order.
 */

export interface PoolEntry {
  /** The next operation of this kind to be used. */
  readonly first: number;
  /** The latest operation of this kind that has been invoked. */
  readonly last: number;
  readonly rest: OptionalPool;
}

export type OptionalPool = PoolEntry | undefined;

export class OptionalPools {
  /** The number of entries that have been copied or compared so far. */
  work = 0;
  private readonly previousOfKind = new Map<number, number>();
  private readonly nextOfKind = new Map<number, number>();

  /** `kinds` has the kind of each optional operation, and undefined for the others. */
  constructor(kinds: readonly (string | undefined)[]) {
    const latest = new Map<string, number>();
    for (const [at, kind] of kinds.entries()) {
      if (kind === undefined) continue;
      const previous = latest.get(kind);
      latest.set(kind, at);
      if (previous === undefined) continue;
      this.previousOfKind.set(at, previous);
      this.nextOfKind.set(previous, at);
    }
  }

  /** Returns a pool with an operation that has just been invoked. */
  add(pool: OptionalPool, at: number): OptionalPool {
    const previous = this.previousOfKind.get(at);
    const entry = previous === undefined ? undefined : this.skipTo(pool, previous);
    if (entry === undefined || entry.last !== previous) return { first: at, last: at, rest: pool };
    return { first: entry.first, last: at, rest: this.replace(pool, entry, entry.rest) };
  }

  /** Returns a pool without the first operation of one of its entries. */
  take(pool: OptionalPool, entry: PoolEntry): OptionalPool {
    if (entry.first === entry.last) return this.replace(pool, entry, entry.rest);
    return this.replace(pool, entry, { ...entry, first: this.nextOfKind.get(entry.first) as number });
  }

  /** Returns whether a pool has every operation of another. The same operations must have been added to both. */
  includes(pool: OptionalPool, other: OptionalPool): boolean {
    let entry = pool;
    for (let wanted = other; wanted !== undefined && wanted !== entry; wanted = wanted.rest) {
      entry = this.skipTo(entry, wanted.last);
      if (entry?.last !== wanted.last || entry.first > wanted.first) return false;
      if (entry === wanted) break;
      entry = entry.rest;
    }
    return true;
  }

  /** Returns the part of a pool that begins with the entry whose latest operation is `last`, or with an older one. */
  private skipTo(pool: OptionalPool, last: number): OptionalPool {
    let entry = pool;
    for (this.work++; entry !== undefined && entry.last > last; this.work++) entry = entry.rest;
    return entry;
  }

  /** Copies the entries before `entry`, and continues with `rest`. */
  private replace(pool: OptionalPool, entry: PoolEntry, rest: OptionalPool): OptionalPool {
    const newer: PoolEntry[] = [];
    for (let each = pool as PoolEntry; each !== entry; each = each.rest as PoolEntry) newer.push(each);
    this.work += newer.length;
    return newer.reduceRight((older: OptionalPool, { first, last }) => ({ first, last, rest: older }), rest);
  }
}
