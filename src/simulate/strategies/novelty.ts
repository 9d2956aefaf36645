/**
 * Novelty search. Samples a few events and takes the one that is expected to produce the most new pairs of local
 * states. A pair combines a node's next state with the state of any node, and is new if no run in this round has seen
 * it. The next state is predicted from what the event did earlier in the round. An event that was never taken counts as
 * entirely new.
 */

import { combined } from "../../base/hash.ts";
import type { InternedEvent } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import type { Cells } from "../../walk/step.ts";
import type { Choose, Scheduler, SchedulerView } from "./scheduler.ts";

/** The number of candidate events compared. */
const DRAWN = 6;
/** Base-2 logarithms of the sizes of the tables. A collision merely misleads the search. */
const PAIRS = 18;
const OUTCOMES = 15;

export function novelty(): Scheduler {
  const seen = new Uint8Array(1 << PAIRS);
  /** The last outcome of each event, and of each event in each state of its node. 0 means that there was none. */
  const outcomes = new Int32Array(1 << OUTCOMES);
  const slotOf = (key: number) => key >>> (32 - OUTCOMES);
  const pairOf = (outcome: number, other: number) => combined(outcome, other) >>> (32 - PAIRS);

  function learn({ last, locals, cells, cellsBefore, changed }: SchedulerView): void {
    if (last === undefined) return;
    const component = componentOf(last, locals) ?? changed[0];
    if (component === undefined) return;
    const outcome = hashAt(cells, component);
    outcomes[slotOf(last.hash)] = outcome;
    outcomes[slotOf(situationOf(last, locals, cellsBefore))] = outcome;
    for (const other of locals.values()) seen[pairOf(outcome, hashAt(cells, other))] = 1;
  }

  function newPairs(event: InternedEvent, { locals, cells }: SchedulerView): number {
    const outcome = outcomes[slotOf(situationOf(event, locals, cells))] || outcomes[slotOf(event.hash)]!;
    if (outcome === 0) return locals.size;
    let count = 0;
    for (const other of locals.values()) count += 1 - seen[pairOf(outcome, hashAt(cells, other))]!;
    return count;
  }

  return (random: Random): Choose =>
    (view) => {
      const { events } = view;
      learn(view);
      let best = 0;
      let most = -1;
      for (let drawn = 0; drawn < DRAWN && drawn < events.length; drawn++) {
        const position = random.below(events.length);
        const pairs = newPairs(events[position]!, view);
        if (pairs > most) {
          best = position;
          most = pairs;
        }
      }
      return best;
    };
}

/** Returns the local state that an event changes, unless it is a network fault or an action of a transition system. */
function componentOf({ event, traits }: InternedEvent, locals: SchedulerView["locals"]): number | undefined {
  if (event.kind === "action" || traits.target === "message") return undefined;
  return locals.get(event.node);
}

/** Returns a hash of an event together with the state of its node. */
function situationOf(event: InternedEvent, locals: SchedulerView["locals"], cells: Cells): number {
  const component = componentOf(event, locals);
  return component === undefined ? event.hash : combined(event.hash, hashAt(cells, component));
}

const hashAt = (cells: Cells, component: number) => combined(component + 1, cells[component]!.hash);
