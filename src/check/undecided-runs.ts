/**
 * Finds a trace for each `recovers` property that a search has left undecided. Such a property makes a fault-free run
 * from each state, and is undecided if one of those runs is cut off. The trace shows the user how to reach that state.
 */

import { findByName } from "../base/lists.ts";
import type { Checkable } from "../modelling/define/model.ts";
import { treatUndecidedAsViolated } from "../modelling/define/undecided.ts";
import { listViolated, type SearchFindings } from "../search/analysis/findings.ts";
import { reviseResult } from "../search/analysis/revise-result.ts";
import type { PropertyResult } from "../verdict/result.ts";

/**
 * Adds the traces to the findings. It searches again with the undecided states counted as violations, which works alike
 * for every engine and for stages, and ends at the first such state.
 */
export async function findUndecidedRuns<State>(
  findings: SearchFindings,
  model: Checkable<State>,
  search: (model: Checkable<State>, property: string) => Promise<SearchFindings>,
): Promise<SearchFindings> {
  if (listViolated(findings).length > 0) return findings;
  async function attachRun(result: PropertyResult): Promise<PropertyResult> {
    const { name, undecided, isRecovery } = result;
    if (undecided === undefined || !isRecovery) return result;
    const { properties } = await search(treatUndecidedAsViolated(model, name), name);
    const undecidedRun = findByName(properties, name)?.counterexample;
    return undecidedRun === undefined ? result : reviseResult(result, { undecided, undecidedRun });
  }
  return { ...findings, properties: await Array.fromAsync(findings.properties, attachRun) };
}
