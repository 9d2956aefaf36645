/**
 * A system compiled to integers. A state is a packed row of component ids; its successors are sums of precomputed
 * differences. A definition runs only for what is new: a group's effects once for each combination of values it reads,
 * an update once for each value.
 *
 * A new id may need more bits than its component has in the present layout. `expand` then discards the successors of
 * that state and returns TOO_NARROW, the caller repacks its rows (`relayout`), and expands the state again: a state is
 * expanded whole or not at all.
 */
import type { Effect, Group, Projection, System } from "../define/system.ts";
import type { Value } from "../define/value.ts";
import { SynodError } from "../errors.ts";
import { NO_PROPERTIES, type PropertyReads } from "./affected-parts.ts";
import { FinalAudit, UndefinedFieldCheck } from "./audit.ts";
import type { Batch } from "./batch.ts";
import { Covered } from "./covered.ts";
import { GroupTable } from "./group-table.ts";
import { Domain, Interner } from "./interner.ts";
import { bitOf, Layout, MAX_WIDTH } from "./layout.ts";
import { CHANGES, COMMUTING, EMPTY_BLOCK, PackedTransitions, STEP_PARTS, UNKNOWN } from "./packed-transitions.ts";
import { Projections } from "./projections.ts";
import { SleepSets } from "./sleep-sets.ts";
import { TransitionCache } from "./transition-cache.ts";
import { Operations, Transitions } from "./transitions.ts";

/**
 * States expanded by the loop over groups before that loop is generated as code, which takes some hundredths of a
 * second each time.
 */
const WORTH_GENERATING = 1 << 17;

/** Returned for a state whose successors need a wider layout of rows. */
export const TOO_NARROW = -1;

/** Counts of the results that were computed from the definition. */
export interface Learned {
  /** Combinations of component values for which steps were computed, and the group with most of them. */
  readonly blocks: number;
  readonly busiest: { readonly group: string; readonly blocks: number };
  /** Distinct effects in them: a reducer's reaction to a message is one effect whatever else is in the inbox. */
  readonly effects: number;
}

export class Space<State> {
  readonly system: System<State>;
  readonly domains: readonly Domain[];
  readonly projections: Projections;
  /** The ids of the state being expanded. */
  readonly ids: Int32Array;
  /** Actions that some reachable state enables. */
  readonly exercised = new Set<string>();
  readonly covered: Covered;
  /** Called with each new block of effects and the ids of the state at hand. */
  onLearned: ((effects: readonly Effect[], ids: ArrayLike<number>, group: number) => void) | undefined;
  private readonly cache: TransitionCache;
  private readonly sleepSets: SleepSets;
  private readonly undefinedFields: UndefinedFieldCheck;
  readonly audit: FinalAudit;
  readonly interner = new Interner();
  readonly operations: Operations;
  private readonly transitions: Transitions;
  private readonly packed: PackedTransitions;
  /** The property parts for which the packed transitions were made, and their generation. */
  private propertyReads: PropertyReads = NO_PROPERTIES;
  private generation = NO_PROPERTIES.generation;
  private overflowing = false;
  /** The number of states expanded by the loop over groups since the space last changed. */
  private settled = 0;
  private readonly long: number;

  /** `long` is the number of states after which the loop over groups is generated as code; it changes the time only. */
  constructor(system: System<State>, long = WORTH_GENERATING) {
    this.system = system;
    this.audit = new FinalAudit(system);
    this.long = long;
    this.domains = system.components.map(({ name }) => new Domain(this.interner, name));
    this.covered = new Covered(system, this.domains, this.exercised);
    this.operations = new Operations(this.domains);
    this.projections = new Projections(
      this.interner,
      this.domains,
      system.components.map(({ name }) => name),
    );
    for (const values of system.initial) this.idsOf(values);
    this.transitions = new Transitions(this.domains, this.operations);
    this.packed = new PackedTransitions(this.transitions, this.operations, system.components.length);
    this.sleepSets = new SleepSets(system.groups);
    this.undefinedFields = new UndefinedFieldCheck(system.groups);
    const tables = system.groups.map(({ reads }) => new GroupTable(reads));
    this.cache = new TransitionCache(this.fittingLayout(), tables, this.sleepSets, this.packed, this.operations);
    this.ids = this.cache.ids;
  }

  get layout(): Layout {
    return this.cache.layout;
  }

  /** Figures for reports. */
  get learned(): Learned {
    const counts = this.cache.groups.map(({ count }) => count);
    const most = Math.max(0, ...counts);
    const busiest = { group: this.system.groups[counts.indexOf(most)]?.name ?? "", blocks: most };
    return { blocks: this.transitions.count, busiest, effects: this.transitions.effects };
  }

  idsOf(values: readonly Value[]): Int32Array {
    return Int32Array.from(this.domains, (domain, component) => domain.idOf(values[component]));
  }

  valuesOf(ids: ArrayLike<number>): Value[] {
    return this.domains.map((domain, component) => domain.values[ids[component]!]);
  }

  private valuesAt(components: readonly number[], ids: ArrayLike<number>): Value[] {
    return components.map((component) => this.domains[component]!.values[ids[component]!]);
  }

  /**
   * Adds the successors of a state to the batch, without those known to be old (`TransitionCache.choose`). Returns
   * their number, or TOO_NARROW if rows need another layout; then it has added none.
   */
  expand(
    rows: Int32Array,
    state: number,
    batch: Batch,
    parentBase: number,
    via: number,
    productive: number,
    propertyReads: PropertyReads,
  ): number {
    const { cache } = this;
    const base = state * cache.layout.words;
    const before = batch.size;
    if (
      propertyReads !== NO_PROPERTIES &&
      (propertyReads !== this.propertyReads || propertyReads.generation !== this.generation)
    )
      this.attend(propertyReads);
    let count = cache.choose(rows, base, parentBase, via, productive, propertyReads);
    if (count === UNKNOWN) {
      count = this.chooseAndLearn(rows, base);
      this.generate();
    }
    if (this.overflowing || !cache.build(rows, state, batch, propertyReads)) return this.abandon(batch, before);
    return count;
  }

  /**
   * Chooses the groups to build for a state, as `TransitionCache.choose` does, and learns unknown transitions. Returns
   * the number of successors.
   */
  private chooseAndLearn(rows: Int32Array, base: number): number {
    const { ids, sleepSets } = this;
    const { groups, choice, question } = this.cache;
    const { via, productive, changed, againstWrites, againstUpdates, touched } = question;
    let count = 0;
    choice.end = 0;
    this.layout.unpack(rows, base, ids);
    for (let number = 0; number < groups.length; number++) {
      const group = groups[number]!;
      const at = group.find(ids) || this.packedFor(group, number);
      if (this.overflowing) return 0;
      if (at === EMPTY_BLOCK) continue;
      const packed = this.packed.items;
      count += packed[at]!;
      if (
        (number + 1 < via || (productive & bitOf(number)) === 0) &&
        (sleepSets.reads[number]! & changed) === 0 &&
        (packed[at + CHANGES]! & againstWrites) === 0 &&
        (packed[at + COMMUTING]! & againstUpdates) === 0 &&
        (packed[at + STEP_PARTS]! & touched) === 0
      )
        continue;
      choice.items[choice.end++] = at;
      choice.items[choice.end++] = number;
    }
    return count;
  }

  /** Generates the loop of `chooseAndLearn` as code once the space has been stable for long enough. */
  private generate(): void {
    if (++this.settled < this.long) return;
    this.settled = 0;
    for (const group of this.cache.groups) group.fit();
    this.cache.generate();
  }

  /**
   * Packed transitions name the property parts that each step affects, so other parts, or other read sets, void them.
   */
  private attend(propertyReads: PropertyReads): void {
    this.propertyReads = propertyReads;
    this.generation = propertyReads.generation;
    this.forgetPacked();
  }

  /** Packs the transitions of a group in the present state, and learns them if they are new. */
  private packedFor(table: GroupTable, number: number): number {
    const group = this.system.groups[number]!;
    const { direct } = table;
    const { items } = this.packed;
    let block = table.blockOf(this.ids);
    if (block < 0) {
      block = this.learn(table, group, number);
      this.overflowing = !this.fitsAll;
      if (this.overflowing) return EMPTY_BLOCK;
    }
    const offset = this.packed.encode(block, group.reads, this.ids, this.layout, this.propertyReads);
    table.put(this.ids, offset);
    if (table.direct !== direct || this.packed.items !== items) this.unsettle();
    return offset;
  }

  /** Discards the successors beyond the first `size`, for which the layout has no room. */
  abandon(batch: Batch, size: number): typeof TOO_NARROW {
    batch.size = size;
    this.overflowing = false;
    return TOO_NARROW;
  }

  /** Runs the definition for a group in the present state. Returns the number of the block. */
  private learn(table: GroupTable, group: Group, number: number): number {
    const values = this.valuesAt(group.reads, this.ids);
    const effects = group.expand(values);
    this.audit.noteSteps(number, values, effects);
    this.undefinedFields.require(effects, () => this.valuesOf(this.ids));
    this.sleepSets.learn(number, effects);
    this.onLearned?.(effects, this.ids, number);
    const block = this.transitions.add(effects, group, this.ids);
    this.covered.note(effects, this.ids, this.transitions.effects);
    table.add(this.ids, block);
    return block;
  }

  /** Whether all ids fit the present layout. */
  get fitsAll(): boolean {
    return this.domains.every(({ size }, component) => this.layout.fits(component, size - 1));
  }

  /** Changes the layout; rows in the old one must be repacked. */
  relayout(layout: Layout): void {
    this.cache.layout = layout;
    this.forgetPacked();
  }

  /** A layout with room for all ids, and for `more` ids of each component. */
  fittingLayout(more = 0): Layout {
    const sizes = this.domains.map(({ size }) => size + more);
    const wide = sizes.findIndex((size) => size > 2 ** MAX_WIDTH);
    if (wide >= 0)
      throw new SynodError("tooLarge", `${this.system.components[wide]?.name} has more than 2^${MAX_WIDTH} values`);
    return new Layout(sizes);
  }

  /** Discards generated code. */
  private unsettle(): void {
    this.settled = 0;
    this.cache.discardGenerated();
  }

  /** Discards packed transitions; they are packed again on demand. */
  private forgetPacked(): void {
    this.unsettle();
    this.packed.clear();
    for (const group of this.cache.groups) group.forget();
  }

  /** The number of the place that a property reads: a component or a projection of it. */
  project(component: number, projection?: Projection): number {
    return this.projections.numberOf(component, projection);
  }
}
