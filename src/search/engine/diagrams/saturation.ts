/**
 * Computes the reachable states in a decision diagram by *saturation* (Ciardo, Lüttgen and Siminiceanu, TACAS 2001). A
 * diagram node is *closed* if no step that stays at or below its level leads out of its set, and its *closure* is the
 * smallest closed superset. Nodes are closed from the bottom up, so intermediate diagrams are far smaller than the
 * levels of a breadth-first search.
 *
 * To close a node, its edges (label, child set) become *arrivals*. Each label's arrivals are closed at the next level,
 * and then this level's steps are fired from the result, which makes more arrivals. The node is closed when none
 * remain.
 *
 * The recursion is kept in one frame per level, so that the search can pause and collect garbage between any two calls
 * of `advance`. A set is the number of its root node (store.ts).
 */
import { growArray } from "../memory.ts";
import { ImageOperator, TARGETS } from "./image.ts";
import type { StepRelation } from "./relation.ts";
import { CLOSURE, type DiagramStore, EDGES, EMPTY } from "./store.ts";

export class Saturation {
  /** The reachable states. It is EMPTY until the saturation is complete. */
  result = EMPTY;
  private readonly store: DiagramStore;
  private readonly relation: StepRelation;
  private readonly image: ImageOperator;
  private readonly frames: readonly SaturationFrame[];
  /** The position of the lowest active frame. */
  private position = -1;

  constructor(store: DiagramStore, relation: StepRelation, initial: number) {
    this.store = store;
    this.relation = relation;
    this.image = new ImageOperator(store, relation, TARGETS);
    this.frames = relation.starts.map(() => new SaturationFrame());
    this.descend(initial);
  }

  /** Does one unit of work: starts to close the next arrivals of the lowest frame, or else finishes that frame. */
  advance(): void {
    const { store } = this;
    const frame = this.frames[this.position]!;
    store.countWork();
    if (frame.hasArrivals) this.descend(frame.takeArrivals(store));
    else {
      const { node } = frame;
      const closure = frame.finish(store);
      // Remember the closure in the headers of both nodes, so that neither is closed again.
      store.words[node + CLOSURE] = closure;
      store.words[closure + CLOSURE] = closure;
      this.position--;
      this.absorb(closure);
    }
  }

  /** Starts to close a node at the next level, unless its closure is known. EMPTY adds nothing. */
  private descend(node: number): void {
    if (node === EMPTY) return;
    const { store } = this;
    // Below the lowest level at which a step starts, every node is closed already.
    const isBelowAllSteps = this.position >= this.relation.lastStart;
    const closure = isBelowAllSteps ? node : store.words[node + CLOSURE]!;
    if (closure === EMPTY) this.frames[++this.position]!.begin(store, node);
    else this.absorb(closure);
  }

  /** Adds a closed set below the current label of the lowest active frame, and fires that level's steps from it. */
  private absorb(closure: number): void {
    const frame = this.frames[this.position];
    if (frame === undefined) {
      // No frame is active, so this is the closure of the root.
      this.result = closure;
      return;
    }
    const hasNewStates = frame.add(this.store, closure);
    if (hasNewStates) this.image.visitLocal(this.position, frame.label, closure, frame.arrive);
  }

  /** Returns most of the states found so far. All of them are reachable. */
  collectFound(): number {
    let below = EMPTY;
    for (let position = this.position; position >= 0; position--)
      below = this.frames[position]!.collectFound(this.store, below);
    return this.position < 0 ? this.result : below;
  }

  move(moved: (node: number) => number): void {
    this.result = moved(this.result);
    for (const frame of this.frames) frame.move(moved);
  }
}

/** Exceeds every label. A queue entry is a rank times this, plus a label. */
const LABEL_LIMIT = 2 ** 26;

/**
 * The node that is being closed at one level. After `begin`, each `takeArrivals` sets `label`, to which the following
 * calls of `add` and `arrive` refer. Once no arrivals remain, `finish` frees the frame for the next node.
 */
class SaturationFrame {
  node = EMPTY;
  /** The label whose arrivals are being closed. */
  label = 0;
  /** The labels that have a closed set, and that set for each label. */
  private readonly labels: number[] = [];
  private closed: Int32Array = new Int32Array(64);
  /** Linked lists of the sets that have arrived. An entry is a set, then the offset plus 1 of the previous entry. */
  private readonly arrivals: number[] = [];
  /** For each label, the offset plus 1 of its newest entry in `arrivals`, or 0 if it has none. */
  private lastArrival: Int32Array = new Int32Array(64);
  /**
   * For each label, the length of the longest known sequence of steps that leads to it from other labels. Low ranks are
   * taken first, so a label has usually received all of its arrivals before it is taken, and is taken just once.
   */
  private rank: Int32Array = new Int32Array(64);
  /** A binary heap of the labels that have arrivals. */
  private readonly queue: number[] = [];

  get hasArrivals(): boolean {
    return this.queue.length > 0;
  }

  begin(store: DiagramStore, node: number): void {
    this.node = node;
    const { words } = store;
    for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) this.addArrival(words[at]!, words[at + 1]!);
  }

  /** Records that a step from the current label leads to a set below another label. */
  readonly arrive = (label: number, set: number): void => {
    this.addArrival(label, set);
    const { rank } = this;
    if (this.closed[label] === EMPTY && rank[label]! <= rank[this.label]!) rank[label] = rank[this.label]! + 1;
  };

  private addArrival(label: number, set: number): void {
    if (label >= this.closed.length) {
      this.closed = growArray(this.closed, 2 * label);
      this.lastArrival = growArray(this.lastArrival, 2 * label);
      this.rank = growArray(this.rank, 2 * label);
    }
    if (this.lastArrival[label] === 0) this.enqueue(label);
    this.lastArrival[label] = this.arrivals.push(set, this.lastArrival[label]!) - 1;
  }

  /** Moves on to the next label, and returns the union of those of its arrivals that have new states. */
  takeArrivals(store: DiagramStore): number {
    const { arrivals } = this;
    const base = store.top;
    this.label = this.dequeue();
    const closed = this.closed[this.label]!;
    for (let at = this.lastArrival[this.label]!; at !== 0; at = arrivals[at]!) {
      // The sets are collected on the store's stack, for `unite`, which ignores their labels.
      const set = arrivals[at - 1]!;
      // The closure of a subset of a closed set has no new states.
      if (!store.isSubset(set, closed)) store.push(0, set);
      // Let the set be collected as garbage.
      arrivals[at - 1] = EMPTY;
    }
    this.lastArrival[this.label] = 0;
    return store.unite(base);
  }

  /** Adds a closed set below the current label, and returns whether it has new states. */
  add(store: DiagramStore, set: number): boolean {
    const old = this.closed[this.label]!;
    if (old === EMPTY) this.labels.push(this.label);
    this.closed[this.label] = store.union(old, set);
    return this.closed[this.label] !== old;
  }

  /** Returns the closed sets, together with `below` under the current label. */
  collectFound(store: DiagramStore, below: number): number {
    const base = store.top;
    for (const label of this.labels) store.push(label, this.closed[label]!);
    if (below !== EMPTY) store.push(this.label, below);
    return store.makeSorted(base);
  }

  /** Returns the closure, and clears the frame. Ranks are kept for the next node. */
  finish(store: DiagramStore): number {
    const closure = this.collectFound(store, EMPTY);
    for (const label of this.labels) this.closed[label] = EMPTY;
    this.node = EMPTY;
    this.labels.length = 0;
    this.arrivals.length = 0;
    return closure;
  }

  move(moved: (node: number) => number): void {
    const { closed, arrivals } = this;
    this.node = moved(this.node);
    for (const label of this.labels) closed[label] = moved(closed[label]!);
    for (let at = 0; at < arrivals.length; at += 2) arrivals[at] = moved(arrivals[at]!);
  }

  private computeQueueKey(label: number): number {
    return Math.min(this.rank[label]!, LABEL_LIMIT) * LABEL_LIMIT + label;
  }

  private enqueue(label: number): void {
    const { queue } = this;
    const key = this.computeQueueKey(label);
    let at = queue.push(key) - 1;
    for (; at > 0 && queue[(at - 1) >> 1]! > key; at = (at - 1) >> 1) queue[at] = queue[(at - 1) >> 1]!;
    queue[at] = key;
  }

  /** Returns the label with the lowest rank. One whose rank has risen since it was enqueued is put back. */
  private dequeue(): number {
    for (;;) {
      const key = this.popMin();
      // This is `key % LABEL_LIMIT`.
      const label = (key - Math.floor(key / LABEL_LIMIT) * LABEL_LIMIT) | 0;
      if (key === this.computeQueueKey(label)) return label;
      this.enqueue(label);
    }
  }

  private popMin(): number {
    const { queue } = this;
    const least = queue[0]!;
    const last = queue.pop()!;
    if (queue.length === 0) return least;
    let at = 0;
    for (let child = 1; child < queue.length; child = 2 * at + 1) {
      if (child + 1 < queue.length && queue[child + 1]! < queue[child]!) child++;
      if (queue[child]! >= last) break;
      queue[at] = queue[child]!;
      at = child;
    }
    queue[at] = last;
    return least;
  }
}
