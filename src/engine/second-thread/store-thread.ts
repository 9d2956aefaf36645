/**
 * The store thread (shared-store.ts): inserts successors into the visited set, and expands states while there are none.
 * It works on integers alone.
 */
import { type MessagePort, parentPort, receiveMessageOnPort } from "node:worker_threads";
import { givenData, tellReady } from "../../threads/thread.ts";
import { arenaOn, type Buffers } from "../arena.ts";
import type { Batch } from "../batch.ts";
import { RemoteReadSets } from "../judge/read-sets.ts";
import { UNKNOWN } from "../packed-transitions.ts";
import { RemoteTransitionCache } from "../transition-cache.ts";
import { Visited } from "../visited.ts";
import { ReorderBuffer } from "./reorder-buffer.ts";
import {
  ACKNOWLEDGED,
  AHEAD,
  type Chunk,
  type ControlBlock,
  FAILED,
  FOUND,
  headerOf,
  LEFT,
  Link,
  NEXT,
  ORDER,
  REST,
  roomFor,
  STEPS,
  WORK,
} from "./shared-memory.ts";
import type { ExpanderSnapshot, SearchSnapshot } from "./shared-store.ts";

class StoreThread {
  private readonly link: Link;
  private readonly visited: Visited;
  private readonly reorderBuffer = new ReorderBuffer();
  private expander: Expander | undefined;
  /** A batch of which only a part has been received. */
  private partial: Batch | undefined;

  constructor(link: Link, arena: Buffers) {
    this.link = link;
    this.visited = new Visited(1, arenaOn(arena));
  }

  work(): never {
    for (;;) this.link.until(() => this.workOnce() || undefined);
  }

  /**
   * Returns false if there is nothing to do. An order is read first, since it comes after all chunks filled before it.
   */
  private workOnce(): boolean {
    const { link } = this;
    const order = link.get(ORDER);
    if (link.get(ACKNOWLEDGED) === REST) {
      if (order === WORK) this.begin();
      return order === WORK;
    }
    const chunk = link.received;
    if (chunk !== undefined) this.receive(chunk);
    else if (order === REST) {
      // Successors that wait for those of earlier states are dropped: their states count as not expanded.
      link.set(NEXT, this.reorderBuffer.next);
      this.acknowledge(REST);
    } else return this.reorderBuffer.size < AHEAD && this.expandSome();
    return true;
  }

  private begin(): void {
    const received = receiveMessageOnPort(parentPort as MessagePort) as { readonly message: SearchSnapshot };
    const { extent, productive, expander } = received.message;
    this.visited.resume(extent);
    Object.assign(this.visited.productive, productive);
    this.reorderBuffer.begin(this.link.get(NEXT), extent.words);
    this.expander = expander && new Expander(this.visited, expander, this.expander);
    this.acknowledge(WORK);
  }

  private acknowledge(order: number): void {
    this.link.set(ACKNOWLEDGED, order);
    this.link.notify();
  }

  private receive(chunk: Chunk): void {
    const { from, to, generated, terminal, count, isPart } = headerOf(chunk);
    const batch = this.partial ?? this.reorderBuffer.batchFor(from);
    batch.append(chunk.rows, chunk.parents, chunk.via, chunk.affected, count);
    this.link.release();
    this.partial = isPart === 1 ? batch : undefined;
    if (isPart === 0) this.put(Object.assign(batch, { to, generated, terminal }));
  }

  /** Inserts a batch and those that wait for it, or keeps it until all earlier ones are there. */
  private put(batch: Batch): void {
    this.reorderBuffer.put(batch);
    while (this.reorderBuffer.shift(this.insert));
  }

  private readonly insert = (batch: Batch): void => {
    const { visited, link } = this;
    const before = visited.size;
    if (!visited.hasRoomFor(batch.size)) throw new Error("there is no room for more states");
    visited.take(batch);
    const found = visited.size - before;
    const room = roomFor(0);
    for (let from = 0; from === 0 || from < found; from += room) {
      const to = Math.min(from + room, found);
      const chunk = this.freeChunk();
      chunk.affected.set(visited.newcomers.subarray(from, to));
      const extent = { size: before + to, slots: visited.extent.slots };
      link.send(chunk, { kind: FOUND, count: to - from, isPart: to < found ? 1 : 0, ...extent }, batch);
    }
  };

  /** Expands some states. Returns false if there are none, or if the snapshot has no transitions. */
  private expandSome(): boolean {
    const { link, expander, reorderBuffer } = this;
    const range = expander && link.claim();
    if (range === undefined) return false;
    const left: number[] = [];
    let batch = reorderBuffer.batchFor(range.from);
    for (let state = range.from; state < range.to; state++) {
      const count = expander?.expand(state, batch) ?? UNKNOWN;
      if (count !== UNKNOWN) {
        batch.count(count);
        continue;
      }
      left.push(state);
      this.finish(batch);
      batch = reorderBuffer.batchFor(state + 1);
    }
    this.finish(batch);
    if (left.length === 0) return true;
    const chunk = this.freeChunk();
    chunk.parents.set(left);
    link.send(chunk, { kind: LEFT, count: left.length });
    return true;
  }

  private finish(batch: Batch): void {
    const steps = this.expander?.stepsIn(batch) ?? [];
    const room = roomFor(batch.words);
    for (let from = 0; from < steps.length; from += room) this.sendSteps(batch, steps.slice(from, from + room));
    this.put(batch);
  }

  private sendSteps({ rows, parents, affected, words }: Batch, steps: readonly number[]): void {
    const chunk = this.freeChunk();
    steps.forEach((step, at) => {
      for (let word = 0; word < words; word++) chunk.rows[at * words + word] = rows[step * words + word]!;
      chunk.parents[at] = parents[step]!;
      chunk.affected[at] = affected[step]!;
    });
    this.link.send(chunk, { kind: STEPS, count: steps.length });
  }

  private freeChunk(): Chunk {
    return this.link.until(() => this.link.free);
  }
}

/** Expands states from a snapshot of the transitions and read sets that the searching thread has learned. */
class Expander {
  private readonly visited: Visited;
  private readonly snapshot: ExpanderSnapshot;
  private readonly transitions: RemoteTransitionCache;
  private readonly affectedParts: RemoteReadSets;

  /** The generated code of the previous expander is reused if it is still valid. */
  constructor(visited: Visited, snapshot: ExpanderSnapshot, previous: Expander | undefined) {
    this.visited = visited;
    this.snapshot = snapshot;
    this.transitions = previous?.transitions.renew(snapshot.transitions)
      ? previous.transitions
      : new RemoteTransitionCache(snapshot.transitions);
    this.affectedParts = new RemoteReadSets(snapshot.affectedParts);
  }

  /**
   * Adds the successors of a state to the batch, as `Space.expand` does, and returns their number. Returns UNKNOWN, and
   * adds none, if a transition is not known, or if the state has no successor and a property judges such states.
   */
  expand(state: number, batch: Batch): number {
    const { visited, affectedParts, snapshot } = this;
    const { cache } = this.transitions;
    const { rows } = visited;
    const { size, words } = batch;
    const base = state * words;
    const parent = visited.parents[state]!;
    const via = visited.via[state]!;
    const productive = via === 0 ? 0 : visited.productive.of(parent);
    if (via > 0 && snapshot.judgesSteps) affectedParts.enter(cache.layout, rows, base, rows, parent * words);
    const count = cache.choose(rows, base, parent * words, via, productive, affectedParts);
    if (count === 0 && snapshot.judgesEnds) return UNKNOWN;
    if (count === UNKNOWN || cache.build(rows, state, batch, affectedParts)) return count;
    batch.size = size;
    return UNKNOWN;
  }

  /** Returns the indices of the successors in a batch that a property may judge as steps. */
  stepsIn({ affected, size }: Batch): number[] {
    const steps: number[] = [];
    if (this.snapshot.judgesSteps)
      for (let each = 0; each < size; each++) if (this.affectedParts.mayJudgeSteps(affected[each]!)) steps.push(each);
    return steps;
  }
}

const link = new Link(givenData() as ControlBlock, "worker");
parentPort?.once("message", (arena: Buffers) => {
  try {
    new StoreThread(link, arena).work();
  } catch (thrown) {
    link.set(FAILED, 1);
    throw thrown;
  }
});
tellReady();
