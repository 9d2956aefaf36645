/**
 * An index of rows by hash: an open-addressing table of row numbers. The bits of an entry that a row number does not
 * need hold a tag, more bits of the row's hash, so most different rows are distinguished without reading them. A search
 * begins at the first slot of a bucket, which is a cache line, and goes on in the next bucket if that one is full. The
 * lowest bits of a tag are those that distinguish buckets in a larger table, so the table grows in one pass that moves
 * entries and reads hardly any row.
 */
import type { Arena } from "./arena.ts";

/** Slots in a bucket. */
const BUCKET_BITS = 4;
const BUCKET = 1 << BUCKET_BITS;
const FIRST_SLOTS = 1 << 12;

/** Rows that are looked up or entered together. */
export const TOGETHER = 512;

export class RowIndex {
  /** A power of two. */
  slots = FIRST_SLOTS;
  words: number;
  private readonly arena: Arena;
  private readonly hashes = new Int32Array(TOGETHER);
  private readonly entries = new Int32Array(TOGETHER);

  constructor(words: number, arena: Arena) {
    this.words = words;
    this.arena = arena;
  }

  /** The slot of an equal row, or the free one for it. `from` continues an earlier search. */
  seek(found: Int32Array, target: number, hash: number, from = hash & (this.slots - 1)): number {
    const { table, rows } = this.arena;
    return seek(table, this.slots - 1, rows, this.words, found, target, hash, from);
  }

  /**
   * Removes from a list the rows that equal one of the first `old` rows of the arena, and their hashes. Returns the
   * number of rows left; `slots` receives the slot at which the search for each continues. A first pass only reads the
   * first slot of every search, so that the processor overlaps these reads.
   */
  dropKnown(
    old: number,
    found: Int32Array,
    list: Int32Array,
    hashes: Int32Array,
    slots: Int32Array,
    count: number,
  ): number {
    const { words } = this;
    const { table, rows } = this.arena;
    const mask = this.slots - 1;
    visit(table, mask, hashes, slots, count);
    let left = 0;
    for (let next = 0; next < count; next++) {
      const each = list[next]!;
      const hash = hashes[next]!;
      const slot = seek(table, mask, rows, words, found, each * words, hash, hash & mask);
      const entry = table[slot]!;
      if (entry !== 0 && (entry & mask) <= old) continue;
      list[left] = each;
      slots[left] = slot;
      hashes[left++] = hash;
    }
    return left;
  }

  /** The number of the row that a slot has, or -1. */
  at(slot: number): number {
    return (this.arena.table[slot]! & (this.slots - 1)) - 1;
  }

  put(slot: number, hash: number, row: number): void {
    this.arena.table[slot] = (hash & ~(this.slots - 1)) | (row + 1);
  }

  /**
   * Grows the table to `slots` slots and moves every entry to its bucket. Only after a full bucket can there be entries
   * that belong to an earlier one.
   */
  enlarge(slots: number): void {
    const { words, slots: before } = this;
    const { table, rows } = this.arena;
    const more = slots - before;
    const strays: number[] = [];
    let isBehindFull = table[before - 1] !== 0;
    table.fill(0, before, slots);
    for (let bucket = 0; bucket < before; bucket += BUCKET) {
      const isFull = table[bucket + BUCKET - 1] !== 0;
      for (let at = bucket; at < bucket + BUCKET && table[at] !== 0; at++) {
        const entry = table[at]!;
        const row = (entry & (before - 1)) - 1;
        table[at] = 0;
        if (isBehindFull && (addressOf(rows, row * words, words) & (before - 1)) !== bucket) strays.push(row);
        else {
          let slot = bucket + (entry & more);
          while (table[slot] !== 0) slot++;
          table[slot] = entry & ~more;
        }
      }
      isBehindFull = isFull;
    }
    this.slots = slots;
    for (const row of strays) this.enter(row, row + 1);
  }

  /** Forgets all rows. */
  clear(): void {
    this.arena.table.fill(0, 0, this.slots);
  }

  /** Builds the index again, for the first `size` rows of the arena. */
  renew(size: number, words: number): void {
    this.words = words;
    this.clear();
    for (let row = 0; row < size; row += TOGETHER) this.enter(row, Math.min(row + TOGETHER, size));
  }

  /** Enters a range of rows, which must all be different. */
  private enter(from: number, to: number): void {
    const { words, hashes, slots } = this;
    const { table, rows } = this.arena;
    for (let row = from; row < to; row++) hashes[row - from] = addressOf(rows, row * words, words);
    visit(table, slots - 1, hashes, this.entries, to - from);
    for (let row = from; row < to; row++) {
      const hash = hashes[row - from]!;
      let slot = hash & (slots - 1);
      while (table[slot] !== 0) slot = (slot + 1) & (slots - 1);
      this.put(slot, hash, row);
    }
  }
}

function visit(table: Int32Array, mask: number, hashes: Int32Array, entries: Int32Array, count: number): void {
  for (let each = 0; each < count; each++) entries[each] = table[hashes[each]! & mask]!;
}

function seek(
  table: Int32Array,
  mask: number,
  rows: Int32Array,
  words: number,
  found: Int32Array,
  target: number,
  hash: number,
  from: number,
): number {
  for (let slot = from; ; slot = (slot + 1) & mask) {
    const entry = table[slot]!;
    if (entry === 0) return slot;
    if (((entry ^ hash) & ~mask) !== 0) continue;
    const base = ((entry & mask) - 1) * words;
    let word = 0;
    while (word < words && rows[base + word] === found[target + word]) word++;
    if (word === words) return slot;
  }
}

/** The hash of a row, shifted so that its lowest bits are the first slot of a bucket. */
export function addressOf(rows: Int32Array, base: number, words: number): number {
  return hashRow(rows, base, words) << BUCKET_BITS;
}

/**
 * A hash of packed rows: multiply and fold a word at a time, then mix. It only spreads rows over the table; equality is
 * decided by the rows.
 */
export function hashRow(rows: Int32Array, base: number, words: number): number {
  let hash = 0;
  for (let word = 0; word < words; word++) {
    hash = Math.imul(hash ^ rows[base + word]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x85ebca6b);
  return hash ^ (hash >>> 13);
}
