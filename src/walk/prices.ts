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

/** In the simulator. A step includes its share of the samples, and a crash is computed on a draft. */
export const SIMULATOR_PRICE = { run: 100, step: 10, crash: 150 };
