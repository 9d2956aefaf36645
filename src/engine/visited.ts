/**
 * The set of all states found, exact: every row is kept and compared in full, without fingerprints. The arena of rows
 * is at once the set's storage, the breadth-first queue (rows are in order of discovery) and, with one parent each, the
 * tree from which counterexamples are read. All memory is reserved at once and committed by the operating system as it
 * is touched, so the arena grows without being copied.
 */

import { type Arena, leaveArena, shared } from "./arena.ts";
import type { Successors } from "./batch.ts";
import { bitOf, type Layout, Translation } from "./layout.ts";
import { addressOf, RowIndex, TOGETHER } from "./row-index.ts";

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
  private readonly index: RowIndex;
  /**
   * The successors of the batch that are not known to be old, their hashes, and the slot at which the search for each
   * goes on.
   */
  private readonly pending = new Int32Array(TOGETHER);
  private readonly hashes = new Int32Array(TOGETHER);
  private readonly slots = new Int32Array(TOGETHER);
  /** The state whose successors were taken in last, and the size of the set before them. */
  private lastParent = NO_PARENT;
  private sizeBefore = 0;

  constructor(words: number, arena: Arena) {
    this.arena = arena;
    this.index = new RowIndex(words, arena);
  }

  /** 32-bit words a row. */
  private get words(): number {
    return this.index.words;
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
    const { size, words, isSoaring, index, productive } = this;
    return { size, slots: index.slots, words, isSoaring, productive };
  }

  /** Follows another set over the same arena, which goes on growing. */
  follow(size: number, slots: number): void {
    this.size = size;
    this.index.slots = slots;
  }

  /** Takes over from another set over the same arena, which is at rest. */
  resume({ size, slots, words, isSoaring, productive }: Extent): void {
    this.size = size;
    this.index.slots = slots;
    this.index.words = words;
    this.isSoaring = isSoaring;
    Object.assign(this.productive, productive);
  }

  /** Ends the use of the set: the next search with the same memory limit may have its arena. */
  leave(given: number): void {
    if (this.hasLeft || this.bytes > LITTLE) return;
    this.hasLeft = true;
    this.index.clear();
    leaveArena(this.arena, given);
  }

  /** Bytes in use, without those that are only reserved. */
  get bytes(): number {
    return this.size * (4 * this.words + 5) + 4 * this.index.slots;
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

  private makeRoomFor(more: number): void {
    const slots = this.slotsFor(this.size + more);
    if (slots > this.index.slots) this.index.enlarge(slots);
  }

  private slotsFor(size: number): number {
    let { slots } = this.index;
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

  /** Takes in successors in order. The first entries of `affected` are afterwards those of the new states. */
  take(batch: Successors): void {
    const before = this.size;
    this.makeRoomFor(batch.size);
    for (let from = 0; from < batch.size; from += TOGETHER)
      this.takeTogether(batch, from, Math.min(TOGETHER, batch.size - from), before);
  }

  /**
   * Works in passes, so that the cache misses of one pass overlap: hash all rows; read all slots; compare the rows they
   * point to; insert what is left.
   */
  private takeTogether(batch: Successors, from: number, count: number, before: number): void {
    const { index, hashes, pending, slots, words, productive } = this;
    for (let each = 0, base = from * words; each < count; each++, base += words) {
      hashes[each] = addressOf(batch.rows, base, words);
      pending[each] = from + each;
    }
    // Rows that the same parent has found in an earlier batch count as new to it.
    const left = index.dropKnown(this.sizeBefore, batch.rows, pending, hashes, slots, count);
    for (let next = 0; next < left; next++) {
      const each = pending[next]!;
      const parent = batch.parents[each]!;
      const via = batch.via[each]!;
      if (parent !== this.lastParent) {
        this.lastParent = parent;
        this.sizeBefore = this.size;
      }
      const { size } = this;
      const state = this.insert(batch.rows, each * words, hashes[next]!, slots[next]!, parent, via);
      if (state === size) batch.affected[size - before] = batch.affected[each]!;
      if (state >= this.sizeBefore && parent !== NO_PARENT) productive.note(parent, via);
    }
  }

  /** Adds a row unless an equal one came earlier in the batch. Returns the number of its state. */
  private insert(found: Int32Array, target: number, hash: number, from: number, parent: number, via: number): number {
    const { index, words, rows } = this;
    const slot = index.seek(found, target, hash, from);
    const known = index.at(slot);
    if (known >= 0) return known;
    const state = this.size++;
    const base = state * words;
    for (let word = 0; word < words; word++) rows[base + word] = found[target + word]!;
    this.parents[state] = parent;
    this.via[state] = via;
    index.put(slot, hash, state);
    return state;
  }

  /** The number of the state with this row, or -1. */
  find(found: Int32Array, target: number): number {
    const { index, words } = this;
    return index.at(index.seek(found, target, addressOf(found, target, words)));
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
    this.index.renew(this.size, to.words);
  }
}

/**
 * By state, the groups that led to new states when it was expanded. If a group led only to states found before, so does
 * the same group in a child of that state, provided that it commutes with the step to the child (sleep-sets.ts). Only
 * children need this, so two levels are kept: the one that is being expanded, and that of its parents.
 *
 * Groups are bits of a mask of 32; groups 32 apart share a bit, and count as productive if one of them is.
 */
interface Level {
  /** The number of its first state. */
  from: number;
  masks: Int32Array;
}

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
