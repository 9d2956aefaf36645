/**
 * Double-checks the result of a search with decision diagrams before it counts as complete. The set of reached states
 * must contain the initial states, and no step may lead out of it. The check does not rely on anything that
 * saturation.ts recorded while it built the set.
 */

import type { Coroutine } from "../coroutine.ts";
import type { NodeHandle } from "./gc-roots.ts";
import { ImageOperator, TARGETS } from "./image.ts";
import { StepRelation } from "./relation.ts";
import type { StateSets } from "./state-sets.ts";
import { EDGES, EMPTY, END } from "./store.ts";
import type { BottomUpSweep } from "./sweep.ts";

/**
 * Returns whether a set contains the initial states and all successors of its states. The successors of the states in
 * `sample` are also computed without diagrams, by the reference interpreter.
 */
export function* isClosed(sets: StateSets, set: NodeHandle, sample: readonly Int32Array[]): Coroutine<boolean> {
  const { store, levels, space } = sets;
  // The interpreter knows nothing of levels, so this checks the translation of the steps.
  const states = [...space.system.initial, ...sample.flatMap((ids) => sets.listSuccessors(ids))];
  const contains = (path: readonly number[]) =>
    path.reduce((node, label) => (node === EMPTY ? EMPTY : store.findChild(node, label)), set.node) === END;
  if (!states.every((values) => contains(levels.toPath(values)))) return false;
  const leaks = yield* sets.sweep(set.node, (sweep) => findLeaks(sets, sweep));
  return leaks === EMPTY;
}

/**
 * Returns END if some step leads out of the swept set, and otherwise EMPTY. It fires every step once more, from each
 * diagram node at the highest level that the step touches. A set is closed if all of its nodes are.
 *
 * The sweep visits the nodes from the bottom up. Its results must be nodes, so END and EMPTY stand for true and false.
 */
function findLeaks({ store, relation }: StateSets, sweep: BottomUpSweep): Coroutine<number> {
  const image = new ImageOperator(store, new StepRelation(relation.changes), TARGETS);
  return sweep.run((node, position) => {
    const { words } = store;
    let leaks = false;
    /** Checks one result of a step: the states `child` below `label` must be in the node already. */
    const arrive = (label: number, child: number) => {
      // Saturation skips what `isSubset` accepts, so that test and its cached results must not be used here.
      leaks ||= store.minus(child, store.findChild(node, label)) !== EMPTY;
    };
    for (let at = node + EDGES, end = store.endOf(node); at < end; at += 2) {
      leaks ||= sweep.getResult(words[at + 1]!) !== EMPTY;
      image.visitLocal(position, words[at]!, words[at + 1]!, arrive);
    }
    return leaks ? END : EMPTY;
  });
}
