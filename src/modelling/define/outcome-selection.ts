/**
 * A handler that calls `choose` has one *choice outcome* for each sequence of choices. A search needs all outcomes, but
 * random runs and replays need only a few. They pass an `OutcomeSelection` to the group of steps that they expand
 * (system.ts), so that the handler need not run for the others.
 */
import { combineHash } from "../../base/hash.ts";

export type WantedOutcomes =
  /** One outcome, if the event has any. It is always the same one. */
  | "any"
  /** The outcome of random choices, unless that outcome is not a step. The event must be known to have some outcome. */
  | { readonly seed: number }
  /** The outcomes in which the handler takes these options. */
  | { readonly chose: readonly unknown[] };

/** A request for some outcomes. A group may ignore it, and return all outcomes. */
export interface OutcomeSelection {
  readonly wanted: WantedOutcomes;
  /** Set by a group that may have left out outcomes: the number of options in each choice that the handler has made. */
  counts?: readonly number[];
}

/** Returns the index of the option that a seed gives to the nth choice of a step. */
export const drawOptionIndex = (seed: number, nth: number, count: number): number =>
  (combineHash(seed, nth) >>> 0) % count;
