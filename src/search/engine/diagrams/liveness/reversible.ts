/**
 * Finds the *reversible* transitions, those that may lie on a cycle of states, without looking at any state. The
 * liveness check (fair-states.ts) needs to follow only these.
 *
 * A cycle returns every level of the diagrams to its label, so a transition cannot be on one unless other transitions
 * can undo each of its changes. Discarding some transitions exposes more: first those that spend a fault budget, then
 * those that only a crash undoes, then deliveries of messages that nothing sends again.
 */

import type { Coroutine } from "../../coroutine.ts";
import type { LevelTransition } from "../changes.ts";
import type { LabelMove, LevelMoves, SharedChange } from "./moves.ts";

export function* findReversibleTransitions(moves: LevelMoves): Coroutine<Set<LevelTransition>> {
  const reversible = new Set(moves.transitions.filter(({ changes }) => changes.length > 0));
  const isInUse = ({ transitions }: SharedChange) => transitions.some((each) => reversible.has(each));
  let sizeBefore: number;
  do {
    sizeBefore = reversible.size;
    for (const shared of moves.byLevel.values()) {
      for (const { transitions } of findIrreversibleChanges([...shared.values()].filter(isInUse), moves))
        for (const transition of transitions) reversible.delete(transition);
      yield;
    }
  } while (reversible.size < sizeBefore);
  return reversible;
}

/** Returns those changes of one level that no sequence of the given ones can undo. */
function findIrreversibleChanges(changes: readonly SharedChange[], moves: LevelMoves): SharedChange[] {
  // The moves (before, after) form a graph on the labels. One that leaves its strong component is on no cycle.
  const components = findStrongComponents(changes.flatMap(({ change }) => moves.listMoves(change)));
  const isFinal = ([before, after]: LabelMove) => components.get(before) !== components.get(after);
  return changes.filter(({ change }) => moves.listMoves(change).every(isFinal));
}

/** Maps each label to a representative of its strongly connected component, by Kosaraju's algorithm. */
function findStrongComponents(moves: readonly LabelMove[]): ReadonlyMap<number, number> {
  const successors = new Map<number, number[]>();
  const predecessors = new Map<number, number[]>();
  for (const [before, after] of moves) {
    successors.getOrInsert(before, []).push(after);
    predecessors.getOrInsert(after, []).push(before);
  }
  const postorder = [...findDepthFirstRoots(successors, successors.keys()).keys()];
  return findDepthFirstRoots(predecessors, postorder.reverse());
}

/** Maps the labels, in postorder, to the roots of their depth-first trees. It consumes the edges. */
function findDepthFirstRoots(edges: ReadonlyMap<number, number[]>, starts: Iterable<number>): Map<number, number> {
  const visited = new Set<number>();
  const roots = new Map<number, number>();
  for (const root of starts) {
    const path = visited.has(root) ? [] : [root];
    while (path.length > 0) {
      const label = path.at(-1)!;
      visited.add(label);
      const next = edges.get(label)?.pop();
      if (next === undefined) roots.set(path.pop()!, root);
      else if (!visited.has(next)) path.push(next);
    }
  }
  return roots;
}
