/**
 * Shrinks a set of states to what a property can see of it, so that set-evaluator.ts evaluates the property once per
 * combination of the values that it reads, not once per state.
 *
 * A property reads only some places (projections.ts). Two labels of a level are equivalent if they have the same value
 * at all of those places. The first label seen in each equivalence class is its *representative label*. *Projecting* a
 * set replaces each label with its representative, and drops the levels that have no such place.
 *
 * For example, a property reads only `server.term`. The server's labels 0 = {term: 1, log: []} and
 * 1 = {term: 1, log: [x]} both have the representative 0. So the paths [0, 5] and [1, 7] over (server, client) both
 * project to [0].
 *
 * A quotient can also label an image (image.ts), which then holds only the steps that may change one of the places.
 */
import type { Inbox } from "../../../modelling/define/network.ts";
import { type LevelChange, NONE } from "./changes.ts";
import type { ImageLabelling, ImageShape } from "./image.ts";
import type { DiagramLevel, DiagramLevels } from "./levels.ts";
import { isPair, type LabelPairs } from "./pairs.ts";
import type { RelationStep } from "./relation.ts";
import type { StateSets } from "./state-sets.ts";
import { type DiagramStore, EDGES, EMPTY, END, MISS } from "./store.ts";

export class Quotient implements ImageLabelling {
  /** The numbers of the places that the property reads. */
  readonly places: ReadonlySet<number>;
  /** The levels that a projection keeps, from the top. */
  keptLevels: readonly DiagramLevel[];
  private readonly levels: DiagramLevels;
  private readonly pairs: LabelPairs;
  private readonly checkLimits: () => void;
  /** For each level, by its position from the top, the places in its component. */
  private readonly placesAt: readonly (readonly number[])[];
  /** For each level, the representative of each label. */
  private readonly representatives: readonly Map<number, number>[];
  /** For each level, the representative of each class. The key is the ids of the places' values, joined by commas. */
  private readonly classes: readonly Map<string, number>[];
  /** Caches the results of `includes`. */
  private readonly visibleSteps = new Map<RelationStep, boolean>();

  constructor({ levels, pairs, checkLimits }: StateSets, places: Iterable<number>) {
    const { ordered, space } = levels;
    this.levels = levels;
    this.pairs = pairs;
    this.checkLimits = checkLimits;
    this.places = new Set(places);
    const byComponent = Map.groupBy(this.places, (place) => space.projections.places[place]!.component);
    this.placesAt = ordered.map(({ component }) => byComponent.get(component) ?? []);
    this.representatives = ordered.map(() => new Map());
    this.classes = ordered.map(() => new Map());
    this.keptLevels = ordered.filter(({ position }) => this.placesAt[position]!.length > 0);
  }

  /** Stops keeping the levels at which every value seen so far is in the class of label 0. */
  dropConstantLevels(): this {
    const hasSeveralClasses = ({ position, domain }: DiagramLevel) =>
      Array.from({ length: domain.size }).some((_, label) => this.getRepresentative(position, label) !== 0);
    this.keptLevels = this.keptLevels.filter(hasSeveralClasses);
    return this;
  }

  /** Returns the representative of a label. For a pair of labels (pairs.ts), returns the pair of representatives. */
  getRepresentative(position: number, label: number): number {
    const representatives = this.representatives[position]!;
    return (
      representatives.get(label) ?? representatives.getOrInsertComputed(label, () => this.classify(position, label))
    );
  }

  /** Computes the representative of a label that has not been seen before. */
  private classify(position: number, label: number): number {
    const { levels, pairs } = this;
    if (isPair(label)) return this.getLabel(position, pairs.getBefore(label), pairs.getAfter(label));
    // Reading a place may run the user's function for a derived value, which may be slow.
    this.checkLimits();
    const level = levels.ordered[position]!;
    const { projections } = levels.space;
    // A bucket is a level that holds part of an inbox. It is read as an inbox with only the bucket's messages.
    const id =
      level.bucket === undefined ? label : levels.mergeBucket(levels.getEmptyInboxId(level.component), level, label);
    const ids = this.placesAt[position]!.map((place) =>
      // Only a filter by message type can be applied to each bucket separately. Any other place keeps all labels apart.
      level.bucket !== undefined && this.getMessageType(place) === undefined ? id : projections.projectId(place, id),
    );
    return this.classes[position]!.getOrInsert(ids.join(), label);
  }

  /** Returns the message type that a place selects from an inbox, if it is such a place. */
  private getMessageType(place: number): string | undefined {
    return this.levels.space.projections.places[place]!.projection?.messages;
  }

  /** Returns the label of a step's change at one level, as a pair of representatives. */
  getLabel(position: number, before: number, after: number): number {
    if (this.placesAt[position]!.length === 0) return before;
    return this.pairs.intern(this.getRepresentative(position, before), this.getRepresentative(position, after));
  }

  /** Returns whether a step may change one of the places. */
  includes(step: RelationStep): boolean {
    return (
      this.visibleSteps.get(step) ??
      this.visibleSteps.getOrInsertComputed(step, () => step.changes.some(this.isVisible))
    );
  }

  /** Returns whether a step's change of one level may change a place there. */
  private readonly isVisible = ({ level: { position }, before, after, moved }: LevelChange): boolean => {
    const places = this.placesAt[position]!;
    if (places.length === 0) return false;
    if (before !== NONE) return this.getRepresentative(position, before) !== this.getRepresentative(position, after);
    // The step does not read the level, so its old label is unknown. `moved` lists the messages that it may add to a
    // bucket or remove, if that is known. The change is invisible only if no place selects one of their types.
    return moved === undefined || places.some((place) => hasType(moved, this.getMessageType(place)));
  };

  /**
   * Returns the functions that project a set whose levels are `from`, which must include the kept ones. A depth is an
   * index into `from`, so `mapSet(0, set)` projects a whole set.
   */
  createProjection(store: DiagramStore, from: readonly DiagramLevel[]): ImageShape {
    const kind = store.allocateCacheKind();
    const isKept = from.map((level) => this.keptLevels.includes(level));
    const last = isKept.lastIndexOf(true);
    const mapLabel = (depth: number, label: number) =>
      isKept[depth] ? this.getRepresentative(from[depth]!.position, label) : 0;
    // Both take the edges pushed onto the store's stack since `base`. At a dropped level, the children are united.
    const makeNode = (depth: number, base: number) => (isKept[depth] ? store.makeSorted(base) : store.unite(base));
    const mapSet = (depth: number, node: number): number => {
      if (node === EMPTY) return EMPTY;
      if (depth > last) return END;
      const cached = store.getCached(kind, node, 0);
      if (cached !== MISS) return cached;
      const { words, top: base } = store;
      for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2)
        store.push(mapLabel(depth, words[at]!), mapSet(depth + 1, words[at + 1]!));
      return store.putCached(kind, node, 0, makeNode(depth, base));
    };
    return { mapLabel, mapSet, makeNode };
  }

  /** Undoes a projection: returns the states or steps of `set` whose projection lies in `projected`. */
  restrict(store: DiagramStore, set: number, projected: number): number {
    const kind = store.allocateCacheKind();
    const isKept = this.levels.ordered.map((level) => this.keptLevels.includes(level));
    // Walks both diagrams together. `allowed` is the node in `projected`, and moves down only at the kept levels.
    const visit = (node: number, allowed: number, position: number): number => {
      if (allowed === EMPTY) return EMPTY;
      if (allowed === END) return node;
      const cached = store.getCached(kind, node, allowed);
      if (cached !== MISS) return cached;
      const { words, top: base } = store;
      for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) {
        const label = words[at]!;
        const next = isKept[position] ? store.findChild(allowed, this.getRepresentative(position, label)) : allowed;
        const child = visit(words[at + 1]!, next, position + 1);
        if (child !== EMPTY) store.push(label, child);
      }
      return store.putCached(kind, node, allowed, store.make(base));
    };
    return set === EMPTY ? EMPTY : visit(set, projected, 0);
  }
}

/** Returns whether one of the messages has a type. An undefined type matches every message. */
function hasType(messages: Inbox, type: string | undefined): boolean {
  return type === undefined || messages.some(({ message }) => message.type === type);
}
