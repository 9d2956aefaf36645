/**
 * Swaps adjacent levels in a copy of a decision diagram, for sifting.ts. A *sifting layer* holds the nodes of one
 * level. To swap two layers, the two-edge paths (upper label, lower label, child) below each upper node are regrouped
 * by their lower label. Each group becomes a new lower node, and equal nodes are merged.
 *
 * For example, an upper node with the paths (a, x, 1), (a, y, 2) and (b, x, 3) gets the edges x → {a → 1, b → 3} and
 * y → {a → 2}.
 *
 * Memory is reused, because V8 answers the allocation of large typed arrays with full garbage collections, which take
 * as long as the swaps.
 */

/** The nodes of one level. Node `n` has the edges from `starts[n]` to `starts[n + 1]`. */
export interface SiftingLayer {
  /** The position of the level in the original diagram. */
  readonly position: number;
  readonly starts: Int32Array;
  readonly labels: Int32Array;
  readonly children: Int32Array;
}

export function copyLayer({ position, starts, labels, children }: SiftingLayer): SiftingLayer {
  return { position, starts: starts.slice(), labels: labels.slice(), children: children.slice() };
}

export class LevelSwapper {
  /** The memory of the layers that `swap` returns. It is in use up to `end`. */
  private arena = new Int32Array(0);
  private end = 0;
  /**
   * The paths below the current upper node, in one linked list per lower label. `linkPaths` fills the lists, and
   * `takePaths` empties them. A path is three words: its upper label, its child, and a *link* to the next path. A link
   * is an offset plus 1, so that 0 ends a list.
   */
  private paths = new Int32Array(0);
  /** For each lower label, the link to the head of its list, which is the path added last. */
  private readonly lastPathByLabel: Int32Array;
  /** The lower labels below one upper node. */
  private readonly lowerLabels: Int32Array;
  /** A hash table of the numbers, plus 1, of the new lower nodes. Only the slots up to `mask` are in use. */
  private table = new Int32Array(0);
  private mask = 0;
  /** The number of new lower nodes. */
  private nodes = 0;

  /** Every label must be less than `labels`. */
  constructor(labels: number) {
    this.lastPathByLabel = new Int32Array(labels);
    this.lowerLabels = new Int32Array(labels);
  }

  /** Frees the memory of all layers that `swap` has returned, which makes them invalid. */
  release(): void {
    this.end = 0;
  }

  /** Returns two adjacent layers in the other order, or undefined if more than `maxPaths` paths lead through them. */
  swap(upper: SiftingLayer, lower: SiftingLayer, maxPaths: number): [SiftingLayer, SiftingLayer] | undefined {
    const paths = countPathsThrough(upper, lower);
    if (paths > maxPaths) return undefined;
    this.prepareFor(paths);
    const upperNodes = upper.starts.length - 1;
    const above = this.allocateLayer(lower.position, upperNodes, paths);
    const below = this.allocateLayer(upper.position, paths, paths);
    this.fill(upper, lower, above, below);
    return [truncateLayer(above, upperNodes), truncateLayer(below, this.nodes)];
  }

  /** Makes room for a swap of this many paths, and empties the hash table, which stays at most half full. */
  private prepareFor(paths: number): void {
    if (3 * paths > this.paths.length) this.paths = new Int32Array(6 * paths);
    const slots = 2 ** Math.ceil(Math.log2(2 * paths));
    if (slots > this.table.length) this.table = new Int32Array(slots);
    else this.table.fill(0, 0, slots);
    this.mask = slots - 1;
    this.nodes = 0;
  }

  private allocateLayer(position: number, nodes: number, edges: number): SiftingLayer {
    const starts = this.allocate(nodes + 1);
    starts[0] = 0;
    return { position, starts, labels: this.allocate(edges), children: this.allocate(edges) };
  }

  private allocate(length: number): Int32Array {
    if (this.end + length > this.arena.length) {
      // Earlier layers keep the old array alive.
      this.arena = new Int32Array(2 * (this.arena.length + length));
      this.end = 0;
    }
    this.end += length;
    return this.arena.subarray(this.end - length, this.end);
  }

  /** Builds the swapped layers `above` and `below` from the original layers `upper` and `lower`. */
  private fill(upper: SiftingLayer, lower: SiftingLayer, above: SiftingLayer, below: SiftingLayer): void {
    let edges = 0;
    for (let node = 0; node + 1 < upper.starts.length; node++) {
      const count = this.linkPaths(upper, lower, node);
      for (let at = 0; at < count; at++, edges++) {
        const label = this.lowerLabels[at]!;
        above.labels[edges] = label;
        above.children[edges] = this.takePaths(label, below);
      }
      above.starts[node + 1] = edges;
    }
  }

  /** Links the paths below a node in ascending order of their upper labels, and returns the number of lower labels. */
  private linkPaths(upper: SiftingLayer, { starts, labels, children }: SiftingLayer, node: number): number {
    const { paths, lastPathByLabel, lowerLabels } = this;
    let count = 0;
    let size = 0;
    // Each path goes to the head of its list, so the edges are taken backwards.
    for (let edge = upper.starts[node + 1]! - 1; edge >= upper.starts[node]!; edge--) {
      const child = upper.children[edge]!;
      for (let at = starts[child]!, end = starts[child + 1]!; at < end; at++, size += 3) {
        const label = labels[at]!;
        if (lastPathByLabel[label] === 0) lowerLabels[count++] = label;
        paths[size] = upper.labels[edge]!;
        paths[size + 1] = children[at]!;
        paths[size + 2] = lastPathByLabel[label]!;
        lastPathByLabel[label] = size + 1;
      }
    }
    lowerLabels.subarray(0, count).sort();
    return count;
  }

  /** Unlinks the paths with one lower label, and returns the node of `below` that has them as its edges. */
  private takePaths(label: number, below: SiftingLayer): number {
    const { paths, table, mask } = this;
    const { starts, labels, children } = below;
    // Write the edges after those of the last node. If an equal node exists, the next call overwrites them.
    const from = starts[this.nodes]!;
    let to = from;
    let hash = 1;
    for (let link = this.lastPathByLabel[label]!; link !== 0; to++) {
      const path = link - 1;
      const upperLabel = paths[path]!;
      const child = paths[path + 1]!;
      labels[to] = upperLabel;
      children[to] = child;
      hash = Math.imul(Math.imul(hash ^ upperLabel, 0x9e3779b1) ^ child, 0x85ebca6b);
      hash ^= hash >>> 15;
      link = paths[path + 2]!;
    }
    this.lastPathByLabel[label] = 0;
    let slot = hash & mask;
    while (table[slot] !== 0 && !hasEdges(below, table[slot]! - 1, from, to)) slot = (slot + 1) & mask;
    if (table[slot] === 0) {
      starts[++this.nodes] = to;
      table[slot] = this.nodes;
    }
    return table[slot]! - 1;
  }
}

/** Returns whether the edges of a node equal those in a range of its layer. */
function hasEdges({ starts, labels, children }: SiftingLayer, node: number, from: number, to: number): boolean {
  if (starts[node + 1]! - starts[node]! !== to - from) return false;
  for (let at = from, edge = starts[node]!; at < to; at++, edge++)
    if (labels[at] !== labels[edge] || children[at] !== children[edge]) return false;
  return true;
}

function countPathsThrough({ children }: SiftingLayer, { starts }: SiftingLayer): number {
  let count = 0;
  for (let at = 0; at < children.length; at++) count += starts[children[at]! + 1]! - starts[children[at]!]!;
  return count;
}

function truncateLayer({ position, starts, labels, children }: SiftingLayer, nodes: number): SiftingLayer {
  const edges = starts[nodes]!;
  return {
    position,
    starts: starts.subarray(0, nodes + 1),
    labels: labels.subarray(0, edges),
    children: children.subarray(0, edges),
  };
}
