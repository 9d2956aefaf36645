/**
 * The set of all states found, exact: every row is kept and compared in full, without fingerprints. The arena of rows
 * is at once the set's storage, the breadth-first queue (rows are in order of discovery) and, with one parent each, the
 * tree from which counterexamples are read. All memory is reserved at once and committed by the operating system as it
 * is touched, so the arena grows without being copied.
 *
 * Rows are found by an open-addressing table of their numbers. The bits of an entry that a number does not need hold a
 * tag, more bits of the row's hash, so most different rows are distinguished without reading them. A search begins at
 * the first slot of a bucket, which is a cache line, and goes on in the next bucket if that one is full. The lowest
 * bits of a tag are those that distinguish buckets in a larger table, so the table grows in one pass that moves entries
 * and reads hardly any row.
 */

import { type Arena, leaveArena, shared } from "./arena.ts";
import { bitOf, type Layout, Translation } from "./layout.ts";

/** Slots in a bucket. */
const BUCKET_BITS = 4;
const BUCKET = 1 << BUCKET_BITS;
const FIRST_SLOTS = 1 << 12;

/** Rows that are looked up or entered together. */
const TOGETHER = 512;

/** The table grows when more than this share of its slots is taken. */
const MAX_LOAD = 0.7;
/**
 * If more than this share of all states is on the next level, their number more than doubles, in every space that was
 * measured.
 */
const SOARING = 0.3;

/**
 * An arena with more bytes in use is not left to the next search: memory that has been touched stays committed until
 * the arena is released.
 */
const LITTLE = 1 << 26;

/** The parent of an initial state. */
export const NO_PARENT = -1;

/** The parts of a batch that the visited set reads. */
export type Successors = Pick<Batch, "rows" | "parents" | "via" | "affected" | "size">;

/**
 * Successors of a run of states on their way to the visited set, packed. They are collected by the hundred, because the
 * set looks them up together: dependent cache misses take ten times as long as independent ones. Their memory is
 * shared, so that a second thread can do that.
 */
export class Batch {
  /**
   * The number of successors at which the batch should be taken in; a state is expanded whole, so there may be more.
   */
  readonly target: number;
  rows: Int32Array;
  parents: Int32Array;
  /** The group of the step that leads to each, plus 1; 0 if it is not kept. */
  via: Uint8Array;
  /** The set of property parts that the step to each affects (judge/read-sets.ts). */
  affected: Int32Array;
  size = 0;
  words: number;
  /** The states that were expanded, all their successors, built or not, and the states without any. */
  expanded = 0;
  generated = 0;
  terminal = 0;

  constructor(target: number, words: number) {
    this.target = target;
    this.words = words;
    this.parents = shared(2 * target);
    this.via = new Uint8Array(new SharedArrayBuffer(2 * target));
    this.affected = shared(2 * target);
    this.rows = shared(2 * target * words);
  }

  get isFull(): boolean {
    return this.size >= this.target;
  }

  /** Empties the batch for the successors of other states. */
  clear(): void {
    this.size = this.expanded = this.generated = this.terminal = 0;
  }

  /** Counts the successors of the next state; those that had to be built are in the batch. */
  count(successors: number): void {
    this.expanded++;
    this.generated += successors;
    if (successors === 0) this.terminal++;
  }

  /** Makes room for `count` more. */
  reserve(count: number): void {
    if (this.size + count <= this.parents.length) return;
    const { rows, parents, via, affected } = new Batch(this.size + count, this.words);
    rows.set(this.rows);
    parents.set(this.parents);
    via.set(this.via);
    affected.set(this.affected);
    Object.assign(this, { rows, parents, via, affected });
  }
}

/** The part of a set's state that is outside its arena. */
export interface Extent {
  readonly size: number;
  readonly slots: number;
  readonly words: number;
  readonly isSoaring: boolean;
  readonly productive: ProductiveGroups;
}

export class Visited {
  readonly arena: Arena;
  /** The groups of steps that led to new states. */
  readonly productive = new ProductiveGroups();
  size = 0;
  /** Whether the arena was left to the next search. */
  private hasLeft = false;
  /** Whether the number of states is expected to grow many times. */
  private isSoaring = false;
  /** 32-bit words a row, and the slots of the table, a power of two. */
  private words: number;
  slots = FIRST_SLOTS;
  /** The hashes of the rows that are looked up together, and the entries in their first slots. */
  private readonly hashes = new Int32Array(TOGETHER);
  private readonly entries = new Int32Array(TOGETHER);
  /** The state whose successors were taken in last, and the size of the set before them. */
  private lastParent = NO_PARENT;
  private sizeBefore = 0;

  constructor(words: number, arena: Arena) {
    this.arena = arena;
    this.words = words;
  }

  get rows(): Int32Array {
    return this.arena.rows;
  }

  get parents(): Int32Array {
    return this.arena.parents;
  }

  get via(): Uint8Array {
    return this.arena.via;
  }

  get extent(): Extent {
    const { size, words, slots, isSoaring, productive } = this;
    return { size, slots, words, isSoaring, productive };
  }

  /** Takes over from another set over the same arena, which is at rest. */
  resume({ size, slots, words, isSoaring, productive }: Extent): void {
    this.size = size;
    this.slots = slots;
    this.words = words;
    this.isSoaring = isSoaring;
    Object.assign(this.productive, productive);
  }

  /** Ends the use of the set: the next search with the same memory limit may have its arena. */
  leave(given: number): void {
    if (this.hasLeft || this.bytes > LITTLE) return;
    this.hasLeft = true;
    this.arena.table.fill(0, 0, this.slots);
    leaveArena(this.arena, given);
  }

  /** Bytes in use, without those that are only reserved. */
  get bytes(): number {
    return this.size * (4 * this.words + 5) + 4 * this.slots;
  }

  /** Bytes that would be in use after taking in `more` states. */
  bytesAfter(more: number): number {
    const size = this.size + more;
    return size * (4 * this.words + 5) + 4 * this.slotsFor(size);
  }

  /**
   * Begins a level, given its first state. If the level is large, the table later grows by a factor of 4 instead of 2.
   */
  nextLevel(from: number): void {
    this.isSoaring = this.size - from > SOARING * this.size;
    this.productive.nextLevel(from, this.size);
  }

  private slotsFor(size: number): number {
    let { slots } = this;
    while (size > slots * MAX_LOAD) slots *= this.isSoaring ? 4 : 2;
    return Math.min(slots, this.arena.table.length);
  }

  /** Whether `more` states fit, in rows of `words` words. */
  hasRoomFor(more: number, words = this.words): boolean {
    const size = this.size + more;
    return (
      size < this.parents.length && (size + 1) * words < this.rows.length && size <= this.arena.table.length * MAX_LOAD
    );
  }

  /** Adds the new successors of a batch, in order. Moves their entries in `batch.affected` to its front. */
  take(batch: Successors): void {
    const before = this.size;
    const slots = this.slotsFor(before + batch.size);
    if (slots > this.slots) this.enlarge(slots);
    for (let from = 0; from < batch.size; from += TOGETHER)
      this.takeTogether(batch, from, Math.min(from + TOGETHER, batch.size), before);
  }

  private takeTogether({ rows: found, parents, via, affected }: Successors, from: number, to: number, before: number) {
    const { hashes, words, productive, arena } = this;
    const { table, rows } = arena;
    const mask = this.slots - 1;
    this.prefetch(found, from, to);
    for (let each = from; each < to; each++) {
      const hash = hashes[each - from]!;
      const parent = parents[each]!;
      if (parent !== this.lastParent) {
        this.lastParent = parent;
        this.sizeBefore = this.size;
      }
      const slot = seek(table, mask, rows, words, found, each * words, hash);
      const entry = table[slot]!;
      if (entry === 0) {
        const state = this.size++;
        for (let word = 0; word < words; word++) rows[state * words + word] = found[each * words + word]!;
        arena.parents[state] = parent;
        arena.via[state] = via[each]!;
        table[slot] = (hash & ~mask) | (state + 1);
        affected[state - before] = affected[each]!;
      } else if ((entry & mask) <= this.sizeBefore) continue;
      // A row that the same parent has found before counts as new to it.
      if (parent !== NO_PARENT) productive.note(parent, via[each]!);
    }
  }

  /** Hashes a run of rows, and reads their buckets in a loop of its own, so that these cache misses overlap. */
  private prefetch(rows: Int32Array, from: number, to: number): void {
    const { hashes, entries, words } = this;
    const { table } = this.arena;
    const mask = this.slots - 1;
    for (let row = from; row < to; row++) hashes[row - from] = addressOf(rows, row * words, words);
    for (let nth = 0; nth < to - from; nth++) entries[nth] = table[hashes[nth]! & mask]!;
  }

  /** Returns the number of the state with this row, or -1. */
  find(found: Int32Array, target: number): number {
    const { words } = this;
    const { table, rows } = this.arena;
    const mask = this.slots - 1;
    return (table[seek(table, mask, rows, words, found, target, addressOf(found, target, words))]! & mask) - 1;
  }

  /**
   * Grows the table to `slots` slots and moves every entry to its bucket. Only after a full bucket can there be entries
   * that belong to an earlier one.
   */
  private enlarge(slots: number): void {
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

  /** Enters a run of rows into the table, which must all be different. */
  private enter(from: number, to: number): void {
    const { table, rows } = this.arena;
    const mask = this.slots - 1;
    this.prefetch(rows, from, to);
    for (let row = from; row < to; row++) {
      const hash = this.hashes[row - from]!;
      let slot = hash & mask;
      while (table[slot] !== 0) slot = (slot + 1) & mask;
      table[slot] = (hash & ~mask) | (row + 1);
    }
  }

  /**
   * Moves every row to another layout, in place: from the last row on when rows get longer, so that none is overwritten
   * before it is read.
   */
  repack(from: Layout, to: Layout): void {
    const translation = new Translation(from, to);
    const last = this.size - 1;
    const isLonger = to.words > from.words;
    for (let count = 0; count <= last; count++) {
      const state = isLonger ? last - count : count;
      translation.apply(this.rows, state * from.words, state * to.words);
    }
    this.words = to.words;
    this.arena.table.fill(0, 0, this.slots);
    for (let row = 0; row < this.size; row += TOGETHER) this.enter(row, Math.min(row + TOGETHER, this.size));
  }
}

/** Returns the slot of an equal row, or the free one for it. */
function seek(
  table: Int32Array,
  mask: number,
  rows: Int32Array,
  words: number,
  found: Int32Array,
  target: number,
  hash: number,
): number {
  for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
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
function addressOf(rows: Int32Array, base: number, words: number): number {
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

interface Level {
  /** The number of its first state. */
  from: number;
  masks: Int32Array;
}

/**
 * By state, the groups that led to new states when it was expanded. If a group led only to states found before, so does
 * the same group in a child of that state, provided that it commutes with the step to the child (sleep-sets.ts). Only
 * children need this, so two levels are kept: the one that is being expanded, and that of its parents.
 *
 * Groups are bits of a mask of 32; groups 32 apart share a bit, and count as productive if one of them is.
 */
export class ProductiveGroups {
  private parents: Level = { from: 0, masks: new Int32Array(0) };
  private present: Level = { from: 0, masks: new Int32Array(0) };

  /** Begins a level, given its first state and the first of the next. */
  nextLevel(from: number, to: number): void {
    const { masks } = this.parents;
    this.parents = this.present;
    this.present = { from, masks: to - from > masks.length ? shared(2 * (to - from)) : masks };
    this.present.masks.fill(0, 0, to - from);
  }

  /**
   * Records that a group of a state being expanded led to a new state. `via` is one more than the group's number, or 0
   * if it is not known.
   */
  note(state: number, via: number): void {
    const { from, masks } = this.present;
    masks[state - from] = masks[state - from]! | (via === 0 ? -1 : bitOf(via - 1));
  }

  /** The groups of a parent that led to new states, as a mask. */
  of(parent: number): number {
    return this.parents.masks[parent - this.parents.from]!;
  }
}
