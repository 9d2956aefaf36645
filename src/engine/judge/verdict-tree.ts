/**
 * The verdicts of one part of a property, by what it read: a decision tree. The property reads its first place;
 * depending on the id there, its second; and so on; the leaves are verdicts. A look-up costs one table access for each
 * place read, and the property itself runs only if it would read something new. The tree is one array, so a look-up
 * touches little memory.
 */
import { grown } from "../batch.ts";
import type { Layout } from "../layout.ts";
import type { Projections } from "../projections.ts";

/**
 * Codes in the tree: unknown, a leaf, or (from FIRST_NODE on) a node. A witness holds until it is reached, and fails in
 * the state that reaches it.
 */
export const UNKNOWN = 0;
export const HOLDS = 1;
export const FAILS = 2;
const FIRST_NODE = 3;

export type Leaf = typeof HOLDS | typeof FAILS;

/** Slot of the root in the pool. */
const ROOT = 0;
/** A node is the place that it reads, the number of ids it has room for, and for each id the code that it leads to. */
const HEADER = 2;

export class VerdictTree {
  private pool: Int32Array = new Int32Array(64);
  private end = ROOT + 1;

  /** The verdict for a state, if both rows are the same, or for the step between two; or UNKNOWN. */
  find(ids: PlaceIds, rows: Int32Array, base: number, nextRows: Int32Array, nextBase: number): number {
    const { pool } = this;
    let code = pool[ROOT]!;
    while (code >= FIRST_NODE) {
      const node = code - FIRST_NODE;
      const place = pool[node]!;
      const id = place < AFTER ? ids.idAt(place, rows, base) : ids.idAt(place - AFTER, nextRows, nextBase);
      code = id < pool[node + 1]! ? pool[node + HEADER + id]! : UNKNOWN;
    }
    return code;
  }

  /** The same if only some ids of components are known; -1 stands for an unknown one. */
  foresee(ids: PlaceIds, before: Int32Array, after: Int32Array): number {
    const { pool } = this;
    let code = pool[ROOT]!;
    while (code >= FIRST_NODE) {
      const node = code - FIRST_NODE;
      const place = pool[node]!;
      const id = place < AFTER ? ids.idAmong(place, before) : ids.idAmong(place - AFTER, after);
      code = id >= 0 && id < pool[node + 1]! ? pool[node + HEADER + id]! : UNKNOWN;
    }
    return code;
  }

  /**
   * Adds a verdict, given the reads in order, each place once. Returns false if the property is not deterministic:
   * after the same reads it has read another place before, or returned a verdict.
   */
  add(reads: readonly (readonly [place: number, id: number])[], verdict: Leaf): boolean {
    let slot = ROOT;
    for (const [place, id] of reads) {
      const code = this.pool[slot]!;
      if (code !== UNKNOWN && (code < FIRST_NODE || this.pool[code - FIRST_NODE] !== place)) return false;
      slot = this.nodeAt(slot, place, id) + HEADER + id;
    }
    const isNew = this.pool[slot] === UNKNOWN;
    this.pool[slot] = verdict;
    return isNew;
  }

  /** The node that a slot leads to, created or moved so that it has room for the id. */
  private nodeAt(slot: number, place: number, id: number): number {
    const code = this.pool[slot]!;
    const node = code - FIRST_NODE;
    const room = code === UNKNOWN ? 0 : this.pool[node + 1]!;
    if (id < room) return node;
    const larger = this.newNode(place, Math.max(2, 2 ** Math.ceil(Math.log2(id + 1))));
    if (room > 0) this.pool.copyWithin(larger + HEADER, node + HEADER, node + HEADER + room);
    this.pool[slot] = larger + FIRST_NODE;
    return larger;
  }

  private newNode(place: number, room: number): number {
    const node = this.end;
    this.end += HEADER + room;
    if (this.end > this.pool.length) this.pool = grown(this.pool, 2 * this.end);
    this.pool[node] = place;
    this.pool[node + 1] = room;
    return node;
  }
}

/**
 * The ids of the properties' places in a row, for the present layout. Word, shift and mask of each place are kept in
 * arrays, because this runs several times for every state.
 */

/** Places of the row after a step are numbered from here. */
export const AFTER = 1 << 20;

export class PlaceIds {
  private readonly projections: Projections;
  private layout: Layout | undefined;
  /** The number of places prepared. */
  private count = 0;
  private word = new Int32Array(0);
  private shift = new Int32Array(0);
  private mask = new Int32Array(0);
  /** Undefined for whole components. */
  private tables: (Int32Array | undefined)[] = [];

  constructor(projections: Projections) {
    this.projections = projections;
  }

  /** Prepares the arrays; required whenever the layout or the places may have changed. */
  fit(layout: Layout): void {
    // `prepare` has closures. If it were inlined here, each call would allocate an object for them.
    if (layout !== this.layout || this.projections.places.length !== this.count) this.prepare(layout);
  }

  private prepare(layout: Layout): void {
    const { places } = this.projections;
    this.layout = layout;
    this.count = places.length;
    const fieldOf = (of: Int32Array) => Int32Array.from(places, ({ component }) => of[component]!);
    this.word = fieldOf(layout.word);
    this.shift = fieldOf(layout.shift);
    this.mask = fieldOf(layout.mask);
    this.tables = places.map(({ projection, table }) => (projection === undefined ? undefined : table));
  }

  idAt(number: number, rows: Int32Array, base: number): number {
    const field = rows[base + this.word[number]!]!;
    const id = (field >>> this.shift[number]!) & this.mask[number]!;
    const table = this.tables[number];
    if (table === undefined) return id;
    const known = id < table.length ? table[id]! : 0;
    return known !== 0 ? known - 1 : this.learn(number, id);
  }

  /** The same, given the ids of components; -1 if the component's is unknown. */
  idAmong(number: number, ids: Int32Array): number {
    const place = this.projections.places[number]!;
    const id = ids[place.component]!;
    return id < 0 ? id : this.projections.idAt(place, id);
  }

  private learn(number: number, id: number): number {
    const place = this.projections.places[number]!;
    const projected = this.projections.idAt(place, id);
    this.tables[number] = place.table;
    return projected;
  }
}
