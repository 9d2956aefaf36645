/**
 * Decides which saved failures a search has *covered*, which means that it would have found their bugs. That matters
 * most for a `lost` trace, whose steps are no longer possible: its replay says nothing about whether the bug is gone.
 */

import type { Checkable } from "../../modelling/define/model.ts";
import { isPartial } from "../../search/analysis/conclusion.ts";
import { type CheckResult, isUnfinished } from "../../search/analysis/result.ts";
import type { SavedFailure } from "./load.ts";
import type { ReplayOutcome } from "./outcome.ts";
import { listFaultsWithoutBudget } from "./renamed.ts";

/**
 * Updates the outcomes of the lost traces after a search that had fault budgets for them. One counts as fixed if its
 * property has held. One that needs no particular property counts as covered if the search has finished.
 */
export function settleBySearch(
  result: CheckResult,
  { system }: Pick<Checkable, "system">,
  outcomes: readonly ReplayOutcome[],
  saved: readonly SavedFailure[],
): readonly ReplayOutcome[] {
  if (isPartial(result)) return outcomes;
  return outcomes.map((each): ReplayOutcome => {
    const { path, property } = each;
    const trace = saved.find((other) => other.path === path)?.trace;
    if (each.outcome !== "lost" || (trace && listFaultsWithoutBudget(system, trace).length > 0)) return each;
    if (hasHeld(result, property)) return { path, property, outcome: "fixed" };
    // A search shows any exception, and any violation of a property that has only been renamed.
    const needsNoProperty = trace?.verdict === "step threw" || (each.lacksProperty && trace?.with === undefined);
    return needsNoProperty && !isUnfinished(result) ? { ...each, isCovered: true } : each;
  });
}

/** Returns the saved failures whose bugs a search may have missed. It takes what `settleBySearch` has returned. */
export function listUncovered(result: CheckResult, outcomes: readonly ReplayOutcome[]): readonly ReplayOutcome[] {
  if (isPartial(result)) return outcomes;
  // A finished search shows any exception, but says nothing about a property that it has skipped.
  const isCovered = (property: string) =>
    hasHeld(result, property) || !(isUnfinished(result) || result.unchecked?.some(({ name }) => name === property));
  return outcomes.filter((each) => !(each.outcome === "lost" ? each.isCovered : isCovered(each.property)));
}

const hasHeld = ({ properties }: CheckResult, property: string): boolean =>
  properties.some(({ name, status }) => name === property && status === "held");
