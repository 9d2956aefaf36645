/**
 * Finds the steps between two sets of states in decision diagrams, among the steps that the search has computed so far.
 * Counterexamples are traced with it. Unlike an image (image.ts), this can work backwards. It runs no model code, so it
 * cannot throw on a state that the search has not expanded yet.
 *
 * An *expansion* is the steps that the model returned for one combination of labels (changes.ts).
 *
 * A set is a node of the store. A result is built by pushing its edges (label, child) onto the store's stack, from
 * which `makeSorted(base)` takes them. The store caches the results of each operation under its cache kind.
 */
import { type LevelChange, type LevelTransition, NONE, type SourceExpansion, type TransitionCache } from "./changes.ts";
import type { DiagramLevel } from "./levels.ts";
import { type DiagramStore, EDGES, EMPTY, END, MISS } from "./store.ts";

/** The end of a step whose states are wanted. */
type StepEnd = "sources" | "targets";

interface KnownStep {
  /** One change for each level that the step reads or changes, from the top. */
  readonly changes: readonly LevelChange[];
  readonly cacheKinds: Readonly<Record<StepEnd, number>>;
}

/** An index of the steps. It is valid until the search computes more steps or reorders the levels. */
export class KnownSteps {
  private readonly store: DiagramStore;
  private readonly changes: TransitionCache;
  /** For each position, the expansions that are filed under it, by the label that one of their steps leaves there. */
  private readonly index: readonly Map<number, SourceExpansion[]>[];
  private readonly readingNothing: SourceExpansion[] = [];
  /** Most expansions are never looked at, so their steps are built on demand. */
  private readonly steps = new Map<SourceExpansion, readonly KnownStep[]>();
  private readonly cacheKinds: Readonly<Record<StepEnd, number>>;

  constructor(store: DiagramStore, changes: TransitionCache) {
    this.store = store;
    this.changes = changes;
    this.cacheKinds = this.allocateCacheKinds();
    this.index = changes.levels.ordered.map(() => new Map());
    for (const expansion of changes.expansions) this.addToIndex(expansion);
  }

  /** Returns the sources or the targets, as `side` says, of the steps that lead from `sources` into `targets`. */
  findBetween(sources: number, targets: number, side: StepEnd): number {
    const { store } = this;
    const kind = this.cacheKinds[side];
    const byTop = this.listCandidatesInto(targets);
    const visit = (source: number, target: number, position: number): number => {
      if (source === EMPTY || source === END) return EMPTY;
      const cached = store.getCached(kind, source, target);
      if (cached !== MISS) return cached;
      const { words, top: base } = store;
      for (let at = target + EDGES, end = store.endOf(target); at < end; at += 2) {
        // A step that touches only lower levels keeps the label here.
        const child = visit(store.findChild(source, words[at]!), words[at + 1]!, position + 1);
        if (child !== EMPTY) store.push(words[at]!, child);
      }
      // Then follow each step whose highest level is this one, from its first change.
      for (const step of byTop[position]!) this.pushEdges(step, 0, source, target, position, side);
      return store.putCached(kind, source, target, store.makeSorted(base));
    };
    return targets === EMPTY ? EMPTY : visit(sources, targets, 0);
  }

  private allocateCacheKinds(): Record<StepEnd, number> {
    return { sources: this.store.allocateCacheKind(), targets: this.store.allocateCacheKind() };
  }

  /** Files an expansion under one level that it reads, by each label that its steps leave at that level. */
  private addToIndex(expansion: SourceExpansion): void {
    const { reads, labels, transitions } = expansion;
    // The level with the most values is the most selective one.
    const [level] = reads.toSorted((a, b) => b.domain.size - a.domain.size);
    if (level === undefined) {
      this.readingNothing.push(expansion);
      return;
    }
    const getLabelAfter = ({ changes }: LevelTransition) =>
      findChange(changes, level)?.after ?? labels[reads.indexOf(level)]!;
    for (const label of new Set(transitions.map(getLabelAfter)))
      this.index[level.position]!.getOrInsert(label, []).push(expansion);
  }

  /** Returns the steps that set only labels which occur in a set, by the position of their highest level. */
  private listCandidatesInto(set: number): KnownStep[][] {
    const present = this.collectLabels(set);
    const indexed = present.flatMap((labels, position) =>
      [...labels].flatMap((label) => this.index[position]!.get(label) ?? []),
    );
    const fits = ({ level, after }: LevelChange) => after === NONE || present[level.position]?.has(after);
    const byTop = this.index.map((): KnownStep[] => []);
    for (const expansion of new Set([...this.readingNothing, ...indexed])) {
      this.store.countWork();
      for (const step of this.getSteps(expansion))
        if (step.changes.every(fits)) byTop[step.changes[0]!.level.position]!.push(step);
    }
    return byTop;
  }

  /** Returns the labels of a set at each position. */
  private collectLabels(set: number): Set<number>[] {
    const { store } = this;
    return store.listNodesByLevel(set).map((nodes) => {
      const labels = new Set<number>();
      for (const node of nodes)
        for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) labels.add(store.words[at]!);
      return labels;
    });
  }

  private getSteps(expansion: SourceExpansion): readonly KnownStep[] {
    return this.steps.getOrInsertComputed(expansion, ({ reads, labels, transitions }) =>
      transitions
        .filter(({ changes }) => changes.length > 0)
        .map(({ changes }) => {
          // A level that the step only reads must have the label that was read, like a change to the same label.
          const unchanged = [...new Set(reads)]
            .filter((level) => findChange(changes, level) === undefined)
            .map((level) => createIdentityChange(level, labels[reads.indexOf(level)]!));
          const all = [...changes, ...unchanged].sort((a, b) => a.level.position - b.level.position);
          return { changes: all, cacheKinds: this.allocateCacheKinds() };
        }),
    );
  }

  /** Like `findBetween`, but for one step and the levels from `position` down. `next` indexes its next change. */
  private followStep(
    step: KnownStep,
    next: number,
    source: number,
    target: number,
    position: number,
    side: StepEnd,
  ): number {
    const { store } = this;
    if (source === EMPTY || target === EMPTY) return EMPTY;
    // Below the step's last change, its source and its target are equal.
    if (next === step.changes.length) return store.intersection(target, source);
    const cached = store.getCached(step.cacheKinds[side], source, target);
    if (cached !== MISS) return cached;
    const base = store.top;
    this.pushEdges(step, next, source, target, position, side);
    return store.putCached(step.cacheKinds[side], source, target, store.makeSorted(base));
  }

  /** Pushes the edges of the node that `followStep` returns. */
  private pushEdges(
    step: KnownStep,
    next: number,
    source: number,
    target: number,
    position: number,
    side: StepEnd,
  ): void {
    const { store } = this;
    const { words } = store;
    const change = step.changes[next]!;
    const isHere = change.level.position === position;
    const push = (before: number, after: number) => {
      const from = store.findChild(source, before);
      const to = store.findChild(target, after);
      const child = this.followStep(step, isHere ? next + 1 : next, from, to, position + 1, side);
      if (child !== EMPTY) store.push(side === "sources" ? before : after, child);
    };
    store.countWork();
    if (!isHere) {
      // The step does not touch this level, so every label stays as it is.
      for (let at = target + EDGES, end = store.endOf(target); at < end; at += 2) push(words[at]!, words[at]!);
    } else if (change.before !== NONE) {
      // The step reads this level, so it applies to one label only.
      push(change.before, change.after);
    } else {
      // The step changes this level without reading it, as a send does to an inbox, so it may apply to any label.
      for (let at = source + EDGES, end = store.endOf(source); at < end; at += 2) {
        const after = this.changes.findKnownResult(change, words[at]!);
        if (after !== NONE) push(words[at]!, after);
      }
    }
  }
}

function findChange(step: readonly LevelChange[], level: DiagramLevel): LevelChange | undefined {
  return step.find((change) => change.level === level);
}

function createIdentityChange(level: DiagramLevel, label: number): LevelChange {
  return { level, before: label, after: label, operation: NONE, message: NONE, moved: undefined };
}
