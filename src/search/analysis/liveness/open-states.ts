/**
 * Tracks the states of an exhaustive search for one progress property. liveness.ts runs the algorithm, and this file
 * holds its marks.
 *
 * A property has three conditions: its *trigger* (`from`, or else being an initial state), its *goal*, which must
 * follow, and its *exemption* (`unless`). An *open state* neither satisfies the goal nor is exempt. It is *live* while
 * it may still be part of a violation (as in "live candidate", not "liveness holds"), and is *discharged* once it is
 * known not to be.
 */
import type { Eventual, Possible } from "../../../modelling/define/liveness.ts";
import { sometimes } from "../../../modelling/define/property.ts";
import type { PropertyResult } from "../../../verdict/result.ts";
import { PropertyEvaluator } from "../../engine/evaluation/evaluator.ts";
import { type EventWithFairness, getFairnessAssumption } from "../../engine/event-attributes.ts";
import { NO_PARENT } from "../../engine/visited.ts";
import { findPathTo, type StateGraph, type StatePredicate } from "../state-graph.ts";

type ProgressGoal<State> = Pick<Eventual<State>, "name" | "goal" | "unless" | "from" | "isPersistent">;

/** Returns a property's goal, exemption and trigger as witnesses, so that an evaluator can cache their results. */
export function createGoalWitnesses<State>({ name, goal, unless, from = () => false }: ProgressGoal<State>) {
  return [sometimes(name, goal), sometimes(name, unless), sometimes(name, from)];
}

/** The indices of those witnesses. */
export const GOAL = 0;
export const EXEMPT = 1;
export const TRIGGERED = 2;

/** The bits of a state's mark. An open state neither satisfies the goal nor is exempt. */
const OPEN = 1;
const LIVE = 2;

/** Special predecessors in `visitInOrder`: not yet reached, or reached along the search's own parent chain. */
const UNKNOWN = 0;
const VIA_SEARCH_PARENTS = -1;

/** An infinite run that violates a liveness property. */
export interface ExplicitLasso {
  /** The states from an initial state to the start of the loop. */
  readonly prefix: readonly number[];
  /** The steps of the loop. It is empty if the run terminates at the end of the prefix. */
  readonly loop: readonly { readonly event: EventWithFairness; readonly to: number }[];
}

/** Either a violation, or the fields of the result that describe to what extent the property holds. */
export type LivenessFinding =
  /** For `possible`: the first state from which the goal is unreachable. */
  | { readonly lostIn: number }
  | { readonly lasso: ExplicitLasso }
  | Pick<PropertyResult, "status" | "restsOn" | "cutOff" | "saysNothing">;

export class OpenStates<State> {
  readonly property: Possible<State> | Eventual<State>;
  /** Evaluates the goal, the exemption and the trigger. */
  readonly evaluator: PropertyEvaluator<State>;
  /** Whether the goal must stay true. A violating loop then needs only one open state, and may pass through others. */
  readonly isPersistent: boolean;
  /** Undefined until the property is decided. */
  outcome: LivenessFinding | undefined;
  /** The number of live states. */
  liveCount = 0;
  /** Whether a run may terminate in an open state that has no live successors. */
  hasEnd = false;
  /** Whether any state satisfies the goal, is exempt, or is open and triggers the property, respectively. */
  isReached = false;
  isExempt = false;
  isTriggered = false;
  /** The names of the fairness assumptions used to discharge states, other than eventual message delivery. */
  readonly restsOn = new Set<string>();
  private readonly marks: Uint8Array;
  readonly graph: StateGraph<State>;

  constructor(graph: StateGraph<State>, property: Possible<State> | Eventual<State>) {
    this.graph = graph;
    this.property = property;
    this.isPersistent = (property as ProgressGoal<State>).isPersistent === true;
    this.evaluator = new PropertyEvaluator(graph.search.space, createGoalWitnesses(property));
    this.marks = new Uint8Array(graph.search.visited.size);
  }

  readonly isOpen = (state: number): boolean => (this.marks[state]! & OPEN) !== 0;

  /**
   * Returns whether a state has yet to be discharged. For `possible`, this means that no path to the goal is known.
   * For a liveness property, it means that a violating run might stay among such states forever. Only open states are
   * live, unless the goal is persistent.
   */
  readonly isLive = (state: number): boolean => (this.marks[state]! & LIVE) !== 0;

  is(condition: typeof GOAL | typeof EXEMPT | typeof TRIGGERED, state: number): boolean {
    const { visited, space } = this.graph.search;
    return this.isRow(condition, visited.rows, state * space.layout.words);
  }

  /** Like `is`, for the state whose packed row begins at the offset `base` of `rows`. */
  private isRow(condition: number, rows: Int32Array, base: number): boolean {
    // The evaluator says that a witness "fails" where its condition is true.
    return this.evaluator.fails(this.evaluator.properties[condition]!, rows, base);
  }

  private readonly classifyRow = (rows: Int32Array, base: number) => {
    if (this.isRow(GOAL, rows, base)) return "goal";
    return this.isRow(EXEMPT, rows, base) ? "exempt" : "open";
  };

  /** Returns whether a state triggers the property, so that the goal must eventually follow. */
  triggers(state: number): boolean {
    const isOnce = (this.property as ProgressGoal<State>).from === undefined;
    return isOnce ? this.graph.search.visited.parents[state] === NO_PARENT : this.is(TRIGGERED, state);
  }

  /** Classifies a state. Must be called on every state, in order, before any other method is used. */
  classify(state: number): void {
    const { visited, space, reduction } = this.graph.search;
    const { rows, parents } = visited;
    const base = state * space.layout.words;
    const kind = this.classifyRow(rows, base);
    reduction?.symmetry?.checkGoalIsSymmetric(this.property.name, rows, base, this.classifyRow);
    if (kind === "goal") this.isReached = true;
    if (kind === "exempt") this.isExempt = true;
    if (kind === "open" && this.triggers(state)) this.isTriggered = true;
    if (kind === "open" || this.isPersistent) {
      this.marks[state] = kind === "open" ? OPEN | LIVE : LIVE;
      this.liveCount++;
    } else if (this.property.kind === "possible") {
      // This state satisfies the goal or is exempt, so all states on the path to it can reach such a state.
      this.dischargePathTo(parents[state]!);
    }
  }

  /** Discharges a state that can reach the goal, along with its ancestors. */
  dischargePathTo(state: number): void {
    const { parents } = this.graph.search.visited;
    for (let at = state; at !== NO_PARENT && this.isLive(at); at = parents[at]!) this.discharge(at);
  }

  discharge(state: number): void {
    this.marks[state]! &= ~LIVE;
    this.liveCount--;
  }

  /**
   * Records the assumption that one of these events eventually happens, under the name of the first. Nothing is
   * recorded if one of them is a delivery, which is always assumed and has no name.
   */
  assume(events: readonly EventWithFairness[]): void {
    const assumptions = events.map(getFairnessAssumption);
    if (assumptions.every((name) => name !== undefined)) this.restsOn.add(assumptions[0]!);
  }

  /**
   * Yields the states that are reachable from a trigger state without leaving the given set, in order of distance from
   * an initial state. `path` returns the states of such a run, starting with the initial state.
   */
  *visitInOrder(isWithin: StatePredicate): Generator<{ state: number; depth: number; path: () => number[] }> {
    const { successorsOf, search } = this.graph;
    const { size, parents } = search.visited;
    /** For each state, its predecessor plus 1, or UNKNOWN or VIA_SEARCH_PARENTS. */
    const before = new Int32Array(size);
    const buildPathTo = (end: number) => {
      const within: number[] = [];
      let at = end;
      for (; before[at] !== VIA_SEARCH_PARENTS; at = before[at]! - 1) within.push(at);
      return [...findPathTo(search, at), ...within.reverse()];
    };
    const enter = (state: number, from: number, level: number[]) => {
      if (before[state] !== UNKNOWN || !isWithin(state)) return;
      // Only a trigger state may begin the part of a run that stays within the set.
      if (from === VIA_SEARCH_PARENTS && !this.triggers(state)) return;
      before[state] = from;
      level.push(state);
    };
    // A breadth-first search. Each level has the successors of the previous one, and the trigger states at that depth.
    let level: number[] = [];
    let next = 0;
    for (let depth = 0, levelEnd = 0; level.length > 0 || next < size; depth++) {
      // States are numbered level by level, so the states whose parents precede `levelEnd` form the next level.
      for (; next < size && parents[next]! < levelEnd; next++) enter(next, VIA_SEARCH_PARENTS, level);
      levelEnd = next;
      const further: number[] = [];
      for (const state of level) {
        yield { state, depth, path: () => buildPathTo(state) };
        for (const to of successorsOf(state)) enter(to, state + 1, further);
      }
      level = further;
    }
  }
}
