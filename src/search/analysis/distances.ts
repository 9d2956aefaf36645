/**
 * Computes the shortest distance, in steps, from every state of an explicit search to every *aim*: the violation of a
 * property, a witness, or the goal of a `possible` property. Each distance takes one byte.
 */
import { isEvaluable, type Property, sometimes } from "../../modelling/define/property.ts";
import type { Value } from "../../modelling/values/value.ts";
import { PropertyEvaluator } from "../engine/evaluation/evaluator.ts";
import { growArray } from "../engine/memory.ts";
import type { ExplicitSearch } from "../engine/search.ts";
import { createStateGraph, findStateNumber } from "./state-graph.ts";

export interface DistanceTarget {
  readonly name: string;
  readonly kind: "violation" | "witness" | "goal";
}

const AIM_KINDS = { always: "violation", step: "violation", sometimes: "witness", possible: "goal" } as const;

/** Marks an aim to which the search found no path. */
export const NEVER = 255;
/** The largest distance that can be stored. Longer distances saturate at this value. */
const MAX_DISTANCE = 254;

/** The number of states to which distances are propagated between yields. */
const STRIDE = 1024;

interface TargetDistances<State> {
  readonly aim: DistanceTarget;
  /** Evaluates the aim's conditions, any one of which suffices. They apply to steps if `isOfSteps`, else to states. */
  readonly evaluator: PropertyEvaluator<State>;
  readonly isOfSteps: boolean;
  /** Indexed by state. */
  readonly distances: Uint8Array;
}

export class DistanceMap<State> {
  readonly aims: readonly DistanceTarget[];
  /** Whether the search was exhaustive, in which case an aim with no distance is unreachable. */
  readonly isComplete: boolean;
  readonly states: number;
  private readonly search: ExplicitSearch<State>;
  private readonly measured: readonly TargetDistances<State>[];

  constructor(search: ExplicitSearch<State>, properties: readonly Property<State>[]) {
    this.search = search;
    this.isComplete = search.isComplete;
    this.states = search.coverage.distinct;
    this.measured = properties.flatMap((property) => {
      const { name, kind } = property;
      // Liveness and terminal-state properties concern whole runs, so they have no distance.
      if (!isEvaluable(property) && property.kind !== "possible") return [];
      const conditions = isEvaluable(property)
        ? [property]
        : [sometimes(name, property.goal), sometimes(name, property.unless)];
      return {
        aim: { name, kind: AIM_KINDS[property.kind] },
        evaluator: new PropertyEvaluator(search.space, conditions),
        isOfSteps: kind === "step",
        distances: new Uint8Array(search.visited.size).fill(NEVER),
      };
    });
    this.aims = this.measured.map(({ aim }) => aim);
  }

  /** Computes all distances, yielding periodically. */
  *prepare(): Generator<void, void> {
    const { search, measured } = this;
    const { size } = search.visited;
    const { successorsOf } = createStateGraph(search);
    /** The adjacency lists of all states, concatenated, and the offset at which each state's list starts. */
    let targets = new Int32Array(size);
    const starts = new Int32Array(size + 1);
    let steps = 0;
    for (let state = 0; state < size; state++) {
      // Evaluating a `recovers` property takes a whole run, so even a few states may take long.
      yield;
      for (const each of measured) if (!each.isOfSteps && this.isMet(each, state, state)) each.distances[state] = 0;
      const next = successorsOf(state);
      for (const each of measured)
        if (each.isOfSteps && next.some((to) => this.isMet(each, state, to))) each.distances[state] = 1;
      if (steps + next.length > targets.length) targets = growArray(targets, 2 * (steps + next.length));
      targets.set(next, steps);
      starts[state] = steps;
      steps += next.length;
    }
    starts[size] = steps;
    for (const { distances } of measured) yield* propagateDistances(distances, starts, targets);
  }

  /** Returns the distance from a state to each aim, or undefined if the search did not visit the state. */
  getDistancesFrom(values: readonly Value[]): readonly number[] | undefined {
    const state = this.find(values);
    return state < 0 ? undefined : this.measured.map(({ distances }) => distances[state]!);
  }

  /** Like `getDistancesFrom`, but considers only paths whose first step leads to `after`. */
  getDistancesThrough(values: readonly Value[], after: readonly Value[]): readonly number[] | undefined {
    const state = this.find(values);
    const next = this.find(after);
    if (state < 0 || next < 0) return undefined;
    return this.measured.map((each) => {
      if (each.isOfSteps && this.isMet(each, state, next)) return 1;
      const steps = each.distances[next]!;
      return steps === NEVER ? NEVER : Math.min(MAX_DISTANCE, steps + 1);
    });
  }

  /** Returns whether a step between two states meets an aim. To test a single state, pass it twice. */
  private isMet({ evaluator }: TargetDistances<State>, from: number, to: number): boolean {
    const { visited, space } = this.search;
    const { rows } = visited;
    const { words } = space.layout;
    try {
      // `fails` also means that a witness is satisfied. States are packed rows of `words` integers each.
      return evaluator.properties.some((tracked) => evaluator.fails(tracked, rows, from * words, rows, to * words));
    } catch {
      // A property that throws counts as violated.
      return true;
    }
  }

  /** Returns the number of a state, or -1 if it was not visited. */
  private find(values: readonly Value[]): number {
    return findStateNumber(this.search, this.search.space.toIds(values));
  }
}

/**
 * Propagates the distance to an aim to all states. `distance` must be seeded with 0 for states that meet the aim, and
 * with 1 for states that have a step that meets it.
 */
function* propagateDistances(distance: Uint8Array, starts: Int32Array, targets: Int32Array): Generator<void, void> {
  const last = distance.length - 1;
  // Most edges lead to higher-numbered states, but some lead back. Alternating the sweep direction needs few passes.
  for (let pass = 0, isChanged = true; isChanged; pass++) {
    isChanged = false;
    for (let count = 0; count <= last; count++) {
      if (count % STRIDE === 0) yield;
      const state = pass % 2 === 0 ? last - count : count;
      let nearest = NEVER;
      for (let at = starts[state]!; at < starts[state + 1]!; at++) nearest = Math.min(nearest, distance[targets[at]!]!);
      if (nearest === NEVER) continue;
      const viaNearest = Math.min(MAX_DISTANCE, nearest + 1);
      if (viaNearest >= distance[state]!) continue;
      distance[state] = viaNearest;
      isChanged = true;
    }
  }
}
