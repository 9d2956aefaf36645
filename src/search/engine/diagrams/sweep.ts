/**
 * Computes a result for every node of a decision diagram, level by level from the bottom up. Unlike a recursion, this
 * *diagram sweep* can pause and collect garbage between any two nodes. Images (image.ts) are computed in this way.
 */

import type { Coroutine } from "../coroutine.ts";
import type { GcRoot } from "./gc-roots.ts";
import { type DiagramStore, EMPTY, END } from "./store.ts";

/** The number of nodes that are visited between pauses. */
const NODES_PER_PAUSE = 64;

export class BottomUpSweep implements GcRoot {
  /** The nodes of each level that is still needed, in ascending order. Garbage collection preserves that order. */
  private readonly nodes: Int32Array[];
  /** The results for the level below the current one, and for the current one. */
  private below: Int32Array = new Int32Array(0);
  private current: Int32Array = new Int32Array(0);

  constructor(store: DiagramStore, set: number) {
    this.nodes = store.listNodesByLevel(set).map((nodes) => Int32Array.from(nodes).sort());
  }

  /** Calls `visit` on every node, and returns the result for the root. Every result must itself be a node. */
  *run(visit: (node: number, position: number) => number): Coroutine<number> {
    const { nodes } = this;
    let visited = 0;
    for (let position = nodes.length - 1; position >= 0; position--) {
      // Forget all levels below the children's, so that they can be collected. `getResult` searches the last one.
      nodes.length = Math.min(nodes.length, position + 2);
      this.below = this.current;
      this.current = new Int32Array(nodes[position]!.length);
      for (let at = 0; at < this.current.length; at++) {
        this.current[at] = visit(nodes[position]![at]!, position);
        if (++visited % NODES_PER_PAUSE === 0) yield;
      }
    }
    return this.current[0] ?? EMPTY;
  }

  /** Returns the result for a child of the node that is being visited. The result for END is EMPTY. */
  getResult(child: number): number {
    if (child === END) return EMPTY;
    const nodes = this.nodes[this.nodes.length - 1]!;
    let low = 0;
    for (let high = nodes.length - 1; low < high;) {
      const middle = (low + high) >> 1;
      if (nodes[middle]! < child) low = middle + 1;
      else high = middle;
    }
    return this.below[low]!;
  }

  move(moved: (node: number) => number): void {
    for (const all of [...this.nodes, this.below, this.current])
      for (let at = 0; at < all.length; at++) all[at] = moved(all[at]!);
  }
}
