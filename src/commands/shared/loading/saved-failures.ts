/**
 * Loads the saved failures that `--save` has put into `traces/`, and plans which of them `synod check` or
 * `synod simulate` replays for the selected configurations.
 */

import { dirname } from "node:path";
import { isWithin } from "../../../base/paths.ts";
import { isProjectFile, listStackFiles } from "../../../base/site.ts";
import type { ModelJob } from "../../../job/job.ts";
import type { JobItem } from "../../../job/job-item.ts";
import { planReplays, type ReplayPlan } from "../../../job/replay-plan.ts";
import { loadSavedFailures } from "../../../job/saved/load.ts";
import { parseModelArgument } from "../cli/model-argument.ts";
import type { CommandOptions } from "../cli/options.ts";
import { listProjectFiles, loadManifest } from "./manifest.ts";
import { listModelFiles } from "./models.ts";

export interface LoadedReplays extends ReplayPlan {
  /** The errors of the files that are not valid traces. */
  readonly unreadable: readonly unknown[];
}

/**
 * Loads the saved failures and plans their replays. `job.items` has the selected configurations, and `job.models` has
 * the models that are selected as a whole.
 */
export function loadReplays(
  job: Pick<ModelJob, "items" | "models">,
  folder: string,
  options: CommandOptions,
  command: "check" | "simulate",
): LoadedReplays {
  const unreadable: unknown[] = [];
  const all = loadSavedFailures(folder, listFilesNearTraces(job.items, folder), (thrown) => unreadable.push(thrown));
  const words = options.words.map((word) => parseModelArgument(folder, word));
  const usesProject = words.length === 0 || words.some(({ file }) => file === undefined);
  const selectsOnlyConfigurations = Object.keys(options.set).length > 0 || job.models.length === 0;
  const wholeScope = words.length === 0 ? "project" : "models";
  const plan = planReplays(job, all, {
    folder,
    options,
    hasOnlyRuns: command === "simulate",
    listedFiles: usesProject ? listModelFiles(folder, {}) : [],
    selects: selectsOnlyConfigurations ? "configurations" : wholeScope,
  });
  return { ...plan, unreadable };
}

/**
 * Returns the files in or above whose directories `traces/` may be. They include the files that define the models,
 * because a check that is run in a model's own directory saves there.
 */
function listFilesNearTraces(items: readonly JobItem[], folder: string): string[] {
  const project = dirname(loadManifest(folder).path);
  const defining = items.flatMap(({ file, outline }) => (file === undefined ? listStackFiles(outline?.definedAt) : []));
  const projectFiles = [...new Set(defining)].filter((file) => isProjectFile(file) && isWithin(file, project));
  return [...listProjectFiles(items, folder), ...projectFiles];
}
