/**
 * Interns the zones of a timed system (modelling/define/clocks.ts) in typed arrays. There may be as many zones as
 * states, so a zone exists as an object only for the moment in which a step reads it.
 */

import type { ClockName, Zone } from "../../modelling/define/clocks.ts";
import type { Value } from "../../modelling/values/value.ts";
import { type InternedDomain, TupleTable } from "./interner.ts";

/**
 * The layout of a stored zone: the numbers of its two lists of clocks (`Zone.clocks` and `Zone.turned`), and then two
 * integers for each bound. Its length is even, so the bounds can be read in place as doubles.
 */
const CLOCKS = 0;
const TURNED = 1;
const HEADER = 2;

/** Comparisons among the first zones are cached. Without a bound on delays, many states share just a few zones. */
const MAX_CACHED_ZONES = 1024;
const NO = 1;
const YES = 2;

/** Two views of the same eight bytes, which split a double into two integers. */
const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

export class ZoneDomain implements InternedDomain {
  readonly name: string;
  private readonly tuples = new TupleTable();
  private readonly clockLists: (readonly ClockName[])[] = [];
  private readonly listNumbers = new Map<string, number>();
  /** The tuple that is being assembled. It only grows, so its length means nothing. */
  private readonly list: number[] = [];
  /** The result of `includes` for each pair of early zones: YES, NO, or 0 if it is not known yet. */
  private readonly inclusionCache = new Uint8Array(MAX_CACHED_ZONES * MAX_CACHED_ZONES);
  /** The tuples viewed as doubles, so that an offset into them is halved. Read it through `getStoredDoubles`. */
  private stored = new Float64Array(0);
  /** The zone that `at` returned last. It is cached because several steps read the zone of one state. */
  private last: { readonly id: number; readonly zone: Zone } | undefined;

  constructor(name: string) {
    this.name = name;
  }

  get size(): number {
    return this.tuples.count;
  }

  /**
   * The work spent on zones, in the unit of `Interner.size`: one field of a value. A zone costs about one unit for each
   * row of its matrix. With n zones of r rows, the tuples hold in the order of n·r² integers, so this is about n·r.
   */
  get parts(): number {
    return Math.sqrt(this.size * this.tuples.startOf(this.size));
  }

  /** The latest zone. */
  get examples(): readonly Zone[] {
    return [this.at(this.size - 1)];
  }

  intern(value: Value): number {
    const { clocks, turned, bounds } = value as Zone;
    const { list } = this;
    list[CLOCKS] = this.internClocks(clocks);
    list[TURNED] = this.internClocks(turned);
    for (let at = 0; at < bounds.length; at++) {
      double[0] = bounds[at]!;
      list[HEADER + 2 * at] = halves[0]!;
      list[HEADER + 2 * at + 1] = halves[1]!;
    }
    return this.tuples.intern(list, HEADER + 2 * bounds.length);
  }

  at(id: number): Zone {
    if (this.last?.id === id) return this.last.zone;
    const { tuples, clockLists } = this;
    const start = tuples.startOf(id);
    const zone = {
      clocks: clockLists[this.getClockListId(id)]!,
      bounds: this.readBounds(id),
      turned: clockLists[tuples.items[start + TURNED]!]!,
    };
    this.last = { id, zone };
    return zone;
  }

  /** Returns a number that identifies the clocks of a zone. */
  getClockListId(id: number): number {
    return this.tuples.items[this.tuples.startOf(id) + CLOCKS]!;
  }

  readBounds(id: number): number[] {
    const { tuples } = this;
    const stored = this.getStoredDoubles();
    const bounds: number[] = [];
    const end = tuples.startOf(id + 1) / 2;
    for (let at = (tuples.startOf(id) + HEADER) / 2; at < end; at++) bounds.push(stored[at]!);
    return bounds;
  }

  /** Returns whether the bounds of a zone come lexicographically before those of another with the same clocks. */
  precedes(one: number, other: number): boolean {
    const { tuples } = this;
    const stored = this.getStoredDoubles();
    const distance = (tuples.startOf(other) - tuples.startOf(one)) / 2;
    for (let at = (tuples.startOf(one) + HEADER) / 2, end = tuples.startOf(one + 1) / 2; at < end; at++)
      if (stored[at] !== stored[at + distance]) return stored[at]! < stored[at + distance]!;
    return false;
  }

  /** Returns whether one zone contains another. */
  includes(large: number, small: number): boolean {
    if (large >= MAX_CACHED_ZONES || small >= MAX_CACHED_ZONES) return this.computeIncludes(large, small);
    const at = large * MAX_CACHED_ZONES + small;
    this.inclusionCache[at] ||= this.computeIncludes(large, small) ? YES : NO;
    return this.inclusionCache[at] === YES;
  }

  /** A zone contains another if they have the same clocks and none of its bounds is lower. */
  private computeIncludes(large: number, small: number): boolean {
    const { tuples } = this;
    const outer = tuples.startOf(large);
    const inner = tuples.startOf(small);
    if (tuples.items[outer + CLOCKS] !== tuples.items[inner + CLOCKS]) return false;
    const stored = this.getStoredDoubles();
    const distance = (outer - inner) / 2;
    for (let at = (inner + HEADER) / 2, end = tuples.startOf(small + 1) / 2; at < end; at++)
      if (stored[at + distance]! < stored[at]!) return false;
    return true;
  }

  private getStoredDoubles(): Float64Array {
    const { items } = this.tuples;
    // The table replaces its array when it grows.
    if (2 * this.stored.length !== items.length) this.stored = new Float64Array(items.buffer as ArrayBuffer);
    return this.stored;
  }

  private internClocks(clocks: readonly ClockName[]): number {
    return this.listNumbers.getOrInsertComputed(clocks.join("\n"), () => this.clockLists.push(clocks) - 1);
  }
}
