/**
 * Stores sets of steps as decision diagrams. A state is a path of labels (levels.ts). A step is a path too, in which
 * each level that changes is labelled with an interned pair of labels. For example, the step from state [0, 3, 1] to
 * [0, 4, 1] is the path [0, (3, 4), 1]. A step that changes nothing has the same path as its state.
 */
import { TupleTable } from "../interner.ts";
import { type ImageLabelling, TARGETS } from "./image.ts";
import { type DiagramStore, EDGES, EMPTY, END, MISS } from "./store.ts";

/** Labels from here on stand for pairs. No level has this many values, because a Map could not hold them. */
const FIRST_PAIR = 1 << 28;

export const isPair = (label: number): boolean => label >= FIRST_PAIR;

type Relabel = (label: number) => number;

export class LabelPairs {
  private readonly store: DiagramStore;
  private readonly cacheKinds: Readonly<Record<"sources" | "targets" | "steps", number>>;
  private readonly tuples = new TupleTable();
  /** With this labelling, the image of a set (image.ts) is all steps from it. */
  readonly labelling: ImageLabelling = {
    includes: TARGETS.includes,
    getLabel: (_position, before, after) => this.intern(before, after),
  };

  constructor(store: DiagramStore) {
    this.store = store;
    this.cacheKinds = {
      sources: store.allocateCacheKind(),
      targets: store.allocateCacheKind(),
      steps: store.allocateCacheKind(),
    };
  }

  /** Returns the label that stands for a change from one label to another. */
  intern(before: number, after: number): number {
    return before === after ? before : FIRST_PAIR + this.tuples.intern([before, after]);
  }

  readonly getBefore = (label: number): number =>
    isPair(label) ? this.tuples.items[2 * (label - FIRST_PAIR)]! : label;
  readonly getAfter = (label: number): number =>
    isPair(label) ? this.tuples.items[2 * (label - FIRST_PAIR) + 1]! : label;

  /** Returns the sources of those steps that lead into a set of states. */
  findSources(steps: number, targets: number): number {
    return this.select(this.cacheKinds.sources, steps, targets, this.getAfter, this.getBefore);
  }

  /** Returns the targets of those steps that start in a set of states. */
  findTargets(steps: number, sources: number): number {
    return this.select(this.cacheKinds.targets, steps, sources, this.getBefore, this.getAfter);
  }

  /** Returns those steps that start in a set of states. */
  filterBySource(steps: number, sources: number): number {
    return this.select(this.cacheKinds.steps, steps, sources, this.getBefore, (label) => label);
  }

  /**
   * Selects the steps that have one end in a set of states, and relabels them. `getEndLabel` picks that end from a
   * step's label, and `kind` is the key under which the store caches the results.
   */
  private select(kind: number, steps: number, states: number, getEndLabel: Relabel, relabel: Relabel): number {
    const { store } = this;
    const visit = (step: number, state: number): number => {
      if (step === EMPTY || state === EMPTY) return EMPTY;
      if (step === END) return END;
      const cached = store.getCached(kind, step, state);
      if (cached !== MISS) return cached;
      // The result's edges are pushed onto the store's stack, and `makeSorted` turns those above `base` into a node.
      const { words, top: base } = store;
      for (let at = step + EDGES, end = store.endOf(step); at < end; at += 2) {
        const child = visit(words[at + 1]!, store.findChild(state, getEndLabel(words[at]!)));
        if (child !== EMPTY) store.push(relabel(words[at]!), child);
      }
      return store.putCached(kind, step, state, store.makeSorted(base));
    };
    return visit(steps, states);
  }
}
