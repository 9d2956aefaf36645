/**
 * Finds a better order of the levels of the decision diagrams by sifting (Rudell, ICCAD 1993), for exploration.ts. It
 * works on a copy of a diagram, with one sifting layer per level (swapper.ts). Each level in turn is moved through the
 * copy by swapping it with its neighbours, and is left where the steps are cheapest. A step has to traverse all nodes
 * between its highest and lowest levels, so its cost is the size of that part of the diagram.
 *
 * The size of the whole diagram would be a poor measure. It can place a small level far from the nodes that use it,
 * which multiplies the work.
 */
import { sum } from "../../../base/numbers.ts";
import type { Coroutine } from "../coroutine.ts";
import type { DiagramLevel } from "./levels.ts";
import { type DiagramStore, EDGES } from "./store.ts";
import { copyLayer, LevelSwapper, type SiftingLayer } from "./swapper.ts";

/** For each round, the number of adjacent levels that move together. Levels that belong together rarely move alone. */
const BLOCK_LENGTHS = [1, 2, 4, 1];
/** Another round follows if the last one left less than this share of the cost. */
const MIN_PROGRESS_RATIO = 0.9;
/** A block stops moving in one direction once the cost exceeds the lowest one so far by this factor. */
const MAX_COST_GROWTH = 1.1;

const sizeOf = ({ starts, labels }: SiftingLayer) => starts.length + labels.length;
const sumSizes = (layers: readonly SiftingLayer[]) => sum(layers.map(sizeOf));

/**
 * Returns the current positions in the best order found for a set, and the factor by which that lowers the cost. Each
 * footprint has the levels that some step reads or changes.
 */
export function* findBetterOrder(
  store: DiagramStore,
  set: number,
  footprints: readonly (readonly DiagramLevel[])[],
): Coroutine<{ readonly positions: number[]; readonly gain: number }> {
  const original = copyToLayers(store, set);
  const maxLabel = original.reduce((largest, { labels }) => labels.reduce(pickLarger, largest), 0);
  const swapper = new LevelSwapper(maxLabel + 1);
  const computeCost = (layers: readonly SiftingLayer[]) => computeStepCost(footprints, layers);
  let best = original;
  for (const length of BLOCK_LENGTHS) {
    const before = computeCost(best);
    // A layer's `position` is its place in the original diagram, and so identifies it while it moves.
    const largestFirst = best.toSorted((a, b) => sizeOf(b) - sizeOf(a));
    for (const { position } of largestFirst) {
      const from = best.findIndex((layer) => layer.position === position);
      if (from + length <= best.length) best = sift(best, { from, length }, swapper, computeCost);
      yield;
    }
    if (computeCost(best) > MIN_PROGRESS_RATIO * before) break;
  }
  // Without any steps, both costs are 0, and their ratio is NaN.
  const gain = computeCost(original) / computeCost(best) || 1;
  return { positions: best.map(({ position }) => position), gain };
}

const pickLarger = (a: number, b: number) => Math.max(a, b);

/** Returns the sum, over all footprints, of the size of the layers from the footprint's highest to its lowest. */
function computeStepCost(footprints: readonly (readonly DiagramLevel[])[], layers: readonly SiftingLayer[]): number {
  /** For each original position, the size of all layers above its layer, and that size including its layer. */
  const above: number[] = [];
  const through: number[] = [];
  let size = 0;
  for (const layer of layers) {
    above[layer.position] = size;
    size += sizeOf(layer);
    through[layer.position] = size;
  }
  let cost = 0;
  for (const levels of footprints) {
    let from = size;
    let to = 0;
    for (const { position } of levels) {
      from = Math.min(from, above[position]!);
      to = Math.max(to, through[position]!);
    }
    cost += Math.max(0, to - from);
  }
  return cost;
}

/** Adjacent layers that move together. */
interface LayerBlock {
  readonly from: number;
  readonly length: number;
}

/** Returns the layers with a block in its best place. */
function sift(
  start: readonly SiftingLayer[],
  block: LayerBlock,
  swapper: LevelSwapper,
  computeCost: (layers: readonly SiftingLayer[]) => number,
): readonly SiftingLayer[] {
  let best = { layers: start, cost: computeCost(start) };
  for (const direction of [1, -1] as const)
    for (const layers of moveBlock(start, block, direction, swapper)) {
      const cost = computeCost(layers);
      if (cost < best.cost) best = { layers: [...layers], cost };
      else if (cost > MAX_COST_GROWTH * best.cost) break;
    }
  // Swapped layers live in the swapper's memory, which `release` frees, so they must be copied first.
  const bestLayers = best.layers.map((layer, at) => (layer === start[at] ? layer : copyLayer(layer)));
  swapper.release();
  return bestLayers;
}

/** Moves a block down (1) or up (-1) while the swaps stay small, and yields the layers after each place. */
function* moveBlock(
  start: readonly SiftingLayer[],
  { from, length }: LayerBlock,
  direction: 1 | -1,
  swapper: LevelSwapper,
): Generator<readonly SiftingLayer[]> {
  const maxPaths = 2 * sumSizes(start);
  const layers = [...start];
  const firstNeighbour = direction === 1 ? from + length : from - 1;
  for (let neighbour = firstNeighbour; neighbour >= 0 && neighbour < layers.length; neighbour += direction) {
    // The neighbour passes through the block in the opposite direction.
    for (let remaining = length, at = neighbour; remaining > 0; remaining--, at -= direction) {
      const upper = Math.min(at, at - direction);
      const pair = swapper.swap(layers[upper]!, layers[upper + 1]!, maxPaths);
      if (pair === undefined) return;
      layers.splice(upper, 2, ...pair);
    }
    yield layers;
  }
}

/** Copies the diagram of a set into one layer per level. */
function copyToLayers(store: DiagramStore, set: number): readonly SiftingLayer[] {
  const { words } = store;
  return store.listNodesByLevel(set).map((nodes, position, all) => {
    // In the copy, a child is its index in the next layer. The last layer's only child, the end of all paths, is 0.
    const numbers = new Map(all[position + 1]?.map((child, number) => [child, number]));
    const starts = new Int32Array(nodes.length + 1);
    const labels = new Int32Array(sum(nodes.map((node) => words[node]!)));
    const children = new Int32Array(labels.length);
    let edges = 0;
    for (const [number, node] of nodes.entries()) {
      for (let at = node + EDGES; at < store.endOf(node); at += 2) {
        labels[edges] = words[at]!;
        children[edges++] = numbers.get(words[at + 1]!) ?? 0;
      }
      starts[number + 1] = edges;
    }
    return { position, starts, labels, children };
  });
}
