/** The steps that `synod check` and `synod simulate` share: they select a job, load its saved failures and run it. */

import { dirname } from "node:path";
import { isWithin } from "../../../base/paths.ts";
import { hasKeys } from "../../../base/records.ts";
import { isProjectFile, listStackFiles } from "../../../base/site.ts";
import { type ModelJob, warnAboutUncheckedModels } from "../../../job/job.ts";
import { hasRuns, type JobItem } from "../../../job/job-item.ts";
import { planReplays, type ReplayPlan } from "../../../job/replay-plan.ts";
import { loadSavedFailures, type SavedFailure } from "../../../job/saved/load.ts";
import { parseModelArgument } from "../cli/model-argument.ts";
import type { Invocation } from "../cli/terminal.ts";
import { listProjectFiles, loadManifest } from "../loading/manifest.ts";
import { listModelFiles } from "../loading/models.ts";
import { warnAboutUnlistedFiles } from "../loading/unlisted-models.ts";
import { runWithWatch } from "../loading/watched-files.ts";
import { loadTrackingChanges } from "../revision/unexecuted-changes.ts";
import { requireRequestedProperties } from "./requested-properties.ts";
import { tuneForRandomRuns } from "./runs.ts";
import type { SessionScope } from "./scope.ts";
import { runSession, type SessionJob } from "./session.ts";
import { describeSkips } from "./skips.ts";

/** What a command decides for itself. */
type SessionPlan = Pick<SessionJob, "all" | "chosen" | "createSource">;

/** Runs the session that `plan` makes of the selected job, and returns its exit code. */
export function runJobCommand(
  command: SessionScope["command"],
  invocation: Invocation,
  plan: (job: ModelJob, replays: ReplayPlan) => SessionPlan,
): Promise<number> {
  const { folder, options } = invocation;
  return runWithWatch(invocation, async (onSelected) => {
    const { job, listUnexecuted } = await loadTrackingChanges(invocation, command);
    // The errors of the files that are not valid traces.
    const unreadable: unknown[] = [];
    const saved = loadSavedFailures(folder, listFilesNearTraces(job.items, folder), (thrown) =>
      unreadable.push(thrown),
    );
    const planned = plan(job, planCommandReplays(job, saved, invocation, command));
    onSelected(planned.chosen);
    if (command === "simulate" || planned.chosen.some(hasRuns)) tuneForRandomRuns();
    const scope = { ...invocation, command, ...planned, ...describeSkips(job.skipped, command, invocation) };
    const warnings = [...warnAboutUnlistedFiles(folder, options), ...warnAboutUncheckedModels(job)];
    requireRequestedProperties(scope);
    return await runSession({ ...scope, warnings, unreadable, listUnexecuted });
  });
}

/** Plans which of the saved failures in `traces/` are replayed for the selection on the command line. */
function planCommandReplays(
  job: ModelJob,
  all: readonly SavedFailure[],
  { folder, options }: Invocation,
  command: SessionScope["command"],
): ReplayPlan {
  const words = options.words.map((word) => parseModelArgument(folder, word));
  const usesProject = words.length === 0 || words.some(({ file }) => file === undefined);
  const selectsOnlyConfigurations = hasKeys(options.set) || job.models.length === 0;
  const wholeScope = words.length === 0 ? "project" : "models";
  return planReplays(job, all, {
    folder,
    options,
    hasOnlyRuns: command === "simulate",
    listedFiles: usesProject ? listModelFiles(folder, {}) : [],
    selects: selectsOnlyConfigurations ? "configurations" : wholeScope,
  });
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
