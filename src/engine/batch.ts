/** Successors in packed form, between the expansion of states and the visited set. */
import { shared } from "./arena.ts";

/** The figures of a search at any moment. */
export interface Coverage {
  readonly distinct: number;
  /** Initial states and successors, duplicates included. */
  readonly generated: number;
  /** States on the longest of the shortest paths; an initial state has depth 1. */
  readonly depth: number;
  /** States found but not expanded; 0 when the search is complete. */
  readonly frontier: number;
  /** States without a successor. */
  readonly terminal: number;
}

/** The parts of a batch that the visited set reads. */
export type Successors = Pick<Batch, "rows" | "parents" | "via" | "affected" | "size">;

/**
 * Successors of a run of states on their way to the visited set, packed. They are collected by the hundred, because the
 * set looks them up together: dependent cache misses take ten times as long as independent ones. Their memory is
 * shared, so that a second thread can do that.
 */
export class Batch {
  /**
   * The number of successors at which the batch should be taken in; a state is expanded whole, so there may be more.
   */
  readonly target: number;
  rows: Int32Array;
  parents: Int32Array;
  /** The group of the step that leads to each, plus 1; 0 if it is not kept. */
  via: Uint8Array;
  /** The set of property parts that the step to each affects (judge/read-sets.ts). */
  affected: Int32Array;
  size = 0;
  words: number;
  /** The states that were expanded, all their successors, built or not, and the states without any. */
  expanded = 0;
  generated = 0;
  terminal = 0;

  constructor(target: number, words: number) {
    this.target = target;
    this.words = words;
    this.parents = shared(2 * target);
    this.via = new Uint8Array(new SharedArrayBuffer(2 * target));
    this.affected = shared(2 * target);
    this.rows = shared(2 * target * words);
  }

  get isFull(): boolean {
    return this.size >= this.target;
  }

  /** Empties the batch for the successors of other states. */
  clear(): void {
    this.size = this.expanded = this.generated = this.terminal = 0;
  }

  /** Counts the successors of the next state; those that had to be built are in the batch. */
  count(successors: number): void {
    this.expanded++;
    this.generated += successors;
    if (successors === 0) this.terminal++;
  }

  /** Makes room for `count` more. */
  reserve(count: number): void {
    if (this.size + count <= this.parents.length) return;
    const { rows, parents, via, affected } = new Batch(this.size + count, this.words);
    rows.set(this.rows);
    parents.set(this.parents);
    via.set(this.via);
    affected.set(this.affected);
    Object.assign(this, { rows, parents, via, affected });
  }
}

/** A longer copy of an array, zero beyond its old end. */
export function grown(array: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const longer = new Int32Array(length);
  longer.set(array);
  return longer;
}
