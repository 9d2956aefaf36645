/**
 * Computes *images*: the result of applying the system's steps to a set of states in a decision diagram. levels.ts
 * defines levels and labels, and relation.ts defines step sources, cursors, chains and tops.
 *
 * A step is known only once the walk down the diagram has passed the last level that it reads. Its changes are two
 * chains. The chain below that level is applied at once. The chain above it is handed upwards in a *list*: a diagram
 * node whose labels are the chains that remain to be applied, and whose children are the sets to which they belong.
 * Reducers and observers therefore see only reachable values.
 *
 * For example, a step reads level 2 and changes levels 1 and 3. At level 2, the walk applies the change of level 3 to
 * the child, and returns the list {"change level 1" → new set}. Level 1 applies that change to its own label.
 *
 * The steps are applied separately for each top, which is 1 in the example. To *emit* a result is to push it onto the
 * stack `results`.
 *
 * If a step source handles messages, its *picker* gives one cursor per message of the inbox, which is spread over
 * several levels.
 *
 * The methods take the edge that the walk is at as `position`, `label` and `child`. They build a node by pushing its
 * edges onto a second stack, the store's, from which `store.make(base)` or `store.makeSorted(base)` takes them.
 */

import type { Coroutine } from "../coroutine.ts";
import { growArray } from "../memory.ts";
import { NONE } from "./changes.ts";
import { type MessagePicker, NO_CHAIN, type RelationStep, type SourceCursor, type StepRelation } from "./relation.ts";
import { type DiagramStore, EDGES, EMPTY, END, MISS } from "./store.ts";
import type { BottomUpSweep } from "./sweep.ts";

/** Determines which steps an image includes, and how it labels the levels that they change. */
export interface ImageLabelling {
  includes(step: RelationStep): boolean;
  getLabel(position: number, before: number, after: number): number;
}

/** With this labelling, an image is the successors of a set. */
export const TARGETS: ImageLabelling = {
  includes: ({ changes }) => changes.length > 0,
  getLabel: (_position, _before, after) => after,
};

/** With this labelling, an image is the states of a set that have a step. */
export const SOURCES: ImageLabelling = { includes: () => true, getLabel: (_position, before) => before };

/** Determines how the result of an image is stored, which allows projecting it while it is built. */
export interface ImageShape {
  mapLabel(position: number, label: number): number;
  /** Converts a set whose first level is at `position`. */
  mapSet(position: number, set: number): number;
  /** Builds the result from the edges that have been pushed onto the store's stack since `base`. */
  makeNode(position: number, base: number): number;
}

export class ImageOperator {
  /** A stack of results at the current level. Each is a chain for higher levels, a new label, and the set below it. */
  private results: Int32Array = new Int32Array(3 << 8);
  /** The words of `results` that are in use, three per result. */
  private size = 0;
  /** For each chain, the offset plus 1 of its last result, while a list is being built. */
  private lastResultByChain: Int32Array = new Int32Array(1 << 8);
  private readonly store: DiagramStore;
  private readonly relation: StepRelation;
  private readonly labelling: ImageLabelling;
  /** The keys under which the store caches the results of each recursive method. */
  private readonly cacheKinds: Readonly<Record<"apply" | "read" | "steps" | "messages", number>>;

  constructor(store: DiagramStore, relation: StepRelation, labelling: ImageLabelling) {
    this.store = store;
    this.relation = relation;
    this.labelling = labelling;
    this.cacheKinds = {
      apply: store.allocateCacheKind(),
      read: store.allocateCacheKind(),
      steps: store.allocateCacheKind(),
      messages: store.allocateCacheKind(),
    };
  }

  /** Returns the image of a set of states under all steps. */
  compute(sweep: BottomUpSweep, shape: ImageShape = this.identityShape): Coroutine<number> {
    const { store } = this;
    return sweep.run((node, position) => {
      const { words, top: base } = store;
      const pushResult = (label: number, set: number) =>
        store.push(shape.mapLabel(position, label), shape.mapSet(position + 1, set));
      for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) {
        // The sweep goes upwards, so it has the child's image under the steps that touch only lower levels.
        const below = sweep.getResult(words[at + 1]!);
        if (below !== EMPTY) store.push(shape.mapLabel(position, words[at]!), below);
        this.visitLocal(position, words[at]!, words[at + 1]!, pushResult);
      }
      return shape.makeNode(position, base);
    });
  }

  private readonly identityShape: ImageShape = {
    mapLabel: (_position, label) => label,
    mapSet: (_position, set) => set,
    makeNode: (_position, base) => this.store.makeSorted(base),
  };

  /**
   * Visits the results of the steps whose top is `position`, from the states below one edge. The steps that
   * start lower down must be known, which they are if this has been called for all edges below `child`.
   */
  visitLocal(position: number, label: number, child: number, visit: (label: number, child: number) => void): void {
    const base = this.size;
    this.emitStarts(position, label, child, position);
    this.emitList(position, label, this.listSteps(child, position + 1, position));
    // No chain goes above the top, so only the label and the set of each result matter.
    for (let at = base; at < this.size; at += 3) visit(this.results[at + 1]!, this.results[at + 2]!);
    this.size = base;
  }

  /** Returns the list of the steps with a given top that start at a node's level or below. */
  private listSteps(node: number, position: number, top: number): number {
    const { store, relation } = this;
    const lastStart = relation.lastStartFor[top]!;
    if (position > lastStart) return EMPTY;
    const cached = store.getCached(this.cacheKinds.steps, node, top);
    if (cached !== MISS) return cached;
    const { words } = store;
    const base = this.size;
    const startsHere = relation.starts[position]!.tops[top] === 1;
    for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) {
      const label = words[at]!;
      const child = words[at + 1]!;
      if (startsHere) this.emitStarts(position, label, child, top);
      if (position < lastStart) this.emitList(position, label, this.listSteps(child, position + 1, top));
    }
    return store.putCached(this.cacheKinds.steps, node, top, this.popList(base));
  }

  /** Emits the steps whose first read is at this level. */
  private emitStarts(position: number, label: number, child: number, top: number): void {
    const { cursors, pickers } = this.relation.starts[position]!;
    // If the top is above this level, `visitLocal` has already run every cursor on this edge, and each has recorded the
    // tops of its steps. A cursor that has none with this top can then be skipped.
    const areTopsKnown = top < position;
    for (let at = 0; at < cursors.length; at++) {
      const cursor = cursors[at]!;
      if (!areTopsKnown || cursor.tops[top] === 1) this.emitCursor(position, label, child, cursor, top);
    }
    for (let each = 0; each < pickers.length; each++) {
      const { levels } = this.relation.changes;
      const messages = levels.listDeliverable(levels.ordered[position]!, label);
      for (let at = 0; at < messages.length; at++) {
        const cursor = pickers[each]!.getCursor(messages[at]!);
        if (!areTopsKnown || cursor.tops[top] === 1) this.emitCursor(position, label, child, cursor, top);
      }
    }
  }

  /**
   * Emits the steps of a source for the messages that it picks at this level: those that the level itself holds and,
   * at the source's last read, those that the inbox's lower levels hold.
   */
  private emitPicked(position: number, label: number, child: number, picker: MessagePicker, top: number): void {
    const { levels } = this.relation.changes;
    const level = levels.ordered[position]!;
    if (level.component === picker.inbox)
      for (const message of levels.listDeliverable(level, label))
        this.emitCursor(position, label, child, picker.getCursor(message), top);
    if (position < picker.last || position > picker.lowest) return;
    const messages = this.collectMessages(child, position + 1, picker);
    if (messages === EMPTY) return;
    const { words } = this.store;
    for (let at = messages + EDGES, end = this.store.endOf(messages); at < end; at += 2)
      this.emitCursor(position, label, child, picker.getCursor(words[at]!), top);
  }

  /** Returns a node whose labels are the messages that some state of a set can deliver from an inbox. */
  private collectMessages(node: number, position: number, picker: MessagePicker): number {
    const { store } = this;
    const cached = store.getCached(this.cacheKinds.messages, node, picker.inbox);
    if (cached !== MISS) return cached;
    const { levels } = this.relation.changes;
    const level = levels.ordered[position]!;
    const { words, top: base } = store;
    const end = store.endOf(node);
    if (level.component === picker.inbox)
      for (let at = node + EDGES; at < end; at += 2)
        for (const message of levels.listDeliverable(level, words[at]!)) store.push(message, END);
    let all = store.makeSorted(base);
    if (position < picker.lowest)
      for (let at = node + EDGES; at < end; at += 2)
        all = store.union(all, this.collectMessages(words[at + 1]!, position + 1, picker));
    return store.putCached(this.cacheKinds.messages, node, picker.inbox, all);
  }

  /** Lets a cursor read one edge, and emits the steps that it finds there or further down. */
  private emitCursor(position: number, label: number, child: number, cursor: SourceCursor, top: number): void {
    if (cursor.picker !== undefined) this.emitPicked(position, label, child, cursor.picker, top);
    // Above its next read, the cursor just moves down. After its last read, `advance` returns the steps.
    const next = position < cursor.position ? cursor : cursor.advance(label);
    if (Array.isArray(next)) this.emitSteps(position, label, child, next, top);
    else this.emitList(position, label, this.continueReading(child, position + 1, next as SourceCursor, top));
  }

  /** Returns the list of the steps of a source that has started to read at a higher level. */
  private continueReading(node: number, position: number, cursor: SourceCursor, top: number): number {
    const { store } = this;
    // The ids of cursors are spaced so that this sum identifies both.
    const key = cursor.id + top;
    const cached = store.getCached(this.cacheKinds.read, node, key);
    if (cached !== MISS) return cached;
    const { words } = store;
    const base = this.size;
    for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2)
      this.emitCursor(position, words[at]!, words[at + 1]!, cursor, top);
    return store.putCached(this.cacheKinds.read, node, key, this.popList(base));
  }

  /** Applies the downward chains of some steps below one edge, and emits the results with their upward chains. */
  private emitSteps(position: number, label: number, child: number, steps: readonly RelationStep[], top: number): void {
    for (let at = 0; at < steps.length; at++) {
      const step = steps[at]!;
      if (step.top !== top || !this.labelling.includes(step)) continue;
      const below = this.applyChain(child, position + 1, step.down);
      if (below !== EMPTY) this.emit(position, label, step.up, below);
    }
  }

  /** Applies a downward chain to a set. */
  private applyChain(node: number, position: number, chain: number): number {
    if (chain === NO_CHAIN) return node;
    const { store, relation } = this;
    const cached = store.getCached(this.cacheKinds.apply, node, chain);
    if (cached !== MISS) return cached;
    const { words, top: base } = store;
    const end = store.endOf(node);
    // Above the chain's first change, the labels stay as they are.
    if (position < relation.position[chain]!) {
      for (let at = node + EDGES; at < end; at += 2) {
        const child = this.applyChain(words[at + 1]!, position + 1, chain);
        if (child !== EMPTY) store.push(words[at]!, child);
      }
      return store.putCached(this.cacheKinds.apply, node, chain, store.make(base));
    }
    const { level, message } = relation.first[chain]!;
    for (let at = node + EDGES; at < end; at += 2) {
      const label = words[at]!;
      // A delivery applies only to the labels that offer its message.
      if (message !== NONE && !relation.changes.levels.listDeliverable(level, label).includes(message)) continue;
      // The rest comes first. This change may run an observer, which must not see a step that lower levels rule out.
      const child = this.applyChain(words[at + 1]!, position + 1, relation.rest[chain]!);
      if (child !== EMPTY)
        store.push(this.labelling.getLabel(position, label, relation.applyFirstChange(chain, label)), child);
    }
    return store.putCached(this.cacheKinds.apply, node, chain, store.makeSorted(base));
  }

  /** Emits each entry of a list that the level below has returned. */
  private emitList(position: number, label: number, list: number): void {
    if (list === EMPTY) return;
    const { words } = this.store;
    for (let at = list + EDGES, end = this.store.endOf(list); at < end; at += 2)
      this.emit(position, label, words[at]!, words[at + 1]!);
  }

  /** Applies an upward chain at one level, and records the result. */
  private emit(position: number, label: number, chain: number, child: number): void {
    const { relation, size } = this;
    const isHere = relation.position[chain] === position;
    const rest = isHere ? relation.rest[chain]! : chain;
    if (size === this.results.length) this.results = growArray(this.results, 2 * size);
    this.results[size] = rest;
    this.results[size + 1] = isHere
      ? this.labelling.getLabel(position, label, relation.applyFirstChange(chain, label))
      : label;
    this.results[size + 2] = child;
    this.size = size + 3;
  }

  /** Pops the results since `base`, and returns them as a list. */
  private popList(base: number): number {
    if (this.size === base) return EMPTY;
    const { store, results } = this;
    const chainCount = this.relation.rest.length;
    if (chainCount > this.lastResultByChain.length) this.lastResultByChain = new Int32Array(2 * chainCount);
    const { lastResultByChain } = this;
    const chains: number[] = [];
    // Put the results of each chain into a linked list. A result's first word, its chain, is overwritten with the link
    // to the previous one. A link is an offset plus 1, so it points at the label, and 0 ends the list.
    for (let at = base; at < this.size; at += 3) {
      const chain = results[at]!;
      if (lastResultByChain[chain] === 0) chains.push(chain);
      results[at] = lastResultByChain[chain]!;
      lastResultByChain[chain] = at + 1;
    }
    // Build one node from the results of each chain, and then the list, with an edge (chain, node) for each.
    const listBase = store.top;
    for (const chain of chains) {
      const nodeBase = store.top;
      for (let at = lastResultByChain[chain]!; at !== 0; at = results[at - 1]!)
        store.push(results[at]!, results[at + 1]!);
      lastResultByChain[chain] = 0;
      store.push(chain, store.makeSorted(nodeBase));
    }
    this.size = base;
    return store.makeSorted(listBase);
  }
}
