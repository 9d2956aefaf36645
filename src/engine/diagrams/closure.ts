/** Checks that a set of states is closed under the steps of its system, without relying on what saturation recorded. */
import { Image, TARGETS } from "./image.ts";
import { Relation } from "./relation.ts";
import type { Handle, Root, Sets, Work } from "./sets.ts";
import { EDGES, EMPTY, END, MISS, type Store } from "./store.ts";

/** The number of nodes that are checked between pauses. */
const STRIDE = 64;

/** Returns whether a set contains the initial states and all successors of its states. `sample` has some of those. */
export function* isClosed(sets: Sets, set: Handle, sample: readonly Int32Array[]): Work<boolean> {
  const { store, levels, space } = sets;
  // The interpreter knows nothing of levels, so this checks the translation of the steps.
  const states = [...space.system.initial, ...sample.flatMap((ids) => sets.successorsOf(ids))];
  const contains = (path: readonly number[]) =>
    path.reduce((node, label) => (node === EMPTY ? EMPTY : store.childOf(node, label)), set.node) === END;
  if (!states.every((values) => contains(levels.pathOf(values)))) return false;
  const nodes = store.nodesOf(set.node);
  const root: Root = {
    move(moved) {
      for (const atLevel of nodes) for (const [at, node] of atLevel.entries()) atLevel[at] = moved(node);
    },
  };
  return yield* sets.holding([root], areClosed(sets, nodes));
}

/**
 * Fires every step once more, from each node at the step's highest level. A set is closed if all of its nodes are. This
 * takes far less time and memory than the image of the whole set.
 */
function* areClosed(sets: Sets, nodes: readonly (readonly number[])[]): Work<boolean> {
  const { store } = sets;
  const image = new Image(store, new Relation(sets.relation.changes), TARGETS);
  const kind = store.newKind();
  let isInside = true;
  // An image needs to have met the steps of all lower levels.
  for (let position = nodes.length - 1; position >= 0; position--)
    for (const [index, node] of nodes[position]!.entries()) {
      const arrive = (label: number, child: number) => {
        isInside &&= isSubset(store, kind, child, store.childOf(node, label));
      };
      for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2)
        image.visitLocal(position, store.words[at]!, store.words[at + 1]!, arrive);
      if (!isInside) return false;
      if (index % STRIDE !== 0) continue;
      sets.collectIfDue();
      yield;
    }
  return true;
}

function isSubset(store: Store, kind: number, some: number, all: number): boolean {
  if (some === all) return true;
  if (all === EMPTY) return false;
  if (store.recall(kind, some, all) !== MISS) return true;
  const { words } = store;
  for (let at = some + EDGES, end = store.endOf(some); at < end; at += 2)
    if (!isSubset(store, kind, words[at + 1]!, store.childOf(all, words[at]!))) return false;
  store.remember(kind, some, all, END);
  return true;
}
