/**
 * Estimates the work that a search has done. *Work* is running time in microseconds, as estimated from counts of
 * operations. The scheduler (check/scheduler.ts) divides its effort among the engines by work. Unlike measured time,
 * work is the same on every machine, so those decisions are reproducible. The costs were fitted to the bundled models,
 * and are mostly right within a factor of two.
 */

export const SECOND = 1e6;

/** The work of one call of the model for a group of steps, of each step that it returns, and of one property call. */
const BLOCK_COST = 90;
const EFFECT_COST = 35;
const EVALUATION_COST = 55;
/** The extra work of a step of a node that wraps an object, which usually has to be rebuilt from its history. */
export const OBJECT_STEP_COST = 300;
/**
 * An action or property that reads several components is called for every combination of their values. After this many
 * calls it is compiled and seldom audited, so a call costs far less.
 */
const WARM_UP_CALLS = 20_000;
const WARM_CALL_COST = 10;
const WARM_EFFECT_COST = 15;

/** The number of calls of the model's functions (`blocks`), and of the steps that they returned (`effects`). */
interface CallCounts {
  readonly blocks: number;
  readonly effects: number;
}

/** Estimates the work that one search has spent in the user's functions. */
export class CostModel {
  private readonly hasCostlySteps: boolean;
  private readonly effectCost: number;

  /**
   * Set `hasCostlySteps` if a call that returns a step never becomes cheap. A node needs a draft of its state for each,
   * and decision diagrams add each to their relation.
   */
  constructor({ hasCostlySteps, hasObjects }: { readonly hasCostlySteps: boolean; readonly hasObjects: boolean }) {
    this.hasCostlySteps = hasCostlySteps;
    this.effectCost = hasObjects ? EFFECT_COST + OBJECT_STEP_COST : EFFECT_COST;
  }

  /** Returns the work of the given calls of the model, and of `evaluations` calls of properties. */
  estimateWork(calls: CallCounts, evaluations: number): number {
    const costly = this.countCostlyCalls(calls);
    const warmCalls = calls.blocks - costly.blocks + Math.max(0, evaluations - WARM_UP_CALLS);
    const warmEffects = calls.effects - costly.effects;
    return this.estimateFullPriceWork(calls, evaluations) + WARM_CALL_COST * warmCalls + WARM_EFFECT_COST * warmEffects;
  }

  /** Like `estimateWork`, but leaves out the cheap calls that follow the warm-up. */
  estimateFullPriceWork(calls: CallCounts, evaluations: number): number {
    const { blocks, effects } = this.countCostlyCalls(calls);
    return BLOCK_COST * blocks + this.effectCost * effects + EVALUATION_COST * Math.min(evaluations, WARM_UP_CALLS);
  }

  /** Returns how many of the calls and steps are charged at the full price, and not at the one after the warm-up. */
  private countCostlyCalls({ blocks, effects }: CallCounts): CallCounts {
    // Each call that returns a step stays costly, and there are at most `effects` of those. Only the others warm up.
    if (this.hasCostlySteps) return { blocks: Math.min(blocks, effects + WARM_UP_CALLS), effects };
    return { blocks: Math.min(blocks, WARM_UP_CALLS), effects: Math.min(effects, WARM_UP_CALLS) };
  }
}

/** Computing a step costs about as much as storing this many states one by one. */
const STATES_PER_STEP = 32;
/** The first steps of every model yield few states, because they have yet to be combined. */
const MIN_STEPS_TO_COMPARE = 3000;

/**
 * Returns whether a search with decision diagrams finds enough states per computed step to be worth its while.
 *
 * Both engines must run the model once for every distinct step. Diagrams save time only by applying such a step to many
 * states at once. With few states per step, running the model is most of the job for either engine, even if the
 * diagrams happen to be ahead. The explicit search then finishes about as soon, and finds a violation sooner because it
 * goes by depth.
 */
export function reusesSteps({ states, steps }: { readonly states: number; readonly steps: number }): boolean {
  return steps < MIN_STEPS_TO_COMPARE || states >= STATES_PER_STEP * steps;
}
