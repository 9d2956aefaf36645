/**
 * The first part of `synod mutants`: finds out which properties catch each planted bug, and whether any property flags
 * a control. Each gives one row of the kill matrix (tools/mutants/planted/kill-matrix.ts).
 *
 * With `--with`, the command instead runs a trial of the added properties. They must hold in the sound configurations,
 * and the report says which bugs they catch.
 */

import { listNames, sortBy } from "../../base/lists.ts";
import { formatWithOptions, quoteForShell } from "../../base/shell.ts";
import { buildEntry, formatSelector, getEntryName, type ModelEntry } from "../../job/job-item.ts";
import type { OnProgress } from "../../job/progress.ts";
import { listAddedProperties, type Model } from "../../modelling/define/model.ts";
import {
  computeMatrixRow,
  isRowAsExpected,
  type KillMatrixLimits,
  listPlantedMutants,
  type MatrixRowResult,
  type PlantedMutant,
} from "../../tools/mutants/planted/kill-matrix.ts";
import { formatMatrixRow, measureNameColumn } from "../../tools/mutants/report/kill-matrix.ts";
import type { MutantsRun } from "../../tools/mutants/report/run.ts";
import { awaitSignal } from "../shared/cli/exit.ts";
import type { CommandOptions } from "../shared/cli/options.ts";
import { StatusLine } from "../shared/cli/status-line.ts";
import { createLayout, type Invocation } from "../shared/cli/terminal.ts";
import { createNothingAddedError } from "../shared/loading/additions.ts";
import { listDistinctModels } from "../shared/loading/selection.ts";
import { getWorkerLimit } from "../shared/session/runs.ts";
import { startParallelTasks } from "../shared/threads/parallel.ts";

/** The limits for each planted bug: the states of its search, and the seeds and runs per seed of its random runs. */
const EFFORT: KillMatrixLimits = { maxStates: 200_000, chances: { seeds: 3, runs: 100_000 } };
const FULL_EFFORT: KillMatrixLimits = { maxStates: 2_000_000, chances: { seeds: 20, runs: 100_000 } };

/** What a worker thread needs in order to select the same planted bugs. */
export interface PlantedBugWorkerInput extends Pick<Invocation, "folder" | "options"> {
  readonly share: readonly number[];
  readonly effort: KillMatrixLimits;
}

/**
 * Checks the planted bugs whose indices are in `share`, and prints each row as soon as it is known. `until` is the end
 * of `--time`, in milliseconds since the Unix epoch.
 */
export async function checkPlantedBugs(
  invocation: Invocation,
  all: readonly PlantedMutant[],
  share: readonly number[],
  until: number,
): Promise<Pick<MutantsRun, "seeded" | "unfinished">> {
  const { folder, signal, options } = invocation;
  const { full, quiet, limits } = options;
  const mutants = share.map((at) => all[at] as PlantedMutant);
  const { chances, maxStates } = full ? FULL_EFFORT : EFFORT;
  // `--max-states` replaces the limit for planted bugs, and also applies to the sound configurations of a trial.
  const ofSound = limits.maxStates === undefined ? {} : { maxStates: limits.maxStates };
  const effort: KillMatrixLimits = { chances, maxStates, ...ofSound, ofSound, until, maxMemory: limits.maxMemory };
  // A row stays null if its bug belongs to another shard, or gets no verdict.
  const rows: (MatrixRowResult | null)[] = all.map(() => null);
  const unfinished: string[] = [];
  const status = new StatusLine(invocation, quiet);
  const print = createRowPrinter(invocation, mutants);
  const data: PlantedBugWorkerInput = { folder, options, share, effort };
  const runTask = (at: number, onProgress: OnProgress) =>
    computeMatrixRow(mutants[at] as PlantedMutant, effort, { signal, onProgress });
  const tasks = startParallelTasks(signal, getWorkerLimit(options), { taskCount: mutants.length, data, runTask });
  try {
    for (const [at, { name }] of mutants.entries()) {
      const checkedRow =
        Date.now() < until
          ? await tasks.getResult(at, (...progress) => status.showProgress(name, ...progress))
          : undefined;
      status.clear();
      await awaitSignal(signal);
      if (signal.aborted) break;
      // `doubt` is the reason why the search has no verdict.
      if (checkedRow === undefined || checkedRow.doubt !== undefined) {
        unfinished.push(`${name} (${checkedRow?.doubt ?? "time limit"})`);
        continue;
      }
      rows[share[at] as number] = checkedRow;
      print(checkedRow);
    }
  } finally {
    status.clear();
    await tasks.end();
  }
  return { seeded: rows, ...(unfinished.length > 0 && { unfinished }) };
}

/** Returns a function that prints a row, aligned with the others. */
export function createRowPrinter(invocation: Invocation, all: readonly { readonly name: string }[]) {
  const { options } = invocation;
  const column = measureNameColumn(listNames(all));
  return ({ row, trial }: MatrixRowResult): void => {
    // A trial ends with a summary that replaces its rows, so only the row of a surviving bug is printed.
    const isShown = trial === undefined ? !(options.quiet && isRowAsExpected(row)) : row.verdict === "survives";
    if (options.isText && isShown)
      invocation.stdout.write(`${formatMatrixRow(row, column, createLayout(invocation))}\n`);
  };
}

/** Returns the configurations to search. With `--with`, the sound ones come first. */
export function selectMutants(entries: readonly ModelEntry[], options: CommandOptions): readonly PlantedMutant[] {
  if (options.with.length === 0) return selectPlantedBugs(entries);
  const all = listDistinctModels(entries).flatMap((model) => {
    const modelEntries = entries.filter((entry) => entry.model === model);
    return selectTrialConfigurations(model, modelEntries, options).map(({ name, about, expect }): PlantedMutant => {
      const entry = { ...modelEntries[0], model, configuration: name };
      // The arguments that select this configuration with the added properties on a command line.
      const trial = { words: `${quoteForShell(formatSelector(entry))}${formatWithOptions(options.with)}` };
      return {
        name: getEntryName(entry),
        about,
        expected: expect?.violates,
        build: () => buildEntry(entry, {}),
        trial,
      };
    });
  });
  // The added properties may be a function of the model's parameters, which returns none for some configurations.
  const affected = all.filter((mutant) => listAddedProperties(mutant.build()).length > 0);
  if (affected.length === 0) throw createNothingAddedError();
  return sortBy(affected, ({ expected }) => Number(expected !== undefined));
}

/** Returns the sound configurations that `synod check` would run, and the named planted bugs or else all of them. */
function selectTrialConfigurations(
  { configurations }: Model,
  entries: readonly ModelEntry[],
  { full }: CommandOptions,
) {
  const named = configurations.filter(({ name }) => entries.some(({ configuration }) => configuration === name));
  const isWholeModel = entries.some(({ configuration }) => configuration === undefined);
  const hasAllBugs = isWholeModel || named.every(({ expect }) => expect === undefined);
  return configurations.filter((each) => {
    if (named.includes(each)) return true;
    if (each.simulateOnly) return false;
    const isPlantedBug = each.expect !== undefined;
    if (isPlantedBug) return hasAllBugs;
    return isWholeModel && (full || !each.full);
  });
}

/** Returns the named planted bugs and controls, or all of those in the named models. */
function selectPlantedBugs(entries: readonly ModelEntry[]): readonly PlantedMutant[] {
  return listDistinctModels(entries).flatMap((model) => {
    const all = listPlantedMutants(model);
    // For each entry of this model, the mutant that it names, or undefined if it names none.
    const named = entries
      .filter((entry) => entry.model === model)
      .map((entry) => all.find(({ name }) => entry.configuration !== undefined && name === getEntryName(entry)));
    const unchecked = model.configurations
      .filter(({ simulateOnly, runs }) => simulateOnly && runs === undefined)
      .map(({ name }) => getEntryName({ model, configuration: name }));
    // Naming a configuration that is not a mutant selects all mutants of its model that `synod check` covers.
    const isWhole = named.includes(undefined);
    return all.filter((mutant) => named.includes(mutant) || (isWhole && !unchecked.includes(mutant.name)));
  });
}
