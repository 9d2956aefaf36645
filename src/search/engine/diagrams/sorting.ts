/**
 * Sorts the edges of decision diagram nodes in ranges of typed arrays. Most ranges are short, and for those a native
 * sort is slower than insertion sort.
 */
import { endianness } from "node:os";

/** Up to this many items are sorted by insertion. */
const MAX_INSERTION_SORT = 24;
/** The index of the more significant half of a 64-bit integer. */
const HIGH_HALF = endianness() === "LE" ? 1 : 0;

/** Sorts edges by their labels. An edge is a label followed by a child. */
export class EdgeSorter {
  private scratch = new Int32Array(0);

  sort(edges: Int32Array, from: number, to: number): void {
    if (to - from <= 2 * MAX_INSERTION_SORT) sortByInsertion(edges, from, to);
    else this.sortNatively(edges, from, to);
  }

  /** Sorts each edge as one 64-bit integer, which needs no comparison function. */
  private sortNatively(edges: Int32Array, from: number, to: number): void {
    const size = to - from;
    if (size > this.scratch.length) this.scratch = new Int32Array(2 * size);
    const { scratch } = this;
    for (let at = 0; at < size; at++) scratch[at ^ HIGH_HALF] = edges[from + at]!;
    new BigUint64Array(scratch.buffer, 0, size / 2).sort();
    for (let at = 0; at < size; at++) edges[from + at] = scratch[at ^ HIGH_HALF]!;
  }
}

function sortByInsertion(edges: Int32Array, from: number, to: number): void {
  for (let at = from + 2; at < to; at += 2) {
    const label = edges[at]!;
    const child = edges[at + 1]!;
    let hole = at;
    for (; hole > from && edges[hole - 2]! > label; hole -= 2) {
      edges[hole] = edges[hole - 2]!;
      edges[hole + 1] = edges[hole - 1]!;
    }
    edges[hole] = label;
    edges[hole + 1] = child;
  }
}
