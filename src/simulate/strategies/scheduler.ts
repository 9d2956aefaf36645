/** The interface between a random run and the strategy that schedules it. */

import type { InternedEvent } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import type { Cells } from "../../walk/step.ts";

/** Creates the scheduler for one round of runs. */
export type Strategy = () => Scheduler;

/**
 * Starts a run and returns the function that chooses its steps. Choices may depend only on the random numbers, the
 * current run and earlier runs in the round, so that a round is identical in every thread.
 */
export type Scheduler = (random: Random) => Choose;

/**
 * Returns the index of the event to try. At least one event is always pending. If it does nothing, the function is
 * called again at the same depth, without that event.
 */
export type Choose = (view: SchedulerView) => number;

/** What a scheduler can see. The effects of the pending events are not known yet. */
export interface SchedulerView {
  readonly events: readonly InternedEvent[];
  /** The event of the last step, the components that it changed, and the number of steps so far. */
  readonly last: InternedEvent | undefined;
  readonly changed: readonly number[];
  readonly depth: number;
  /** The state, now and before the last step. */
  readonly cells: Cells;
  readonly cellsBefore: Cells;
  /** The components that hold local states, by name. */
  readonly locals: ReadonlyMap<string, number>;
}

/** Returns whether an event is a delivery, or an action of a transition system. */
export const isAnswer = (event: InternedEvent): boolean => !event.isSpontaneous;

/** Chooses among the events that pass a test, or among all of them if none does. */
export function chosenAmong(view: SchedulerView, choose: Choose, passes: (event: InternedEvent) => boolean): number {
  const { events } = view;
  const positions = [...events.keys()].filter((position) => passes(events[position]!));
  if (positions.length === 0 || positions.length === events.length) return choose(view);
  return positions[choose({ ...view, events: positions.map((position) => events[position]!) })]!;
}
