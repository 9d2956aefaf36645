/** The steps that `synod check` and `synod simulate` share: they select a job, load its saved failures and run it. */

import { type ModelJob, warnAboutUncheckedModels } from "../../../job/job.ts";
import { hasRuns } from "../../../job/job-item.ts";
import type { ReplayPlan } from "../../../job/replay-plan.ts";
import type { Invocation } from "../cli/terminal.ts";
import { loadReplays } from "../loading/saved-failures.ts";
import { findUnlistedModels } from "../loading/unlisted-models.ts";
import { runWithWatch } from "../loading/watched-files.ts";
import { loadTrackingChanges } from "../revision/unexecuted-changes.ts";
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
    const { unreadable, ...replays } = loadReplays(job, folder, options, command);
    const planned = plan(job, replays);
    onSelected(planned.chosen);
    if (command === "simulate" || planned.chosen.some(hasRuns)) tuneForRandomRuns();
    return await runSession({
      ...invocation,
      command,
      ...planned,
      ...describeSkips(job.skipped, command, invocation),
      warnings: [...findUnlistedModels(folder, options), ...warnAboutUncheckedModels(job)],
      unreadable,
      listUnexecuted,
    });
  });
}
