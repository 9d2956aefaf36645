/**
 * Compares the budgets of a stage with those of its configuration.
 */
import { createDefinitionError } from "../../errors.ts";
import type { System } from "./system.ts";

/**
 * Throws SYN006 if a stage has a larger budget than its configuration, which must allow every run of the stage. Replay
 * catches any other way in which a stage exceeds the configuration.
 */
export function requireNarrower<State>(what: string, whole: System<State>, stage: System<State>): void {
  const budgets = [...whole.components, ...stage.components].filter(({ isBudget }) => isBudget);
  for (const { name } of budgets) {
    const allowed = getBudgetLimit(whole, name);
    const stageLimit = getBudgetLimit(stage, name);
    if (stageLimit <= allowed) continue;
    const limit = stageLimit === Number.POSITIVE_INFINITY ? "no limit" : stageLimit;
    const problem = `${what} allows more than the configuration: its ${name} is ${limit}, not ${allowed}`;
    const hint = "A stage may only restrict its configuration.";
    throw createDefinitionError(problem, hint);
  }
}

/** Returns the limit of a budget. A missing fault budget means zero, and a missing timeout budget means unlimited. */
function getBudgetLimit<State>({ components, initial }: System<State>, budget: string): number {
  const at = components.findIndex(({ name }) => name === budget);
  if (at >= 0) return initial[0]?.[at] as number;
  return budget === "timeout budget" ? Number.POSITIVE_INFINITY : 0;
}
