/** Sets of states of one system: the store, the levels and the steps, with the operations that need all three. */
import type { Effect } from "../../define/system.ts";
import { enabledIn } from "../../trace/interpret.ts";
import { Layout, MAX_WIDTH } from "../layout.ts";
import type { Learned, Space } from "../space.ts";
import { Changes, type Expand } from "./changes.ts";
import { Image, type Labelling, SOURCES, TARGETS } from "./image.ts";
import { Levels } from "./levels.ts";
import { Pairs } from "./pairs.ts";
import { Relation } from "./relation.ts";
import { EDGES, EMPTY, END, Store, type StoreOptions } from "./store.ts";
import { repeatableDraws } from "./trial-runs.ts";

export class Sets {
  readonly space: Space<unknown>;
  readonly store: Store;
  readonly levels: Levels;
  readonly pairs = new Pairs();
  relation: Relation;
  private readonly poll: StoreOptions["poll"];
  /** The number of expansions of each group, and the number of effects that they returned. */
  private readonly expansions: number[];
  private effects = 0;
  private readonly draw = repeatableDraws();

  constructor(space: Space<unknown>, options: StoreOptions) {
    // With one word per component, the ids of a state are a row that an evaluator can read.
    space.relayout(new Layout(space.domains.map(() => 2 ** MAX_WIDTH)));
    this.space = space;
    this.poll = options.poll;
    this.store = new Store(options);
    this.levels = new Levels(space);
    this.expansions = space.system.groups.map(() => 0);
    this.relation = this.relationOf(new Changes(this.levels, this.expand));
  }

  private relationOf(changes: Changes): Relation {
    return new Relation(changes, this.levels.splitting !== undefined);
  }

  private readonly expand: Expand = (number, values, ids) => {
    const { system, audit, covered } = this.space;
    const group = system.groups[number]!;
    this.poll(false);
    const effects = group.expand(values);
    audit.noteSteps(number, values, effects);
    this.expansions[number]!++;
    this.effects += effects.length;
    covered.note(effects, ids, this.effects);
    for (const action of group.alsoEnabled?.(values) ?? []) covered.actions.add(action);
    return effects;
  };

  get learned(): Learned {
    const { expansions, effects } = this;
    const most = Math.max(0, ...expansions);
    const busiest = { group: this.space.system.groups[expansions.indexOf(most)]?.name ?? "", blocks: most };
    return { blocks: expansions.reduce((sum, each) => sum + each, 0), busiest, effects };
  }

  /** Puts the levels at the given positions into that order. All sets become invalid. */
  reorder(positions: readonly number[]): void {
    const { levels } = this;
    levels.arrange(positions.map((position) => levels.ordered[position]!));
    this.relation = this.relationOf(this.relation.changes);
    this.store.collect(() => {});
  }

  initial(): number {
    const { store, levels } = this;
    return this.space.system.initial.reduce(
      (set, values) => store.union(set, store.setOf(levels.pathOf(values))),
      EMPTY,
    );
  }

  image(set: number, labelling: Labelling = TARGETS): number {
    return new Image(this.store, this.relation, labelling).of(set);
  }

  /** Returns the states of a set that have no step. */
  terminalIn(set: number): number {
    return this.store.minus(set, this.image(set, SOURCES));
  }

  /** Returns the states of a set in which one of the selected bounds cuts off an event. */
  cutOffIn(set: number, isSelected: (bound: string) => boolean): number {
    // Each such event is treated as a step that changes nothing.
    const expand: Expand = (group, values) => {
      const cutOffs = this.space.system.groups[group]!.cutOffs?.(values) ?? [];
      const selected = cutOffs.filter(({ bound }) => isSelected(bound));
      return selected.map(({ event }): Effect => ({ event, action: null, writes: [], updates: [] }));
    };
    return new Image(this.store, new Relation(new Changes(this.levels, expand), false), SOURCES).of(set);
  }

  /** Returns the ids of some random states of a set. The states are distinct, so there may be fewer than `count`. */
  sampleOf(set: number, count: number): Int32Array[] {
    if (set === EMPTY) return [];
    const paths = Array.from({ length: count }, () => this.store.pathIn(set, this.draw));
    return [...new Map(paths.map((path) => [path.join(), path])).values()].map((path) => this.levels.idsOf(path));
  }

  /** Returns the successors of a state according to the reference interpreter, which knows nothing of levels. */
  successorsOf(ids: Int32Array) {
    return enabledIn(this.space.system, this.space.valuesOf(ids)).map(({ after }) => after);
  }

  /** Returns one state of a set, given a test that passes for exactly those subsets that contain such a state. */
  bisect(set: number, contains: (subset: number) => boolean): number[] {
    const { store } = this;
    const path: number[] = [];
    for (let node = set; node !== END; ) {
      let from = node + EDGES;
      for (let to = store.endOf(node); to - from > 2; ) {
        const middle = from + 2 * ((to - from) >> 2);
        const base = store.top;
        for (let at = from; at < middle; at += 2) store.push(store.words[at]!, store.words[at + 1]!);
        if (contains(store.setOf(path, store.make(base)))) to = middle;
        else from = middle;
      }
      path.push(store.words[from]!);
      node = store.words[from + 1]!;
    }
    return path;
  }
}
