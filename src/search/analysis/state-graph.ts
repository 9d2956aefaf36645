/**
 * The state graph of a finished search, with states identified by number. The search does not store edges, so they are
 * recomputed on demand. Stuttering steps are omitted.
 *
 * The analyses of liveness and of distances use this graph.
 */

import { IMPURITY_HINT, SynodError } from "../../errors.ts";
import type { EventWithFairness } from "../engine/event-attributes.ts";
import type { ExplicitSearch } from "../engine/search.ts";
import { areIdsEqual, type EventVisitor, SingleSteps } from "../engine/single-steps.ts";
import { TOO_NARROW } from "../engine/state-space.ts";
import { NO_PARENT, SuccessorBatch } from "../engine/visited.ts";

/** Returns the value ids of the state with this number. */
export function unpackState<State>({ space, visited }: ExplicitSearch<State>, state: number): Int32Array {
  return space.layout.unpack(visited.rows, state * space.layout.words);
}

/** Returns the number of a state, or -1 if it was not visited or lies outside the model (`ids` is undefined). */
export function findStateNumber<State>({ space, visited }: ExplicitSearch<State>, ids: Int32Array | undefined): number {
  if (ids === undefined || ids.some((id, component) => !space.layout.fits(component, id))) return -1;
  const row = new Int32Array(space.layout.words);
  space.layout.pack(ids, row, 0);
  return visited.find(row, 0);
}

/** Returns the states on a shortest path from an initial state to the given one. */
export function findPathTo<State>({ visited }: ExplicitSearch<State>, state: number): number[] {
  const path: number[] = [];
  for (let at = state; at !== NO_PARENT; at = visited.parents[at]!) path.push(at);
  return path.reverse();
}

/** A set of states. */
export type StatePredicate = (state: number) => boolean;

export type StateGraph<State> = ReturnType<typeof createStateGraph<State>>;

export function createStateGraph<State>(search: ExplicitSearch<State>) {
  const { space, visited, reduction, isComplete } = search;
  const groups = [...space.system.groups.keys()];
  const steps = new SingleSteps(space);
  const batch = new SuccessorBatch(1, space.layout.words);

  /** Wraps a visitor so that it skips the steps into `leftOut`. `after` is undefined if a bound cuts the step off. */
  function excludeSteps(leftOut: StatePredicate | undefined, visit: EventVisitor): EventVisitor {
    if (leftOut === undefined) return visit;
    return (event, after) => {
      if (after && leftOut(findStateNumber(search, after))) return false;
      return visit(event, after);
    };
  }

  /** Returns the numbers of a state's successors, or undefined if one of their ids does not fit the row layout. */
  function listSuccessorsByRows(state: number): number[] | undefined {
    batch.size = 0;
    const count = space.expand(visited.rows, state, batch, search.evaluator.readSets);
    if (count === TOO_NARROW || reduction?.computeRepresentatives(batch, 0) === false) return undefined;
    // With `--reduce`, the search has stored one representative for each set of equivalent states.
    const { rows } = reduction?.getRepresentatives(batch) ?? batch;
    const successors: number[] = [];
    for (let each = 0; each < batch.size; each++) successors.push(visited.find(rows, each * batch.words));
    return successors;
  }

  /** A slower fallback that does not pack rows. */
  function listSuccessorsByIds(state: number): number[] {
    const ids = unpackState(search, state);
    const enabled = groups.flatMap((group) => steps.collectEnabled(group, ids));
    return enabled.map((step) => {
      const after = ids.slice();
      steps.take(step, after);
      return findStateNumber(search, reduction?.toRepresentative(after) ?? after);
    });
  }

  return {
    search,

    /** Returns a state's successors. Throws SYN013 if one of them is missing from an exhaustive search. */
    successorsOf(state: number): readonly number[] {
      const successors = listSuccessorsByRows(state) ?? listSuccessorsByIds(state);
      if (successors.includes(-1) && isComplete)
        throw new SynodError("impure", "a step leads to a state that the search did not find", IMPURITY_HINT);
      // A search that stopped at a limit may have indexed rows beyond its last state.
      return successors.filter((next) => next >= 0 && next < visited.size && next !== state);
    },

    /** Visits the enabled events, except for steps into `leftOut`. Returns whether `visit` stopped the iteration. */
    some(state: number, visit: EventVisitor, leftOut?: StatePredicate): boolean {
      const ids = unpackState(search, state);
      return groups.some((group) => steps.visitEnabledEvents(group, ids, excludeSteps(leftOut, visit)));
    },

    /** Returns an enabled fair event, preferring a delivery, or undefined if a run may terminate in this state. */
    dueIn(state: number, leftOut?: StatePredicate): EventWithFairness | undefined {
      const ids = unpackState(search, state);
      let due: EventWithFairness | undefined;
      for (const group of groups) {
        const fair: EventWithFairness[] = [];
        // An event with several outcomes forces no progress if one of them changes nothing, since a run may choose that
        // one forever.
        const stuttering: EventWithFairness[] = [];
        const recordEvent: EventVisitor = (event, after) => {
          if (event.fairness !== undefined) {
            if (after !== undefined && areIdsEqual(after, ids)) stuttering.push(event);
            else fair.push(event);
          }
          // Stop at the first fair event, unless another outcome of it may yet prove to stutter.
          return fair.length > 0 && !steps.hasChoices;
        };
        steps.visitEnabledEvents(group, ids, excludeSteps(leftOut, recordEvent));
        due = fair.find((event) => !stuttering.includes(event)) ?? due;
        if (due?.event.kind === "deliver") break;
      }
      return due;
    },

    /** Returns the bounds that cut off an event in a state. */
    boundsAt(state: number): readonly string[] {
      const ids = unpackState(search, state);
      return groups.flatMap((group) => steps.listCutOffs(group, ids)).map(({ bound }) => bound);
    },
  };
}
