/**
 * A breadth-first search on decision diagrams. The *breadth-first layer* `d` is the set of states whose shortest run
 * has `d` steps. This is much slower than saturation (saturation.ts), which knows no depths, so it is used to find
 * shortest runs. Every set is the number of its root node (store.ts).
 */

import type { Coroutine } from "../coroutine.ts";
import { type GcRoot, NodeHandle } from "./gc-roots.ts";
import type { StateSets } from "./state-sets.ts";
import { EMPTY } from "./store.ts";

/** The states of a run, each as the ids of its components. */
export type EncodedRun = readonly Int32Array[];

export class BreadthFirstLayers implements GcRoot {
  readonly all: number[];
  /** The union of all layers. */
  visited: number;
  private readonly sets: StateSets;

  constructor(sets: StateSets) {
    this.sets = sets;
    this.visited = sets.buildInitialSet();
    this.all = [this.visited];
  }

  get last(): number {
    return this.all.at(-1)!;
  }

  /** Returns the next layer without adding it. It is EMPTY if all states have been visited. */
  computeNext(): number {
    return this.sets.store.minus(this.sets.computeImage(this.last), this.visited);
  }

  /** Adds the next layer, and returns whether there was one. */
  *grow(next = this.computeNext()): Coroutine<boolean> {
    if (next === EMPTY) return false;
    this.all.push(next);
    this.visited = this.sets.store.union(this.visited, next);
    // This may collect garbage, so the caller must hold the layers as a root (gc-roots.ts).
    this.sets.collectIfDue();
    yield;
    return true;
  }

  /**
   * Returns a shortest run to a state in the last layer. `path` may instead encode a step from such a state, with a
   * pair (before, after) as the label of each level that changes (pairs.ts). The run then ends with that step.
   */
  buildRunTo(path: readonly number[]): EncodedRun {
    const { store, pairs, levels } = this.sets;
    const isStep = path.some((label) => pairs.getBefore(label) !== pairs.getAfter(label));
    const backwards = [...(isStep ? [path.map(pairs.getAfter)] : []), path.map(pairs.getBefore)];
    for (const layer of this.all.slice(0, -1).reverse()) {
      // Among all steps from this layer, pick one that leads to the earliest state so far.
      const steps = this.sets.computeImage(layer, pairs.labelling);
      const sources = pairs.findSources(steps, store.makePath(backwards.at(-1)!));
      if (sources === EMPTY) throw new Error("a state of the decision diagram has no predecessor");
      backwards.push(store.pickPath(sources));
    }
    return backwards.reverse().map((state) => levels.toIds(state));
  }

  move(moved: (node: number) => number): void {
    this.visited = moved(this.visited);
    for (const [depth, layer] of this.all.entries()) this.all[depth] = moved(layer);
  }
}

/** Returns a shortest run to any state of a set of reachable states. */
export function* findShortestRunInto(sets: StateSets, set: number): Coroutine<EncodedRun> {
  const { store } = sets;
  const target = new NodeHandle(set);
  const layers = new BreadthFirstLayers(sets);
  let hasGrown = true;
  while (hasGrown) {
    const arrived = store.intersection(layers.last, target.node);
    if (arrived !== EMPTY) return layers.buildRunTo(store.pickPath(arrived));
    hasGrown = yield* sets.runHolding([target, layers], layers.grow());
  }
  throw new Error("no run leads to a state of the decision diagram");
}
