/**
 * A walk on integer-encoded states, which shares the search's interner and property evaluator. A step or a verdict is
 * computed once and then looked up. This is many times faster than running the model as long as values repeat, and
 * several times slower when they do not.
 */
import { sum } from "../../base/numbers.ts";
import type { Fairness } from "../../define/liveness.ts";
import type { Evaluable } from "../../define/property.ts";
import type { Effect, System } from "../../define/system.ts";
import type { Value } from "../../define/value.ts";
import { Evaluator } from "../../engine/evaluation/evaluator.ts";
import { GroupTable } from "../../engine/group-table.ts";
import { Steps } from "../../engine/single-steps.ts";
import { Space } from "../../engine/space.ts";
import type { KnownEvent } from "../../engine/traits.ts";
import { type Block, Walk, type WalkEvaluator } from "./walk.ts";

/** Rough sizes in bytes, including everything that is cached along with each item. */
const VALUE = 1500;
const BLOCK = 300;

export class CachedWalk<State> extends Walk<State, number> {
  readonly space: Space<State>;
  /** The current and previous states as packed rows, which is how the evaluator reads them. */
  row = new Int32Array(0);
  rowBefore = new Int32Array(0);
  private readonly steps: Steps<State>;
  private readonly ids: Int32Array;
  private readonly idsBefore: Int32Array;
  /** The index of the current run's initial state, and the ids of all initial states. */
  private initial = 0;
  private readonly starts: readonly Int32Array[];
  /** Each group's table maps the ids that it reads to an index in `known`, plus 1. */
  private readonly tables: readonly GroupTable[];
  private readonly known: Block<number>[] = [];
  /** Fingerprints by component and id. */
  private readonly hashesById: readonly number[][];
  private readonly evaluators: Evaluator<State>[] = [];

  constructor(system: System<State>) {
    const space = new Space(system);
    const steps = new Steps(space, "sparse");
    super(system, steps.events);
    this.space = space;
    this.steps = steps;
    this.ids = new Int32Array(system.components.length);
    this.idsBefore = new Int32Array(system.components.length);
    this.starts = system.initial.map((values) => space.idsOf(values));
    this.tables = system.groups.map(({ reads }) => new GroupTable(reads));
    this.hashesById = system.components.map(() => []);
  }

  get bytes(): number {
    const verdicts = sum(this.evaluators.map(({ bytes }) => bytes));
    return VALUE * this.space.interner.values.length + BLOCK * this.known.length + verdicts;
  }

  /** `inner` is the search's evaluator, from which warnings about properties are derived. */
  evaluatorOf(properties: readonly Evaluable<State>[]): WalkEvaluator<State> & { readonly inner: Evaluator<State> } {
    const inner = new Evaluator(this.space, properties);
    this.evaluators.push(inner);
    /** The initial states that have been evaluated since the properties were last reset. */
    const evaluated = new Set<number>();
    return {
      inner,
      properties: inner.properties,
      evaluate: () => (this.depth === 0 ? this.evaluateStart(inner, evaluated) : this.evaluateStep(inner)),
      decides: (property) => inner.fails(inner.properties[property]!, this.row, 0),
      startAfresh: () => {
        evaluated.clear();
        inner.startAfresh();
      },
      continueFrom: (others) => {
        evaluated.clear();
        inner.continueFrom(others);
      },
    };
  }

  /** An initial state affects every part of every property, which costs as much as the rest of a short run. */
  private evaluateStart(evaluator: Evaluator<State>, evaluated: Set<number>): boolean {
    if (evaluated.has(this.initial)) return false;
    const isViolated = evaluator.evaluateState(0, this.row, 0, evaluator.allParts);
    evaluated.add(this.initial);
    return isViolated;
  }

  private evaluateStep(evaluator: Evaluator<State>): boolean {
    const { row, rowBefore } = this;
    const { generation } = evaluator.readSets;
    let affected = evaluator.affectedBy(row, 0, rowBefore, 0);
    const onStep = evaluator.evaluatesSteps && evaluator.evaluateStep(0, rowBefore, 0, row, 0, affected);
    if (evaluator.readSets.generation !== generation) affected = evaluator.affectedBy(row, 0, rowBefore, 0);
    return evaluator.evaluateState(0, row, 0, affected) || onStep;
  }

  changes(step: number): boolean {
    return this.steps.changes(step, this.ids);
  }

  fairEventsIn(values: readonly Value[]): ReadonlyMap<KnownEvent, Fairness> {
    const ids = this.space.idsOf(values);
    const fair = new Map<KnownEvent, Fairness>();
    for (const group of this.system.groups.keys())
      this.steps.visit(group, ids, (event) => event.fairness && fair.set(event, event.fairness));
    return fair;
  }

  protected enter(initial: number): void {
    const { ids } = this;
    this.initial = initial;
    ids.set(this.starts[initial]!);
    this.idsBefore.set(ids);
    for (let component = 0; component < ids.length; component++) this.setTo(component, ids[component]!);
    this.pack();
  }

  protected apply(step: number): void {
    const { ids, idsBefore, row, rowBefore } = this;
    const { layout } = this.space;
    for (let component = 0; component < ids.length; component++) idsBefore[component] = ids[component]!;
    for (let word = 0; word < row.length; word++) rowBefore[word] = row[word]!;
    this.steps.take(step, ids);
    let fits = true;
    for (let component = 0; component < ids.length; component++) {
      const id = ids[component]!;
      if (id === idsBefore[component]) continue;
      this.setTo(component, id);
      fits &&= layout.fits(component, id);
      const word = layout.word[component]!;
      row[word] = (row[word]! & ~layout.field[component]!) | (id << layout.shift[component]!);
    }
    if (!fits) this.pack();
  }

  private setTo(component: number, id: number): void {
    const { values } = this.space.domains[component]!;
    const hashes = this.hashesById[component]!;
    while (hashes.length <= id) hashes.push(this.fingerprints.of(component, values[hashes.length]) ?? 0);
    this.set(component, values[id], hashes[id]!);
  }

  /** Packs both states, after widening the layout if they do not fit. */
  private pack(): void {
    const { space, ids } = this;
    if (!ids.every((id, component) => space.layout.fits(component, id))) space.relayout(space.fittingLayout());
    const { words } = space.layout;
    if (this.row.length !== words) {
      this.row = new Int32Array(words);
      this.rowBefore = new Int32Array(words);
    }
    space.layout.pack(this.idsBefore, this.rowBefore, 0);
    space.layout.pack(ids, this.row, 0);
  }

  protected lookUp(group: number): Block<number> {
    const { ids, known } = this;
    const table = this.tables[group]!;
    const found = table.find(ids);
    if (found > 0) return known[found - 1]!;
    const block = this.computeBlock(group);
    table.add(ids, known.length);
    table.put(ids, known.push(block));
    return block;
  }

  protected stepOf(effect: Effect): number {
    return this.steps.stepOf(effect);
  }
}
