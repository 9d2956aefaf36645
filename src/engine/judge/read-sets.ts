/**
 * The parts that a change of a component affects, cached by component, because the same few changes come again and
 * again. A cache miss is resolved differently in the thread that judges and in one that has a snapshot.
 */

import type { AffectedParts, PropertyReads } from "../affected-parts.ts";
import { grown } from "../batch.ts";
import { Tuples } from "../interner.ts";
import { bitOf, type Layout, WORD } from "../layout.ts";
import type { Projections } from "../projections.ts";

/** Changes cached for each component, as a power of two. */
const CACHED = 12;
/**
 * An entry of the cache: the id before plus 1 (0 marks an empty entry), the id after, the set of affected parts, and
 * the mask of parts that judge steps and have ever read any of it.
 */
const ENTRY = 4;
const AFFECTED = 2;
const READERS = 3;

abstract class ChangeCache implements AffectedParts {
  touched = 0;
  read = 0;
  readBySteps = 0;
  /** By component that any part has read: the cache of its changes. */
  readonly caches: (Int32Array | undefined)[];
  /**
   * For each change in the last comparison: the set of affected parts, and the mask of parts that judge steps and have
   * read any of it.
   */
  private readonly found: Int32Array;

  constructor(caches: readonly (Int32Array | undefined)[]) {
    this.caches = [...caches];
    this.found = new Int32Array(2 * caches.length);
  }

  abstract together(one: number, other: number): number;

  /** Resolves a cache miss, by `remember`. */
  protected abstract workOut(component: number, before: number, after: number, entry: number): void;

  /** The set of parts that the difference between two rows affects. */
  compare(layout: Layout, rows: Int32Array, base: number, others: Int32Array, otherBase: number): number {
    let affected = NO_PARTS;
    for (let left = this.find(layout, rows, base, others, otherBase); left > 0; left--)
      affected = this.together(affected, this.found[2 * left - 2]!);
    return affected;
  }

  /**
   * Begins the expansion of the state at `base`. Parts that have read what changed in the step from the other row may
   * judge the next steps differently.
   */
  enter(layout: Layout, rows: Int32Array, base: number, others: Int32Array, otherBase: number): void {
    this.touched = 0;
    for (let left = this.find(layout, rows, base, others, otherBase); left > 0; left--)
      this.touched |= this.found[2 * left - 1]!;
  }

  affectedBy(component: number, before: number, after: number): number {
    const cache = this.caches[component];
    if (cache === undefined || before === after) return NO_PARTS;
    return cache[this.entry(cache, component, before, after) + AFFECTED]!;
  }

  /** Fills `found` for each component in which two rows differ and that any part has read. Returns their number. */
  private find(
    { words, owner, field, shift, mask }: Layout,
    rows: Int32Array,
    base: number,
    others: Int32Array,
    otherBase: number,
  ): number {
    const { found } = this;
    let count = 0;
    for (let word = 0; word < words; word++) {
      const one = rows[base + word]!;
      const other = others[otherBase + word]!;
      for (let bits = one ^ other; bits !== 0; ) {
        const component = owner[WORD * word + 31 - Math.clz32(bits)]!;
        bits &= ~field[component]!;
        const cache = this.caches[component];
        if (cache === undefined) continue;
        const right = shift[component]!;
        const ids = mask[component]!;
        const entry = this.entry(cache, component, (other >>> right) & ids, (one >>> right) & ids);
        found[2 * count] = cache[entry + AFFECTED]!;
        found[2 * count + 1] = cache[entry + READERS]!;
        count++;
      }
    }
    return count;
  }

  /** The cache entry of a change. */
  private entry(cache: Int32Array, component: number, before: number, after: number): number {
    const hash = Math.imul(Math.imul(before, 0x9e3779b1) + after, 0x85ebca6b);
    const entry = ENTRY * (hash >>> (32 - CACHED));
    if (cache[entry] !== before + 1 || cache[entry + 1] !== after) this.workOut(component, before, after, entry);
    return entry;
  }

  protected remember(
    component: number,
    before: number,
    after: number,
    entry: number,
    affected: number,
    stepReaders: number,
  ): void {
    const cache = this.caches[component]!;
    cache[entry] = before + 1;
    cache[entry + 1] = after;
    cache[entry + AFFECTED] = affected;
    cache[entry + READERS] = stepReaders;
  }

  /** Creates or clears the cache of a component. */
  protected forget(component: number): void {
    const cache = this.caches[component];
    if (cache === undefined) this.caches[component] = new Int32Array(ENTRY << CACHED);
    else cache.fill(0);
  }
}

/**
 * The places that each part of a property has read. A part need not judge a state that differs from a judged one only
 * in places that the part has not read: it would read the same, and so return the same.
 *
 * A stuttering step violates nothing. So a part that judges steps need not judge a step that changes none of the places
 * that the part reads in a stuttering step. Two sets are kept for each place: the parts affected by its change, and
 * those that have read it in any step. Most parts read one node first, and others only if that one has changed.
 */

/** The verdicts that read sets need. */
export interface PartVerdicts {
  /** Whether the property of a part is decided. */
  isDecided(part: number): boolean;
  /**
   * Whether a part is known to hold in a step and after it, given the known ids before and after; -1 stands for any.
   */
  foresees(part: number, before: Int32Array, after: Int32Array): boolean;
}

export class ReadSets extends ChangeCache implements PropertyReads {
  generation = 0;
  readonly sets: PartSets;
  private readonly verdicts: PartVerdicts;
  private readonly projections: Projections;
  /** By place: the set of parts affected by its change, and the set of those that have ever read it. */
  private dependents: Int32Array = new Int32Array(0);
  private readers: Int32Array = new Int32Array(0);
  /**
   * By component: its places that any part has read, and the mask of parts that judge steps and may be affected by its
   * change.
   */
  private readonly places: number[][];
  private readonly stepParts: Int32Array;
  /** By set: its undecided parts, computed on demand. */
  private remaining: number[] = [];

  constructor(projections: Projections, components: number, sets: PartSets, verdicts: PartVerdicts) {
    super(Array.from({ length: components }, () => undefined));
    this.projections = projections;
    this.sets = sets;
    this.verdicts = verdicts;
    this.places = Array.from({ length: components }, () => []);
    this.stepParts = new Int32Array(components);
  }

  /** Records that a part has read a place: also in stuttering steps ("always"), or only in others. */
  note(part: number, place: number, when: "always" | "in a step"): void {
    if (place >= this.readers.length) {
      this.readers = grown(this.readers, 2 * (place + 1));
      this.dependents = grown(this.dependents, 2 * (place + 1));
    }
    const isNew = this.join(this.readers, place, part);
    const isNewlyConcerned = when === "always" && this.join(this.dependents, place, part);
    if (!isNew && !isNewlyConcerned) return;
    const { component } = this.projections.places[place]!;
    const places = this.places[component]!;
    if (!places.includes(place)) places.push(place);
    this.recompute(component);
  }

  /** Recomputes all sets, after a property is decided or all are undecided again. */
  recomputeAll(): void {
    this.remaining = [];
    this.read = this.readBySteps = 0;
    for (const component of this.places.keys()) if (this.caches[component] !== undefined) this.recompute(component);
  }

  private recompute(component: number): void {
    this.generation++;
    this.forget(component);
    this.read |= bitOf(component);
    if (this.stepPartsOfAll(component, this.readers) !== 0) this.readBySteps |= bitOf(component);
    this.stepParts[component] = this.stepPartsOfAll(component, this.dependents);
  }

  /** The mask of parts that judge steps, over the sets of all places of a component. */
  private stepPartsOfAll(component: number, ofPlace: Int32Array): number {
    let mask = 0;
    for (const place of this.places[component]!) mask |= this.sets.maskOfSteps(this.undecided(ofPlace[place]!));
    return mask;
  }

  private undecided(set: number): number {
    this.remaining[set] ??= this.sets.without(set, (part) => this.verdicts.isDecided(part));
    return this.remaining[set];
  }

  private join(ofPlace: Int32Array, place: number, part: number): boolean {
    const known = ofPlace[place]!;
    ofPlace[place] = this.sets.with(known, part);
    return known !== ofPlace[place];
  }

  protected workOut(component: number, before: number, after: number, entry: number): void {
    const { projections, dependents, readers, sets } = this;
    let affected = NO_PARTS;
    let stepReaders = 0;
    for (const number of this.places[component]!) {
      const place = projections.places[number]!;
      if (projections.idAt(place, before) === projections.idAt(place, after)) continue;
      affected = sets.union(affected, dependents[number]!);
      stepReaders |= sets.maskOfSteps(readers[number]!);
    }
    this.remember(component, before, after, entry, this.undecided(affected), stepReaders);
  }

  together(one: number, other: number): number {
    return this.sets.union(one, other);
  }

  undecidedIn(set: number, before: Int32Array, after: Int32Array): number {
    return this.sets.without(set, (part) => this.verdicts.foresees(part, before, after));
  }

  stepPartsOf(set: number): number {
    return this.sets.maskOfSteps(set);
  }

  stepPartsIn(component: number): number {
    return this.stepParts[component]!;
  }
}

/**
 * Sets of property parts, numbered: the same few come again and again, so a step can carry the number of the set that
 * it affects. Parts that judge states come before parts that judge steps, in numbers and in every set.
 */

/** The number of the empty set. */
export const NO_PARTS = 0;

/** Returned for a set that must still be computed. */
export const UNSURE = -1;

/** Unions cached, as a power of two. */
const CACHED_UNIONS = 13;
/** An upper bound on the number of sets. */
const BEYOND_SETS = 2 ** 26;

export class PartSets {
  /** By set, its parts in order. */
  private readonly parts: (readonly number[])[] = [];
  /** By set: the number of its parts that judge states. */
  private readonly judgesOfStates: number[] = [];
  /** By set: its parts that judge steps, as a mask of 32 bits; some may share a bit. */
  readonly masks: number[] = [];
  private readonly numbers = new Tuples();
  /** By part: the set that contains it alone. */
  private readonly single: number[] = [];
  /** The cache of unions: two sets, and their union. `allUnions` has every union so far. */
  readonly unions = new Int32Array(3 << CACHED_UNIONS);
  private readonly allUnions = new Map<number, number>();
  private readonly firstOfSteps: number;

  constructor(firstOfSteps: number) {
    this.firstOfSteps = firstOfSteps;
    this.numberOf([]);
  }

  numberOf(parts: readonly number[]): number {
    const number = this.numbers.numberOf(parts);
    if (number < this.parts.length) return number;
    const ofSteps = parts.filter((part) => part >= this.firstOfSteps);
    this.judgesOfStates.push(parts.length - ofSteps.length);
    this.masks.push(ofSteps.reduce((mask, part) => mask | (1 << (part & 31)), 0));
    this.parts.push(parts);
    return number;
  }

  in(set: number): readonly number[] {
    return this.parts[set]!;
  }

  ofStates(set: number): number {
    return this.judgesOfStates[set]!;
  }

  /** 0 only if no part of the set judges steps. */
  maskOfSteps(set: number): number {
    return this.masks[set]!;
  }

  without(set: number, isOut: (part: number) => boolean): number {
    const parts = this.in(set);
    let at = 0;
    while (at < parts.length && !isOut(parts[at]!)) at++;
    if (at === parts.length) return set;
    const left = parts.slice(0, at);
    for (at++; at < parts.length; at++) if (!isOut(parts[at]!)) left.push(parts[at]!);
    return this.numberOf(left);
  }

  with(set: number, part: number): number {
    this.single[part] ??= this.numberOf([part]);
    return this.union(set, this.single[part]);
  }

  union(one: number, other: number): number {
    if (one === other || other === NO_PARTS) return one;
    if (one === NO_PARTS) return other;
    const { unions } = this;
    const at = placeOfUnion(one, other);
    if (unions[at] !== one || unions[at + 1] !== other) {
      unions[at] = one;
      unions[at + 1] = other;
      unions[at + 2] = this.findUnion(one, other);
    }
    return unions[at + 2]!;
  }

  private findUnion(one: number, other: number): number {
    const pair = one * BEYOND_SETS + other;
    let union = this.allUnions.get(pair);
    if (union === undefined) {
      union = this.numberOf([...new Set([...this.in(one), ...this.in(other)])].sort((a, b) => a - b));
      this.allUnions.set(pair, union);
    }
    return union;
  }
}

/** The place of a union in the cache. */
function placeOfUnion(one: number, other: number): number {
  return 3 * (Math.imul(Math.imul(one, 0x9e3779b1) + other, 0x85ebca6b) >>> (32 - CACHED_UNIONS));
}
