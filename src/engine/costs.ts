/**
 * Work is an estimate of microseconds that is computed from counts. Unlike time, it is the same on every machine, so
 * decisions that depend on it are reproducible. The costs were fitted to the bundled models, and are mostly right
 * within a factor of two.
 */

export const SECOND = 1e6;

/** A call of the model's functions for a group of steps, each step that it returns, and a call of a property. */
const BLOCK = 90;
const EFFECT = 35;
const EVALUATION = 55;
/**
 * An action or property that reads several components is called for every combination of their values. After this many
 * calls it is compiled and seldom audited, so a call that returns no step costs far less.
 */
const WARM_UP = 20_000;
const WARM_CALL = 10;

interface Calls {
  readonly blocks: number;
  readonly effects: number;
}

/** Returns the work of calling the user's functions, which is the same in both engines. */
export function workOfModel(learned: Calls, evaluations: number): number {
  const warmCalls = learned.blocks - costlyBlocksOf(learned) + Math.max(0, evaluations - WARM_UP);
  return workAtFullPrice(learned, evaluations) + WARM_CALL * warmCalls;
}

/** Returns that work without the warm calls. */
export function workAtFullPrice(learned: Calls, evaluations: number): number {
  return BLOCK * costlyBlocksOf(learned) + EFFECT * learned.effects + EVALUATION * Math.min(evaluations, WARM_UP);
}

/** No more than `effects` calls can have returned a step. */
function costlyBlocksOf({ blocks, effects }: Calls): number {
  return Math.min(blocks, effects + WARM_UP);
}
