/**
 * Lists what the transitions of a complete search do to each level of the decision diagrams, without regard to any
 * state. A *label move* is a pair of a level's labels, before and after a transition. The liveness check uses moves to
 * classify transitions cheaply (reversible.ts, fair-events.ts).
 *
 * The closure check (../closure.ts) has taken every step, so these moves include all that occur between reachable
 * states.
 */

import type { Coroutine } from "../../coroutine.ts";
import { ZoneDomain } from "../../zones.ts";
import { type LevelChange, type LevelTransition, NONE } from "../changes.ts";
import type { DiagramLevel } from "../levels.ts";
import type { StateSets } from "../state-sets.ts";

export type LabelMove = readonly [before: number, after: number];

/** A change of one level, and the transitions that make it. */
export interface SharedChange {
  readonly change: LevelChange;
  readonly transitions: LevelTransition[];
}

export class LevelMoves {
  readonly transitions: readonly LevelTransition[];
  /**
   * The distinct changes of each level. It omits the level of the clock values (zones), because an operation meets only
   * a few of their many values, and no property sees them.
   */
  readonly byLevel = new Map<DiagramLevel, Map<string, SharedChange>>();
  private readonly sets: StateSets;

  constructor(sets: StateSets) {
    this.sets = sets;
    this.transitions = sets.relation.changes.expansions.flatMap(({ transitions }) => transitions);
    for (const transition of this.transitions) for (const change of transition.changes) this.add(transition, change);
  }

  private add(transition: LevelTransition, change: LevelChange): void {
    const { level, before, after, operation, message } = change;
    this.sets.store.countWork();
    if (level.domain instanceof ZoneDomain) return;
    const shared = this.byLevel.getOrInsertComputed(level, () => new Map<string, SharedChange>());
    const key = `${before} ${after} ${operation} ${message}`;
    shared.getOrInsertComputed(key, () => ({ change, transitions: [] })).transitions.push(transition);
  }

  /** Returns a change's moves. They are not cached, since a change that reads no label can have one for every label. */
  listMoves(change: LevelChange): LabelMove[] {
    const { store, relation } = this.sets;
    store.countWork();
    if (change.before !== NONE) return [[change.before, change.after]];
    // The change does not read its level, so it has a move from every label to which it is known to apply.
    const moves: LabelMove[] = [];
    for (let before = 0; before < change.level.domain.size; before++) {
      const after = relation.changes.findKnownResult(change, before);
      if (after !== NONE) moves.push([before, after]);
    }
    return moves;
  }

  /** Returns the transitions whose moves pass a test at some level. */
  *filterTransitions(
    test: (moves: readonly LabelMove[], level: DiagramLevel) => boolean,
  ): Coroutine<Set<LevelTransition>> {
    const found = new Set<LevelTransition>();
    for (const [level, shared] of this.byLevel) {
      for (const { change, transitions } of shared.values())
        if (test(this.listMoves(change), level)) for (const transition of transitions) found.add(transition);
      yield;
    }
    return found;
  }
}
