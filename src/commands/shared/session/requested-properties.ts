/**
 * Makes sure that a command can check every property that `--property` names. Random runs cannot decide a `possible`
 * property, which needs an exhaustive search, so the command would otherwise pass without having checked it.
 */

import { exclude, includesName } from "../../../base/lists.ts";
import { createUndecidedError } from "../../../errors.ts";
import { hasRuns, type JobItem } from "../../../job/job-item.ts";
import { needsSearch } from "../../../random/simulate/results/inventory.ts";
import { isUndecidable } from "../../../random/simulate/simulate.ts";
import { groupByModel } from "../loading/selection.ts";
import type { SessionScope } from "./scope.ts";

/** Throws SYN025 if the runs of a model would skip a requested property, and none of its searches has it. */
export function requireRequestedProperties({ command, folder, options, all }: SessionScope): void {
  const requested = options.properties;
  if (requested.length === 0) return;
  // Leave out the items that only replay a saved failure.
  const configurations = all.filter(({ replays }) => replays === undefined);
  for (const { members } of groupByModel(configurations, folder)) {
    const random = members.filter((each) => command === "simulate" || hasRuns(each));
    const searches = exclude(members, random);
    if (random.length > 0) requireCovered(requested, random, searches);
  }
}

/** Throws SYN025 for a requested property that needs a search, and that only configurations with random runs have. */
function requireCovered(requested: readonly string[], random: readonly JobItem[], searches: readonly JobItem[]): void {
  const searched = searches.flatMap(listRequiredProperties);
  const open = requested.filter((name) => !includesName(searched, name));
  for (const item of random) {
    const skipped = listRequiredProperties(item).find((each) => open.includes(each.name) && needsSearch(each));
    // Runs with nothing else to check report an error of their own.
    if (skipped !== undefined && !isUndecidable(item.build()))
      throw createUndecidedError(
        `the random runs of ${item.name} cannot check ${skipped.name}`,
        "A `possible` property needs a search. Use `synod check` with a configuration that has no `runs`.",
      );
  }
}

/** Returns the properties to check. A model with random parameters lists those that were requested by name. */
function listRequiredProperties({ build }: JobItem) {
  const { draws, properties } = build();
  return draws?.required ?? properties;
}
