/**
 * A backward reachability search on decision diagrams, for `possible` and liveness properties. Every set of states or
 * steps is passed as the number of its root node (store.ts).
 */

import type { Coroutine } from "../coroutine.ts";
import { NodeHandle } from "./gc-roots.ts";
import type { StateSets } from "./state-sets.ts";
import { EMPTY } from "./store.ts";

/**
 * Returns the states of `set` from which no path through `set` leads to a state of `targets`. `allSteps` is the set of
 * steps to follow, encoded as in pairs.ts.
 */
export function* findStatesUnableToReach(
  sets: StateSets,
  allSteps: number,
  set: number,
  targets: number,
): Coroutine<number> {
  const { store, pairs } = sets;
  // Handles keep their sets valid across a garbage collection.
  const steps = new NodeHandle(pairs.filterBySource(allSteps, set));
  const unable = new NodeHandle(set);
  const frontier = new NodeHandle(targets);
  while (frontier.node !== EMPTY && unable.node !== EMPTY) {
    frontier.node = store.intersection(pairs.findSources(steps.node, frontier.node), unable.node);
    unable.node = store.minus(unable.node, frontier.node);
    sets.collectIfDue(steps, unable, frontier);
    yield;
  }
  return unable.node;
}
