/**
 * Zone subsumption for the explicit search of a timed system. A state consists of a zone (zones.ts) and the rest, its
 * *untimed state*. One state *covers* another if they have the same untimed state and its zone includes the other's.
 *
 * This file keeps a list of the visited states for each untimed state. That gives the number of untimed states, which
 * does not depend on the engine, and it finds the successors that a visited state covers.
 *
 * The covering state can take every step of the covered one, and is no deeper. Leaving the covered one out therefore
 * preserves invariants, step properties, witnesses and shortest runs, but not cycles.
 */

import { TupleTable } from "./interner.ts";
import type { RowLayout } from "./layout.ts";
import { growArray } from "./memory.ts";
import type { SuccessorBatch, VisitedSet } from "./visited.ts";
import { ZoneIndex } from "./zone-index.ts";
import type { ZoneDomain } from "./zones.ts";

/** Ends a list of states. */
const END = -1;
/** Marks a state that a later one of the same depth covers. */
const SUPERSEDED = -2;
/** Stands for the head of a list that an index has replaced. */
const INDEXED = -3;
/** A longer list is replaced by an index. Nearly all lists are short, and take far less memory than an index would. */
const MAX_LIST_LENGTH = 128;

export class UntimedStates {
  /** The component of the state that holds the zone. */
  private readonly component: number;
  private readonly zones: ZoneDomain;
  /** Whether a larger zone covers a smaller one. If not, only equal zones count, and no distinct state is left out. */
  private readonly mayCover: boolean;
  /** The untimed states, numbered in the order of discovery. Each is a row with its zone zeroed. */
  private rows = new TupleTable();
  private readonly row: number[] = [];
  /** The number of the untimed state of each successor in the current batch. */
  private readonly numbers: number[] = [];
  /** For each untimed state, its first visited state, and the head of a list of those that nothing covers. */
  private firstStates = new Int32Array(0);
  private heads = new Int32Array(0);
  /** For each visited state, its zone and the next state in its list. */
  private stateZones = new Int32Array(0);
  private next = new Int32Array(0);
  /** The index of each untimed state whose head is INDEXED. */
  private readonly indexes = new Map<number, ZoneIndex>();

  constructor(component: number, zones: ZoneDomain, mayCover: boolean) {
    this.component = component;
    this.zones = zones;
    this.mayCover = mayCover;
  }

  /** Returns the number of distinct untimed states among the first `visited` states. */
  countAmong(visited: number): number {
    let { count } = this.rows;
    while (count > 0 && this.firstStates[count - 1]! >= visited) count--;
    return count;
  }

  /**
   * Removes from a batch the successors that a visited state covers. A successor that an earlier one in the batch
   * covers gets that one's zone, so that the visited set treats it as any other duplicate.
   *
   * The remaining successors are recorded under the numbers that they are about to get, so the batch must be inserted
   * next, into a visited set of `visitedCount` states. The states from `levelStart` on have the same depth as the
   * batch.
   */
  dropCovered(batch: SuccessorBatch, layout: RowLayout, levelStart: number, visitedCount: number): void {
    const { rows, words, size: count } = batch;
    const word = layout.word[this.component]!;
    const shift = layout.shift[this.component]!;
    const mask = layout.mask[this.component]!;
    this.reserve(visitedCount + count);
    let untimedCount = this.rows.count;
    // A loop of its own lets the cache misses of these lookups overlap.
    for (let each = 0; each < count; each++) this.numbers[each] = this.internRow(rows, each * words, layout);
    let nextState = visitedCount;
    // `batch.keep` puts back the successors that remain.
    batch.size = 0;
    for (let each = 0; each < count; each++) {
      const at = each * words + word;
      const zone = (rows[at]! >> shift) & mask;
      const untimed = this.numbers[each]!;
      const isNewUntimed = untimed === untimedCount;
      if (isNewUntimed) {
        this.firstStates[untimedCount] = nextState;
        this.heads[untimedCount++] = END;
      }
      const cover = this.findCover(untimed, zone);
      if (cover === END) {
        this.add(untimed, nextState++, zone, levelStart);
      } else if (cover >= visitedCount) {
        // The cover is in this batch. Give the successor its zone.
        rows[at] = rows[at]! + ((this.stateZones[cover]! - zone) << shift);
      } else continue;
      batch.keep(each);
    }
  }

  /** Returns whether a state need not be expanded, because one of the same depth covers it. */
  isSuperseded(state: number): boolean {
    return this.next[state] === SUPERSEDED;
  }

  /** Interns the untimed states again. Call this after the visited set has been repacked. */
  relayout({ rows }: VisitedSet, layout: RowLayout): void {
    const { count } = this.rows;
    this.rows = new TupleTable();
    for (let untimed = 0; untimed < count; untimed++)
      this.internRow(rows, this.firstStates[untimed]! * layout.words, layout);
  }

  /** Returns the latest state whose zone covers the given one, or END. */
  private findCover(untimed: number, zone: number): number {
    const { stateZones, next, zones, mayCover } = this;
    if (this.heads[untimed] === INDEXED) {
      const index = this.indexes.get(untimed)!;
      const covers = mayCover ? index.findCovering(zone) : index.findEqual(zone);
      return covers.reduce((latest, { state }) => Math.max(latest, state), END);
    }
    let length = 0;
    for (let state = this.heads[untimed]!; state !== END; state = next[state]!, length++) {
      const other = stateZones[state]!;
      if (other === zone || (mayCover && zones.includes(other, zone))) return state;
    }
    if (length > MAX_LIST_LENGTH) this.replaceByIndex(untimed);
    return END;
  }

  private replaceByIndex(untimed: number): void {
    const index = new ZoneIndex(this.zones);
    for (let state = this.heads[untimed]!; state !== END; state = this.next[state]!)
      index.add({ state, zone: this.stateZones[state]! });
    this.indexes.set(untimed, index);
    this.heads[untimed] = INDEXED;
  }

  /** Puts a state at the head of its list, and removes the states that it covers. */
  private add(untimed: number, state: number, zone: number, levelStart: number): void {
    const { stateZones, next, zones } = this;
    stateZones[state] = zone;
    if (this.heads[untimed] === INDEXED) {
      this.addToIndex(this.indexes.get(untimed)!, state, zone, levelStart);
      return;
    }
    next[state] = this.heads[untimed]!;
    this.heads[untimed] = state;
    if (!this.mayCover) return;
    let previous = state;
    while (next[previous] !== END) {
      const other = next[previous]!;
      if (!zones.includes(zone, stateZones[other]!)) {
        previous = other;
        continue;
      }
      next[previous] = next[other]!;
      // A covered state of an earlier level leaves the list, but is still expanded, which keeps runs shortest.
      if (other >= levelStart) next[other] = SUPERSEDED;
    }
  }

  /** Like `add`, for an untimed state whose list has been replaced by an index. */
  private addToIndex(index: ZoneIndex, state: number, zone: number, levelStart: number): void {
    const superseded = this.mayCover ? index.removeCoveredBy(zone).filter((other) => other.state >= levelStart) : [];
    for (const other of superseded) this.next[other.state] = SUPERSEDED;
    index.add({ state, zone });
  }

  private internRow(rows: Int32Array, base: number, { words, word, field }: RowLayout): number {
    const { row, component } = this;
    for (let at = 0; at < words; at++) row[at] = rows[base + at]!;
    row[word[component]!]! &= ~field[component]!;
    return this.rows.intern(row, words);
  }

  private reserve(states: number): void {
    if (states <= this.next.length) return;
    this.firstStates = growArray(this.firstStates, 2 * states);
    this.heads = growArray(this.heads, 2 * states);
    this.stateZones = growArray(this.stateZones, 2 * states);
    this.next = growArray(this.next, 2 * states);
  }
}
