/** The prices of the work in random runs. Like those of a search (engine/costs.ts), they estimate microseconds. */

/** On a checked walk. All but the step are paid only if their function has to run. */
export const WALK_PRICE = {
  step: 15,
  reaction: 70,
  /** The action of a transition system takes the place of a reducer, but needs no draft. */
  action: 20,
  evaluation: 35,
  /** An observer or a zone. */
  update: 35,
};

/** In a fault-free run, which checks no property. */
export const RECOVERY_PRICE = { step: 5, reaction: 40, update: 35 };

export const IN_PLACE_PRICE = {
  start: 50,
  call: 3,
  /** Comparing one part of a node's state with its snapshot. */
  part: 0.03,
  step: 3,
  draft: 100,
  update: 3,
  interning: 20,
  /** A step of a run that has to be confirmed on the walk. */
  repeatedStep: 100,
};

/** The properties of an in-place run. A derived value or a list of messages is computed again for every reader. */
export const MONITOR_PRICE = { evaluation: 1, read: 1, derived: 20, messages: 3 };
