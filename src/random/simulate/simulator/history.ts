/**
 * The record of one run of the simulator (simulator.ts). live-system.ts writes it, and replay.ts repeats it with every
 * check.
 */
import { sortBy } from "../../../base/lists.ts";
import type { Event } from "../../../modelling/define/event.ts";
import type { StateVector } from "../../../modelling/trace/interpret.ts";
import type { RunConditions } from "./conditions.ts";
import type { LiveStepActivity } from "./live-node.ts";

/** The events of a run. If a function of the model has thrown, it did so in the last step. */
export interface SimulatorHistory {
  readonly initial: number;
  readonly events: Event[];
  /** What happened in the steps whose event may have several outcomes, by their index in `events`. */
  readonly outcomes: Map<number, LiveStepOutcome>;
  /** For each duplication that was decided in retrospect, the index of the delivery before which it belongs. */
  readonly backdated: Map<number, number>;
  /** The fault rates and timings that the timeline drew, if it chose the steps. */
  conditions?: RunConditions;
}

/** Returns the events with their indices, in the order in which the real system takes them. */
export function listEventsInOrder({ events, backdated }: SimulatorHistory): (readonly [at: number, event: Event])[] {
  return sortBy(events.entries(), ([at]) => (backdated.has(at) ? backdated.get(at)! - 0.5 : at));
}

/** Identifies which unsynced writes have survived a crash, or which of several equal options a handler has chosen. */
export interface LiveStepOutcome {
  /** The states of the nodes and observers after the step. */
  readonly values: StateVector;
  readonly sent: LiveStepActivity["sent"];
}
