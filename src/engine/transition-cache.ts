/**
 * Expands states from known transitions: successors are sums of integers. It learns nothing and runs no definition, so
 * another thread can do the same with a snapshot.
 */

import type { AffectedParts } from "./affected-parts.ts";
import type { Batch } from "./batch.ts";
import { type GroupTable, outside } from "./group-table.ts";
import { bitOf, type Layout, WORD } from "./layout.ts";
import {
  CHANGES,
  type Choice,
  COMMUTING,
  HEADER,
  KEPT,
  type Question,
  STEP_PARTS,
  UNKNOWN,
} from "./packed-transitions.ts";
import { MAX_VIA, type SleepSets } from "./sleep-sets.ts";

/** The code of all groups (packed-transitions.ts). */
export interface Code {
  readonly items: Int32Array;
}

/** Blind updates, as far as they are known (transitions.ts). */
export interface Results {
  readonly component: readonly number[];
  readonly table: readonly Int32Array[];
  /** Returns a result that is not in the table: the id after, plus 1, or 0 if this thread cannot compute it. */
  learn(operation: number, id: number): number;
}

export class TransitionCache {
  layout: Layout;
  /** The ids of the state being expanded. */
  readonly ids: Int32Array;
  readonly groups: readonly GroupTable[];
  readonly question: Question = {
    via: 0,
    productive: 0,
    changed: 0,
    againstWrites: 0,
    againstUpdates: 0,
    touched: 0,
  };
  readonly choice: Choice;
  /** The choice of groups as generated code, for the present space. */
  private generated: GeneratedChoice | undefined;
  private readonly sleepSets: SleepSets;
  private readonly code: Code;
  private readonly results: Results;

  constructor(layout: Layout, groups: readonly GroupTable[], sleepSets: SleepSets, code: Code, results: Results) {
    this.layout = layout;
    this.ids = outside(layout.sizes.length);
    this.groups = groups;
    this.choice = { items: outside(2 * groups.length + 2), end: 0 };
    this.sleepSets = sleepSets;
    this.code = code;
    this.results = results;
  }

  /** Generates code for the choice of groups in the present space. */
  generate(): void {
    const { layout, groups, sleepSets, code, ids, choice } = this;
    this.generated = generateChoice({ layout, groups, reads: sleepSets.reads, codes: code.items, ids, choice });
  }

  discardGenerated(): void {
    this.generated = undefined;
  }

  /**
   * Chooses the groups to build for a state. Returns the number of successors, or UNKNOWN.
   *
   * Successors that are known to be old are counted and not built: their steps commute with the step of group `via` - 1
   * that first led to the state, from the parent's row, where the groups in the mask `productive` led to new states.
   * With `via` 0 all are built; and so are steps that a property must judge, unless it judged the same step of the
   * parent.
   */
  choose(
    rows: Int32Array,
    base: number,
    parentBase: number,
    via: number,
    productive: number,
    { readBySteps, touched }: AffectedParts,
  ): number {
    const { layout, sleepSets, question } = this;
    question.via = via;
    question.productive = via === 0 ? -1 : productive;
    if (via > 0) {
      const changed = layout.difference(rows, base, rows, parentBase);
      question.changed = changed;
      question.againstWrites = sleepSets.againstWrites(via - 1, changed);
      question.againstUpdates = sleepSets.againstUpdates(via - 1) | (changed & readBySteps);
      question.touched = touched;
    }
    return this.generated === undefined ? UNKNOWN : this.generated(rows, base, question);
  }

  /**
   * Adds the steps of the chosen groups to the batch. Returns false, with some of them added, if the result of an
   * update is unknown or the layout has no room for an id.
   */
  build(rows: Int32Array, state: number, batch: Batch, affectedParts: AffectedParts): boolean {
    const { choice } = this;
    for (let at = 0; at < choice.end; at += 2)
      if (!this.buildGroup(choice.items[at]!, choice.items[at + 1]!, rows, state, batch, affectedParts)) return false;
    return true;
  }

  private buildGroup(
    code: number,
    group: number,
    rows: Int32Array,
    state: number,
    batch: Batch,
    affectedParts: AffectedParts,
  ): boolean {
    const { ids, layout, results } = this;
    const { words, word, shift } = layout;
    const { component: operated, table } = results;
    const { items } = this.code;
    const base = state * words;
    let at = code + HEADER;
    let { size } = batch;
    const end = size + items[code + KEPT]!;
    batch.reserve(end - size);
    const { rows: out, parents, via, affected } = batch;
    const way = group < MAX_VIA ? group + 1 : 0;
    for (; size < end; size++) {
      const target = size * words;
      for (let each = 0; each < words; each++) out[target + each] = rows[base + each]! + items[at++]!;
      let affectedBy = items[at++]!;
      for (let left = items[at++]!; left > 0; left--) {
        const operation = items[at++]!;
        const component = operated[operation]!;
        const id = ids[component]!;
        const result = table[operation]!;
        let next = id < result.length ? result[id]! : 0;
        if (next === 0) {
          next = results.learn(operation, id);
          if (next === 0 || !layout.fits(component, next - 1)) return false;
        }
        const place = target + word[component]!;
        out[place] = out[place]! + ((next - 1 - id) << shift[component]!);
        if ((affectedParts.read & bitOf(component)) !== 0)
          affectedBy = affectedParts.together(affectedBy, affectedParts.affectedBy(component, id, next - 1));
      }
      affected[size] = affectedBy;
      via[size] = way;
      parents[size] = state;
    }
    batch.size = end;
    return true;
  }
}

/**
 * The innermost loop of a long search as generated code: it chooses the transitions to build for a state, without a
 * loop, with every shift, mask and table inlined. It does for one space what `Space.chooseAndLearn` does for any, with
 * less than half of the instructions; SPIN and others compile a model in the same way. It is generated when a space has
 * been stable for a while, and discarded when the space changes. For anything unknown it returns UNKNOWN, and the loop
 * takes over. Only numbers are inserted into the code.
 */

/** Returns the number of successors of a state and sets its ids and choice, or returns UNKNOWN. */
export type GeneratedChoice = (rows: Int32Array, base: number, question: Question) => number;

export interface Parts {
  readonly layout: Layout;
  readonly groups: readonly GroupTable[];
  /** By group, the components that it reads, as a mask. */
  readonly reads: Int32Array;
  readonly codes: Int32Array;
  readonly ids: Int32Array;
  readonly choice: Choice;
}

/** Code for more groups is so long that the JavaScript engine does not optimise it. */
const MOST_GROUPS = 200;

/** Returns undefined if there are too many groups, or if this process may not generate code. */
function generateChoice(parts: Parts): GeneratedChoice | undefined {
  const { layout, groups, reads, codes, ids, choice } = parts;
  if (groups.length > MOST_GROUPS) return undefined;
  // Optimised code contains the values of these constants, because the outer function runs only once.
  const source = `
    ${groups.map((_, number) => `const group${number} = groups[${number}], table${number} = group${number}.direct;`).join("\n")}
    const code = codes, id = ids, chosen = choice.items;
    return (rows, base, { via, productive, changed, againstWrites, againstUpdates, touched }) => {
      ${unpacking(layout)}
      if (${outsideBounds(groups)}) return ${UNKNOWN};
      ${Array.from({ length: Math.ceil(groups.length / WORD) }, (_, word) => productiveGroups(word)).join("\n")}
      let known = 1, count = 0, end = 0, at = 0, why = 0;
      ${groups.map((group, number) => choosing(group, number, reads[number]!)).join("\n")}
      choice.end = end;
      return known < 0 ? ${UNKNOWN} : count;
    };`;
  try {
    return new Function("groups", "codes", "ids", "choice", source)(groups, codes, ids, choice);
  } catch (refused) {
    if (refused instanceof EvalError) return undefined;
    throw refused;
  }
}

function unpacking({ words, word, shift, mask }: Layout): string {
  const loads = Array.from({ length: words }, (_, each) => `const word${each} = rows[base + ${each}];`);
  const ids = Array.from(
    word,
    (each, component) =>
      `const id${component} = (word${each} >>> ${shift[component]}) & ${mask[component]}; id[${component}] = id${component};`,
  );
  return [...loads, ...ids].join("\n");
}

/** The condition that an id has no place in a direct table. */
function outsideBounds(groups: readonly GroupTable[]): string {
  const places = new Map<number, number>();
  for (const { component, places: most } of groups.flatMap(({ axes }) => axes))
    places.set(component, Math.min(most, places.get(component) ?? most));
  return [...places].map(([component, most]) => `id${component} >= ${most}`).join(" || ") || "false";
}

/** The groups of one word that led the parent to new states and do not come before the group of the step. */
function productiveGroups(word: number): string {
  const first = WORD * word + 1;
  return `const news${word} = via <= ${first} ? productive : via >= ${first + WORD} ? 0 : productive & (-1 << (via - 1));`;
}

/**
 * The body of the loop in `Space.chooseAndLearn` for one group, but without a branch: whether a group has steps is hard
 * to predict, and a mispredicted branch costs more than all of this. The group is always written after the last chosen
 * one, and `end` moves only if it is chosen. `(x | -x) >>> 31` is 1 unless x is 0.
 */
function choosing(group: GroupTable, number: number, reads: number): string {
  const bit = bitOf(number);
  return `
    at = ${finding(group, number)};
    known |= at - 1;
    count += code[at];
    why = (news${number >>> 5} & ${bit})
      | (changed & ${reads})
      | (code[at + ${CHANGES}] & againstWrites)
      | (code[at + ${COMMUTING}] & againstUpdates)
      | (code[at + ${STEP_PARTS}] & touched);
    chosen[end] = at;
    chosen[end + 1] = ${number};
    end += (((why | (0 - why)) >>> 31) & ((0 - code[at + ${KEPT}]) >>> 31)) << 1;`;
}

function finding({ axes }: GroupTable, number: number): string {
  if (axes.length === 0) return `group${number}.find(id)`;
  return `table${number}[${axes.map(({ component, distance }) => `id${component} * ${distance}`).join(" + ")}]`;
}
