/**
 * Classifies the transitions of a complete search with decision diagrams by their events and fairness. All liveness
 * properties share the result (liveness.ts). A *transition* is one step of the model, taken from every state that has
 * the values which it reads (changes.ts). An *assumption* is the name of a fair timer or action, as reports show it.
 */

import type { Coroutine } from "../../coroutine.ts";
import {
  createEventTable,
  type EventTable,
  type EventWithFairness,
  getFairnessAssumption,
} from "../../event-attributes.ts";
import type { LevelTransition, TransitionCache } from "../changes.ts";
import type { StateSets } from "../state-sets.ts";
import { LevelMoves } from "./moves.ts";
import { findReversibleTransitions } from "./reversible.ts";

/**
 * Returns whether a transition is one option of a handler's nondeterministic choice. A handler can choose an option
 * that changes nothing forever, so such a step counts as taking its event.
 */
export const isOption = ({ event }: LevelTransition): boolean => event.chose !== undefined;

export class FairEvents {
  readonly moves: LevelMoves;
  /** The transitions that may lie on a cycle. */
  readonly reversible: ReadonlySet<LevelTransition>;
  /** The events that bounds cut off. They are enabled, but never taken. */
  readonly cutOffs: TransitionCache;
  /** The transitions that change every state in which they are enabled. */
  private readonly changing: ReadonlySet<LevelTransition>;
  private readonly table: EventTable;

  static *create(sets: StateSets): Coroutine<FairEvents> {
    const moves = new LevelMoves(sets);
    const changing = yield* moves.filterTransitions((all) => all.every(([before, after]) => before !== after));
    return new FairEvents(sets, moves, yield* findReversibleTransitions(moves), changing);
  }

  private constructor(
    sets: StateSets,
    moves: LevelMoves,
    reversible: Set<LevelTransition>,
    changing: Set<LevelTransition>,
  ) {
    this.moves = moves;
    this.reversible = reversible;
    this.changing = changing;
    this.cutOffs = sets.createCutOffTransitions(() => true);
    this.table = createEventTable(sets.space.system);
  }

  /** Groups transitions by their event, and omits those that are not fair. */
  groupByEvent(transitions: Iterable<LevelTransition>): Map<EventWithFairness, LevelTransition[]> {
    const groups = new Map<EventWithFairness, LevelTransition[]>();
    for (const transition of transitions) {
      const known = this.table.intern(transition.event);
      // Fairness does not distinguish an action's outcomes. `plain` is the event without its outcome, if it has one.
      const event = known.plain ?? known;
      if (event.fairness !== undefined) groups.getOrInsert(event, []).push(transition);
    }
    return groups;
  }

  /**
   * Returns the *due* transitions, grouped by the assumption that makes them fair. A fair run cannot end in a state in
   * which one of them is enabled. Deliveries come first, under `undefined`, since they need no assumption.
   */
  groupDueByAssumption(): Map<string | undefined, LevelTransition[]> {
    const { changing } = this;
    const due = new Map<string | undefined, LevelTransition[]>([[undefined, []]]);
    for (const [event, transitions] of this.groupByEvent(this.moves.transitions)) {
      // If an option may change nothing, a run can take the event forever without moving, so the event is never due.
      if (transitions.some((each) => isOption(each) && !changing.has(each))) continue;
      const ofAssumption = due.getOrInsert(getFairnessAssumption(event), []);
      for (const transition of transitions) if (changing.has(transition)) ofAssumption.push(transition);
    }
    return due;
  }
}
