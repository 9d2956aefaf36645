/**
 * Transitions in the form that the search uses, for one layout of rows and the present read sets: steps as differences
 * of words, which are added to a row. Equal blocks, which are most, are packed once, so they stay in the processor's
 * cache.
 *
 * A packed block begins with the number of its steps and of those kept; the components that they change, and those that
 * they change by commuting updates, as masks; and the property parts that may have to judge any of them
 * (affected-parts.ts). For each step follow one difference a word, the set of parts that its writes affect, the number
 * of its operations, and their numbers.
 */

import type { PropertyReads } from "./affected-parts.ts";
import { Tuples } from "./interner.ts";
import { bitOf, type Layout } from "./layout.ts";
import type { Operations, Transitions } from "./transitions.ts";

/** The length of what precedes the steps of a block, and the positions in it. */
export const HEADER = 5;
export const KEPT = 1;
export const CHANGES = 2;
export const COMMUTING = 3;
export const STEP_PARTS = 4;

/** The offset of blocks without steps. 0 is kept for "not known yet". */
export const EMPTY_BLOCK = 1;

export class PackedTransitions {
  private readonly transitions: Transitions;
  private readonly operations: Operations;
  private tuples = new Tuples();
  /** By component, the ids before and after the step that is being packed; -1 if they depend on the state. */
  private readonly before: Int32Array;
  private readonly after: Int32Array;

  constructor(transitions: Transitions, operations: Operations, components: number) {
    this.transitions = transitions;
    this.operations = operations;
    this.before = new Int32Array(components).fill(-1);
    this.after = new Int32Array(components).fill(-1);
    this.clear();
  }

  /** All packed blocks. */
  get items(): Int32Array {
    return this.tuples.items;
  }

  clear(): void {
    this.tuples = new Tuples();
    // These are the places 0 and `EMPTY_BLOCK`, at which no other block may begin.
    this.tuples.numberOf([0]);
    this.tuples.numberOf([0, 0]);
  }

  /** Packs a block and returns its place, given the ids that its group reads. */
  encode(
    block: number,
    reads: readonly number[],
    ids: Int32Array,
    layout: Layout,
    propertyReads: PropertyReads,
  ): number {
    const { items, starts } = this.transitions;
    const start = starts[block]!;
    if (items[start] === 0) return EMPTY_BLOCK;
    for (const component of reads) this.before[component] = ids[component]!;
    const packed = this.packedBlock(start, layout, propertyReads);
    for (const component of reads) this.before[component] = -1;
    return this.tuples.startOf(this.tuples.numberOf(packed));
  }

  private packedBlock(start: number, layout: Layout, propertyReads: PropertyReads): number[] {
    const { items } = this.transitions;
    const { words } = layout;
    const packed = [items[start]!, items[start + 1]!, 0, 0, 0];
    let from = start + 2;
    for (let steps = packed[KEPT]!; steps > 0; steps--) {
      const step = packed.length;
      for (let word = 0; word <= words; word++) packed.push(0);
      from = this.putWrites(packed, step, from, layout, propertyReads);
      from = this.putOperations(packed, from, propertyReads);
      const affected = propertyReads.undecidedIn(packed[step + words]!, this.before, this.after);
      packed[step + words] = affected;
      packed[STEP_PARTS] = packed[STEP_PARTS]! | propertyReads.stepPartsOf(affected);
    }
    return packed;
  }

  private putWrites(packed: number[], step: number, at: number, layout: Layout, propertyReads: PropertyReads): number {
    const { items } = this.transitions;
    const { words, word, shift } = layout;
    let from = at;
    this.after.set(this.before);
    let affected = 0;
    for (let left = items[from++]!; left > 0; left--) {
      const component = items[from++]!;
      const change = items[from++]!;
      const before = this.before[component]!;
      const place = step + word[component]!;
      this.after[component] = before + change;
      packed[CHANGES] = packed[CHANGES]! | bitOf(component);
      packed[place] = (packed[place]! + (change << shift[component]!)) | 0;
      affected = propertyReads.together(affected, propertyReads.affectedBy(component, before, before + change));
    }
    packed[step + words] = affected;
    return from;
  }

  /** The result of an operation depends on the state, so all parts that read its component may be affected. */
  private putOperations(packed: number[], at: number, propertyReads: PropertyReads): number {
    const { items } = this.transitions;
    let from = at;
    const count = items[from++]!;
    packed.push(count);
    for (let left = count; left > 0; left--) {
      const operation = items[from++]!;
      const component = this.operations.component[operation]!;
      const mask = this.operations.commutes[operation] ? COMMUTING : CHANGES;
      packed[mask] = packed[mask]! | bitOf(component);
      packed[STEP_PARTS] = packed[STEP_PARTS]! | propertyReads.stepPartsIn(component);
      this.after[component] = -1;
      packed.push(operation);
    }
    return from;
  }
}

/** The choice of the groups whose steps must be built for a state (sleep-sets.ts): the question, and the answer. */

export interface Question {
  /**
   * The group of the step that first led to the state, plus 1; with 0 all groups are chosen, and the other fields are
   * ignored.
   */
  via: number;
  /** The groups that led the parent to new states, as a mask. */
  productive: number;
  /**
   * The components that the step changed, and those that other steps must not write or update if they are to commute
   * with it.
   */
  changed: number;
  againstWrites: number;
  againstUpdates: number;
  /** The property parts that may judge the same step differently than in the parent, as a mask. */
  touched: number;
}

/** The groups to build, for each the place of its packed transitions and its number; `end` is after the last. */
export interface Choice {
  readonly items: Int32Array;
  end: number;
}

/** Returned for a state with unknown transitions. */
export const UNKNOWN = -1;
