/** Loads the saved failures for a command line, and plans their replays. */

import { baseOf } from "../../../define/configuration.ts";
import type { Job } from "../../../job/job.ts";
import { planReplays, type ReplayPlan } from "../../../job/replay-plan.ts";
import { loadSavedFailures, type SavedFailure } from "../../../saved/load.ts";
import { isModelDefined } from "../../../saved/origin.ts";
import { partsOf } from "../cli/model-argument.ts";
import type { Options } from "../cli/options.ts";
import { hasModels, projectFilesOf } from "./manifest.ts";
import { filesOfModels, loadModels } from "./models.ts";

export interface LoadedReplays extends ReplayPlan {
  /** The errors of the files that are not valid traces. */
  readonly unreadable: readonly unknown[];
}

export async function loadReplays(
  job: Pick<Job, "chosen" | "models">,
  folder: string,
  options: Options,
  command: "check" | "simulate",
): Promise<LoadedReplays> {
  const unreadable: unknown[] = [];
  const all = loadSavedFailures(folder, projectFilesOf(job.chosen, folder), (thrown) => unreadable.push(thrown));
  const words = options.words.map((word) => partsOf(folder, word));
  const usesProject = words.length === 0 || words.some(({ file }) => file === undefined);
  if (all.some(mayBeOfProject) && (usesProject || hasModels(folder)))
    // This only tells their names. If they do not load, a check that selects them reports that.
    await loadModels(folder, {}).catch(() => {});
  const isPart = Object.keys(options.set).length > 0 || job.models.length === 0;
  const plan = planReplays(job, all, {
    folder,
    options,
    isSimulation: command === "simulate",
    listedFiles: usesProject ? filesOfModels(folder, {}) : [],
    answersFor: isPart ? "parts" : words.length === 0 ? "project" : "names",
  });
  return { ...plan, unreadable };
}

/** Returns whether a trace names no file, and a model that has not been loaded. */
const mayBeOfProject = ({ trace }: SavedFailure): boolean =>
  (trace.file ?? trace.definedIn) === undefined && !isModelDefined(baseOf(trace.model));
