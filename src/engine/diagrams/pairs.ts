/** Sets of steps. A step is a path in which each level that changes is labelled with a pair of labels. */
import { Tuples } from "../interner.ts";
import { type Labelling, TARGETS } from "./image.ts";
import { EDGES, EMPTY, END, MISS, type Store } from "./store.ts";

/** Labels from here on stand for pairs. No level has this many values, because a Map could not hold them. */
const FIRST_PAIR = 1 << 28;

export const isPair = (label: number): boolean => label >= FIRST_PAIR;

export class Pairs {
  private readonly tuples = new Tuples();
  /** Yields all steps from a set. */
  readonly labelling: Labelling = {
    includes: TARGETS.includes,
    labelOf: (_position, before, after) => this.of(before, after),
  };

  of(before: number, after: number): number {
    return before === after ? before : FIRST_PAIR + this.tuples.numberOf([before, after]);
  }

  readonly before = (label: number): number => (isPair(label) ? this.tuples.items[2 * (label - FIRST_PAIR)]! : label);
  readonly after = (label: number): number =>
    isPair(label) ? this.tuples.items[2 * (label - FIRST_PAIR) + 1]! : label;

  /** Returns the sources of those steps that lead into a set of states. */
  sourcesOf(store: Store, steps: number, targets: number): number {
    const kind = store.newKind();
    const visit = (step: number, target: number): number => {
      if (step === EMPTY || target === EMPTY) return EMPTY;
      if (step === END) return END;
      const known = store.recall(kind, step, target);
      if (known !== MISS) return known;
      const { words, top: base } = store;
      for (let at = step + EDGES, end = store.endOf(step); at < end; at += 2) {
        const child = visit(words[at + 1]!, store.childOf(target, this.after(words[at]!)));
        if (child !== EMPTY) store.push(this.before(words[at]!), child);
      }
      return store.remember(kind, step, target, store.makeSorted(base));
    };
    return visit(steps, targets);
  }
}
