/**
 * Distinguishes a timer that never fires only because of the timeout budget from one that is never enabled. The budget
 * limits how many timers fire in a run. `valuesOf` returns the values that a part of the state took during the search.
 */
import type { SeenValuesLookup, StoppedTimer } from "../define/system.ts";
import type { Value } from "../values/value.ts";
import { type FaultBudget, indexBudgets } from "./faults.ts";
import type { NodeSteps, SpontaneousStep } from "./node-steps.ts";

/** Returns the timers that would have an effect in some state of their node, if a budget can stop them. */
export function listStoppedTimers(
  nodes: readonly NodeSteps[],
  budgets: readonly FaultBudget[],
  valuesOf: SeenValuesLookup,
): StoppedTimer[] {
  const budget = indexBudgets(budgets).timeout;
  if (budget === undefined) return [];
  const isSpent = valuesOf(budget.component).includes(0);
  return nodes.flatMap((steps) => {
    const isTurnedOff = budget.limit === 0 || !budget.allows(steps.node.identity.address);
    // If the budget applies to the node and has never run out, it has stopped nothing.
    const locals = isTurnedOff || isSpent ? valuesOf(steps.node.local) : [];
    return steps.spontaneousSteps
      .filter((step) => step.event.kind === "timeout" && locals.some((local) => hasEffect(steps, step, local)))
      .map(({ action }) => ({ name: action, isTurnedOff }));
  });
}

function hasEffect(steps: NodeSteps, timer: SpontaneousStep, local: Value): boolean {
  try {
    const results = steps.computeSpontaneous(["timeout"], local, (event) => event === timer.event);
    return results.some(({ effect }) => effect?.action === timer.action);
  } catch {
    // No run takes this step, so its exception is not a failure. It does show that the budget hides something.
    return true;
  }
}
