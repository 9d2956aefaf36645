/**
 * The second thread of a long search, as the first one sees it. The store thread (store-thread.ts) inserts batches of
 * successors into the visited set, while the first thread expands the next states and judges the new ones. Batches are
 * inserted in the order in which they were made, so states get the numbers and parents of a search with one thread.
 */
import { Thread, threadFile } from "../../threads/thread.ts";
import { type Buffers, buffersOf, shared, shareTable } from "../arena.ts";
import { Batch, type Extent, type Successors, type Visited } from "../visited.ts";

/** Batches become N times as large, so that a message and the waking of a thread cost little beside them. */
const LARGER = 16;
/** The most batches under way. */
const UNDER_WAY = 8;
/**
 * Milliseconds without an answer after which the thread counts as lost. To index a billion states takes a minute or
 * two.
 */
const PATIENCE = 600_000;

/** A message to the store thread. */
export interface Insertion {
  readonly successors: Successors;
  /** Absent while other batches are under way: the set of the store thread is then ahead of that of the first. */
  readonly resume: { readonly arena: Buffers | undefined; readonly extent: Extent } | undefined;
  /** Shared memory for the answer: the size of the set afterwards, or FAILED, and then its slots. 0 until then. */
  readonly answer: Int32Array;
}

export const FAILED = -1;

export class SharedStore {
  private readonly thread = new Thread(threadFile("store-thread"), undefined, {});
  private readonly patience: number;
  private readonly underWay: { readonly batch: Batch; readonly answer: Int32Array }[] = [];
  private readonly spare: Batch[] = [];
  /** The size of batches; undefined until the first one is sent, and with it the arena. */
  private target: number | undefined;

  /** Starts the thread. If that fails before it is ready, the search goes on alone. */
  constructor(patience = PATIENCE) {
    this.patience = patience;
    this.thread.unref();
  }

  get state(): Thread["state"] {
    return this.thread.state;
  }

  /** The number of successors under way. */
  get pending(): number {
    return this.underWay.reduce((sum, { batch }) => sum + batch.size, 0);
  }

  /** Whether batches are under way. The visited set must not be changed meanwhile. */
  get isBusy(): boolean {
    return this.underWay.length > 0;
  }

  /** Sends a batch to the thread. Returns another one for the next successors. */
  send(batch: Batch, visited: Visited): Batch {
    const { arena, extent } = visited;
    const isFirst = this.target === undefined;
    this.target ??= LARGER * batch.target;
    if (isFirst) shareTable(arena, extent.slots);
    const resume = this.isBusy ? undefined : { arena: isFirst ? buffersOf(arena) : undefined, extent };
    const answer = shared(2);
    this.thread.postMessage({ successors: batch, resume, answer } satisfies Insertion);
    this.underWay.push({ batch, answer });
    const next = this.spare.pop();
    return next?.words === batch.words && next.target === this.target ? next : new Batch(this.target, batch.words);
  }

  /**
   * Returns the oldest batch under way if it has been inserted, and brings the set up to it. Waits for that batch if
   * `mustWait` or if many are under way. The batch is valid until the next `send`. Throws if the thread is lost.
   */
  receive(visited: Visited, mustWait: boolean): Batch | undefined {
    if (!this.isBusy) return undefined;
    const { batch, answer } = this.underWay[0]!;
    if (Atomics.load(answer, 0) === 0 && !mustWait && this.underWay.length < UNDER_WAY) return undefined;
    Atomics.wait(answer, 0, 0, this.patience);
    const size = Atomics.load(answer, 0);
    if (size === 0 || size === FAILED) throw new Error("the thread that keeps the states has failed");
    visited.size = size;
    visited.slots = answer[1]!;
    this.underWay.shift();
    this.spare.push(batch);
    return batch;
  }

  async dismiss(): Promise<void> {
    await this.thread.terminate();
  }
}
