/**
 * A breadth-first search on sets. Layer `d` holds the states whose shortest run has `d` steps. It is much slower than
 * saturation, which knows no depths, and is used to find shortest runs.
 */
import type { Sets } from "./sets.ts";
import { EMPTY } from "./store.ts";

export class Layers {
  readonly all: number[];
  /** The union of all layers. */
  visited: number;
  private readonly sets: Sets;

  constructor(sets: Sets) {
    this.sets = sets;
    this.visited = sets.initial();
    this.all = [this.visited];
  }

  get last(): number {
    return this.all.at(-1)!;
  }

  /** Returns the next layer without adding it. It is EMPTY if all states have been visited. */
  next(): number {
    return this.sets.store.minus(this.sets.image(this.last), this.visited);
  }

  add(layer: number): void {
    this.all.push(layer);
    this.visited = this.sets.store.union(this.visited, layer);
  }

  /** Returns the states of a shortest run to a state in the given layer, as the ids of their components. */
  runTo(state: readonly number[], depth: number): Int32Array[] {
    const { store, pairs, levels } = this.sets;
    const run = [state];
    for (let at = depth - 1; at >= 0; at--) {
      const steps = this.sets.image(this.all[at]!, pairs.labelling);
      const sources = pairs.sourcesOf(store, steps, store.setOf(run.at(-1)!));
      if (sources === EMPTY) throw new Error("a state of the decision diagram has no predecessor");
      run.push(store.pathIn(sources));
    }
    return run.reverse().map((path) => levels.idsOf(path));
  }

  move(moved: (node: number) => number): void {
    this.visited = moved(this.visited);
    for (const [depth, layer] of this.all.entries()) this.all[depth] = moved(layer);
  }
}
