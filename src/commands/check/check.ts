/**
 * `synod check`: selects the configurations of the models, and checks each one by an exhaustive search or, if it
 * declares `runs`, by that many random runs. It also replays the failures that are saved in `traces/`. With `--shard`,
 * it does only its share of that work. `CheckSource` computes the results, and `runSession` reports them.
 */

import { listNames } from "../../base/lists.ts";
import { createWarning } from "../../base/warning.ts";
import { SynodError } from "../../errors.ts";
import { warnAboutUncheckedModels } from "../../job/job.ts";
import { hasRuns } from "../../job/job-item.ts";
import { requireNoDoubt } from "../../verdict/doubts.ts";
import type { CommandOptions } from "../shared/cli/options.ts";
import { isContinued, type Terminal } from "../shared/cli/terminal.ts";
import { loadReplays } from "../shared/loading/saved-failures.ts";
import { selectJob } from "../shared/loading/selection.ts";
import { findUnlistedModels } from "../shared/loading/unlisted-models.ts";
import { runWithWatch, type SelectionListener } from "../shared/loading/watched-files.ts";
import { loadTrackingChanges } from "../shared/revision/unexecuted-changes.ts";
import { choosePreviewScope } from "../shared/session/previews.ts";
import { needsStatistics } from "../shared/session/reporters.ts";
import { tuneForRandomRuns } from "../shared/session/runs.ts";
import { runSession, type SessionDisplays } from "../shared/session/session.ts";
import { assignToShard, readShardWeights } from "../shared/session/shards.ts";
import { describeSkips } from "../shared/session/skips.ts";
import { CheckSource } from "./source.ts";

export function checkCommand(terminal: Terminal, options: CommandOptions): Promise<number> {
  return runWithWatch(terminal, options, (onSelected) => checkOnce(terminal, options, onSelected));
}

async function checkOnce(terminal: Terminal, options: CommandOptions, onSelected: SelectionListener): Promise<number> {
  const { folder } = terminal;
  const { shard, weightsFile } = options;
  const { job, listUnexecuted } = await loadTrackingChanges(terminal, options, () =>
    selectJob(folder, options, "check"),
  );
  const { items: configurations, skipped } = job;
  if (!configurations.some(hasRuns)) warnAboutRunOptions(terminal, options);
  // A replay is a job item that replays saved failures. `unreadable` reports the traces that could not be loaded.
  const { saved, replays, unreadable } = loadReplays(job, folder, options, "check");
  const all = [...configurations, ...replays];
  const names = listNames(all);
  const shardIndices = shard && assignToShard(names, readShardWeights(folder, weightsFile), shard);
  const items = shardIndices ? shardIndices.flatMap((at) => all[at] ?? []) : all;
  // With `--watch`, this starts watching the files of these items.
  await onSelected(items);
  if (items.some(hasRuns)) tuneForRandomRuns();
  function createSource(displays: SessionDisplays) {
    const request = {
      folder,
      options,
      saved,
      // A preview announces a violation before the result of its configuration is printed.
      previewed: choosePreviewScope(items.filter((each) => !each.replays).length, options),
      statistics: needsStatistics(options),
    };
    return new CheckSource(terminal, request, items, displays);
  }
  const skips = describeSkips(skipped, "check", terminal, options);
  const warnings = [...findUnlistedModels(folder, options), ...warnAboutUncheckedModels(job)];
  return await runSession({
    command: "check",
    terminal,
    options,
    all,
    chosen: items,
    unreadable,
    ...skips,
    warnings,
    listUnexecuted,
    createSource,
  });
}

/**
 * Warns that the options for random runs are ignored. With `--strict`, it also throws SYN007. For `--depth`, which is
 * probably meant for the search, it throws SYN003 instead.
 */
function warnAboutRunOptions(terminal: Terminal, { limits, shrinkTime, strict }: CommandOptions): void {
  if (limits.depth !== undefined)
    throw new SynodError("unknownOption", "synod check has no option --depth unless it makes random runs", {
      hint: "Did you mean --max-depth?",
    });
  const values = { "--runs": limits.runs, "--seed": limits.seed, "--shrink-time": shrinkTime };
  const ignoredFlags = Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [flag]));
  if (ignoredFlags.length === 0) return;
  const sentence = createWarning(
    "ignored-option",
    [],
    `synod check ignores ${ignoredFlags.join(", ")} unless it makes random runs`,
  );
  // A thread that replaces a crashed one must not repeat its warning.
  if (!isContinued(terminal)) terminal.stderr.write(`warning: ${sentence}\n`);
  requireNoDoubt([sentence], strict);
}
