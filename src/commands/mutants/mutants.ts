/**
 * `synod mutants`: measures how good a model's check is at finding bugs, in two parts. The first checks the planted
 * bugs (planted-bugs.ts), which are configurations that are expected to violate a property. The second makes small
 * changes to the model's source, called source mutants, and reports those that survive the check (source.ts).
 */

import { createNoModelsError, createOptionError, SynodError } from "../../errors.ts";
import type { ModelEntry } from "../../job/job-item.ts";
import type { MutantsRun } from "../../tools/mutants/report/run.ts";
import type { Invocation } from "../shared/cli/terminal.ts";
import { usesBundledModels } from "../shared/loading/manifest.ts";
import { loadEntries } from "../shared/loading/selection.ts";
import { checkPlantedBugs, selectMutants } from "./planted-bugs.ts";
import { finishMutantsRun, listShardIndices, printPlantedBugSummary, removeStaleReports } from "./report-results.ts";

export async function mutantsCommand(invocation: Invocation): Promise<number> {
  const { folder, signal, options } = invocation;
  const { words, only, mutate, mutant, failOnSurvivors, shard } = options;
  const until = Date.now() + 1000 * (options.limits.time ?? Number.POSITIVE_INFINITY);
  const entries = await loadEntries(folder, options);
  const isOnlySource = only === "source" || mutate.length > 0 || mutant !== undefined;
  const isSourceRequested = isOnlySource || failOnSurvivors;
  if (mutant !== undefined && (mutate.length > 0 || shard !== undefined))
    throw createOptionError("--mutant cannot be combined with --mutate or --shard");
  // `--only seeded` selects the planted bugs.
  if (isSourceRequested && only === "seeded")
    throw createOptionError("--mutate, --mutant and --fail-on-survivors do not apply to planted bugs");
  const bugs = isOnlySource ? [] : selectMutants(entries, options);
  // Source mutants are checked by default if a configuration without a bug is selected. The exception is the selection
  // of all bundled models, which would take hours.
  const isSourceImplied = entries.some(selectsSoundConfiguration) && !(words.length === 0 && usesBundledModels(folder));
  // `--with` turns that default off. It asks what the added properties catch, and planted bugs show that much sooner.
  const checksSource = isSourceRequested || (only === undefined && isSourceImplied && options.with.length === 0);
  if (bugs.length === 0 && !checksSource)
    throw createNoModelsError(
      `there are no planted bugs${words.length > 0 ? ` in ${words.join(", ")}` : ""}`,
      "A planted bug is a configuration that expects a violation; `synod list <model>` lists them all.",
    );
  removeStaleReports(invocation, checksSource);

  const plantedResults = await checkPlantedBugs(invocation, bugs, listShardIndices(bugs.length, shard), until);
  const added = options.with.length > 0 && ({ judgesAdded: true } as const);
  const run: MutantsRun = { ...plantedResults, ...added, isWhole: words.length === 0, failOnSurvivors };
  printPlantedBugSummary(invocation, run);
  if (!checksSource || signal.aborted) return finishMutantsRun(invocation, run);
  const { mutateSource } = await import("./source.ts");
  const sourceResults = await mutateSource(invocation, entries.filter(selectsSoundConfiguration), {
    until,
    isRequested: isSourceRequested,
  }).then(
    (source) => (source === undefined ? {} : { source }),
    (failure: unknown) => {
      // The verdict on the planted bugs stands, unless the user has explicitly requested source mutants.
      if (isSourceRequested || bugs.length === 0 || !(failure instanceof SynodError)) throw failure;
      return { skipped: [failure.message, failure.hint].filter(Boolean).join(". ") };
    },
  );
  return finishMutantsRun(invocation, { ...run, ...sourceResults });
}

/** Returns whether an entry selects a configuration other than a planted bug or a control (a harmless change). */
function selectsSoundConfiguration({ model, configuration }: ModelEntry): boolean {
  const selected = model.configurations.filter(({ name }) => configuration === undefined || name === configuration);
  return selected.some(({ expect, control }) => expect === undefined && !control);
}
