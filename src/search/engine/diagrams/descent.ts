/**
 * Finds some run to a reached state in a decision diagram, without the breadth-first layers that a shortest run needs.
 * The search (search.ts) uses it to get a first counterexample quickly.
 *
 * Labels (levels.ts) are numbered in the order of discovery, so a state with a lower sum of labels, its *height*, tends
 * to be nearer to the start. The *descent* walks backwards within the reached states: a breadth-first search on sets
 * leads to the nearest lower state, and begins again there. Most of these searches take one step, and cycles cannot
 * trap the walk, because the height keeps falling.
 *
 * It follows only the steps that are already known (known-steps.ts). Computing all steps instead would run reducers
 * on states that the search has not expanded yet, which may throw. It would also give ids to new values, and so change
 * which shortest run is reported later.
 *
 * A set is the number of its root node (store.ts). `makePath` turns a state into a set, and `pickPath` picks a state.
 */

import { sum } from "../../../base/numbers.ts";
import type { Coroutine } from "../coroutine.ts";
import { NodeHandle } from "./gc-roots.ts";
import { KnownSteps } from "./known-steps.ts";
import type { EncodedRun } from "./layers.ts";
import type { StateSets } from "./state-sets.ts";
import { type DiagramStore, EDGES, EMPTY, END } from "./store.ts";

type LabelPath = readonly number[];

/** Where a run must end: in one of `states` or, if `successors` is set, with a step from there to one of these. */
export interface RunTarget {
  readonly states: number;
  readonly successors?: number;
}

/**
 * Returns a run from one of the `initial` states to `end` that stays in `within` until its last step, or undefined if
 * the known steps form none. The caller must protect `within` from garbage collection.
 */
export function* findAnyRunTo(
  sets: StateSets,
  within: NodeHandle,
  end: RunTarget,
  initial = sets.buildInitialSet(),
): Coroutine<EncodedRun | undefined> {
  const { store } = sets;
  const steps = new KnownSteps(store, sets.relation.changes);
  const starts = new NodeHandle(initial);
  const backwards = findLastStates(store, steps, end);
  if (backwards === undefined) return undefined;
  while (store.intersection(store.makePath(backwards.at(-1)!), starts.node) === EMPTY) {
    const earlier = yield* descend(sets, steps, within, starts, backwards.at(-1)!);
    if (earlier === undefined) return undefined;
    backwards.push(...earlier);
  }
  return backwards.reverse().map((path) => sets.levels.toIds(path));
}

/** Returns the last state of a run, followed by the one before it if the last step matters. */
function findLastStates(
  store: DiagramStore,
  steps: KnownSteps,
  { states, successors }: RunTarget,
): LabelPath[] | undefined {
  if (successors === undefined) return [store.pickPath(states)];
  if (successors === EMPTY) return undefined;
  const last = store.pickPath(successors);
  const sources = steps.findBetween(states, store.makePath(last), "sources");
  return sources === EMPTY ? undefined : [last, store.pickPath(sources)];
}

/** Returns the states on the way back from a state to the nearest one that is initial or lower. */
function* descend(
  sets: StateSets,
  steps: KnownSteps,
  within: NodeHandle,
  initial: NodeHandle,
  start: LabelPath,
): Coroutine<LabelPath[] | undefined> {
  const { store } = sets;
  const layers = [new NodeHandle(store.makePath(start))];
  const visited = new NodeHandle(layers[0]!.node);
  for (;;) {
    sets.collectIfDue(initial, visited, ...layers);
    yield;
    const predecessors = steps.findBetween(within.node, layers.at(-1)!.node, "sources");
    const next = store.minus(predecessors, visited.node);
    if (next === EMPTY) return undefined;
    const arrived = store.intersection(next, initial.node);
    const lowest = findLowestState(store, arrived === EMPTY ? next : arrived);
    if (arrived !== EMPTY || sum(lowest) < sum(start)) return traceThroughLayers(store, steps, layers.slice(1), lowest);
    layers.push(new NodeHandle(next));
    visited.node = store.union(visited.node, next);
  }
}

/** Returns one state of each layer and then `earliest`, such that each is a successor of the next. */
function traceThroughLayers(
  store: DiagramStore,
  steps: KnownSteps,
  layers: readonly NodeHandle[],
  earliest: LabelPath,
): LabelPath[] {
  const forwards = [earliest];
  for (const { node } of layers.toReversed()) {
    const successors = steps.findBetween(store.makePath(forwards.at(-1)!), node, "targets");
    forwards.push(store.pickPath(successors));
  }
  return forwards.reverse();
}

/** Returns a state with the least height in a set that is not empty. */
export function findLowestState(store: DiagramStore, set: number): LabelPath {
  const { words } = store;
  /** For each node, the least height of its paths, and the edge with which such a path starts. */
  const known = new Map([[END, { height: 0, edge: 0 }]]);
  const findBestEdge = (node: number): { height: number; edge: number } =>
    known.getOrInsertComputed(node, () => {
      let best = { height: Number.POSITIVE_INFINITY, edge: 0 };
      for (let edge = node + EDGES, end = store.endOf(node); edge < end; edge += 2) {
        const height = words[edge]! + findBestEdge(words[edge + 1]!).height;
        if (height < best.height) best = { height, edge };
      }
      return best;
    });
  const path: number[] = [];
  for (let node = set; node !== END;) {
    const { edge } = findBestEdge(node);
    path.push(words[edge]!);
    node = words[edge + 1]!;
  }
  return path;
}
