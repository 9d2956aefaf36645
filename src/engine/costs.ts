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

/** Returns the work of calling the user's functions, which is the same in both engines. */
export function workOfModel(learned: { readonly blocks: number; readonly effects: number }, evaluations: number) {
  return BLOCK * learned.blocks + EFFECT * learned.effects + EVALUATION * evaluations;
}
