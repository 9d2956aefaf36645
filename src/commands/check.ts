/** `synod check`: model-checks the selected configurations, or one shard of them. */

import { withSaved } from "../analysis/conclusion.ts";
import type { Counterexample } from "../analysis/result.ts";
import { settledBy, uncoveredBy, withStaleTraces } from "../analysis/stale-traces.ts";
import { lookingAt } from "../base/running.ts";
import { checkWithin } from "../check/check.ts";
import type { CheckOptions } from "../check/options.ts";
import { accountOf } from "../report/account.ts";
import { threadFile } from "../threads/thread.ts";
import type { SavedFailure } from "../trace/saved.ts";
import type { Options } from "./cli/options.ts";
import type { Terminal } from "./cli/terminal.ts";
import { recordImports } from "./loading/imports.ts";
import { type Chosen, selectionOf } from "./loading/selection.ts";
import { watchedBy } from "./loading/watched.ts";
import { requestedScope, withoutSavedFailure, withSurroundings } from "./session/near.ts";
import { isPreviewed, type Previews } from "./session/previews.ts";
import { needsStatistics } from "./session/reporters.ts";
import { replayed, replaysFor, retriedFor } from "./session/saved-failures.ts";
import { runSession, type Source } from "./session/session.ts";
import { shareOf, weightsIn } from "./session/shards.ts";
import { savedOf } from "./session/traces.ts";
import type { RunsInput } from "./simulate.ts";
import { sideBySide, workerCount } from "./threads/side-by-side.ts";

export async function checkCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder } = terminal;
  const { shard, weightsFile } = options;
  const importsSoFar = options.watch && terminal.watch ? recordImports() : undefined;
  const { chosen: configurations, simulateOnly, models } = await selectionOf(folder, options);
  const all = [...configurations, ...replaysFor(models, configurations, folder, options)];
  const names = all.map(({ name }) => name);
  const chosen = shard ? shareOf(names, weightsIn(folder, weightsFile), shard).flatMap((at) => all[at] ?? []) : all;
  const sourceFor = (saved: readonly SavedFailure[], previews: Previews) =>
    searchesOf(terminal, options, chosen, saved, previews);
  const exitCode = await runSession({ command: "check", terminal, options, all, chosen, simulateOnly, sourceFor });
  if (importsSoFar) terminal.watch?.(await watchedBy(folder, chosen, importsSoFar()));
  return exitCode;
}

/** What a worker thread needs in order to select the same configurations. */
export interface SearchInput {
  readonly folder: string;
  readonly options: Options;
  readonly names: readonly Pick<Chosen, "name" | "file">[];
  readonly saved: readonly SavedFailure[];
}

function searchesOf(
  terminal: Terminal,
  options: Options,
  all: readonly Chosen[],
  saved: SearchInput["saved"],
  previews: Previews,
): Source {
  const { folder, signal, previous } = terminal;
  const { workers, limits } = options;
  const chosen = all.filter(({ name, replays }) => !replays && !previous?.found.has(name) && !previous?.lost.has(name));
  const data: SearchInput = { folder, options, saved, names: chosen.map(({ name, file }) => ({ name, file })) };
  // The memory limit applies to the whole process, so concurrent searches would affect each other's results.
  const searches = sideBySide(signal, limits.maxMemory === undefined ? workers : 1, {
    pieces: chosen.length,
    data,
    make(at, onProgress, isAlone) {
      const each = chosen[at] as Chosen;
      const checked: RunsInput = { folder, options, name: each.name, file: each.file };
      const pool = { members: workerCount(workers) - 1, entry: threadFile("worker"), data: checked };
      const threads = isAlone && pool.members > 0 && { workers: pool };
      const onViolation = (found: Counterexample, isAhead?: boolean) => previews.show(each, found, isAhead);
      return searchOne(each, data, { ...threads, signal, onProgress, onViolation });
    },
    onViolation: (at, found) => previews.show(chosen[at] as Chosen, found),
    onEarlyEnd(at, { result }) {
      const [failure] = result.verdict === "violated" && !result.asExpected ? accountOf(result).failures : [];
      if (failure !== undefined) previews.queue(chosen[at] as Chosen, failure.counterexample);
    },
  });
  return {
    end: searches.end,
    async find(wanted, onProgress) {
      if (wanted.replays !== undefined)
        return await replayed(wanted, wanted.replays, { ...limits, signal, onProgress });
      const at = chosen.indexOf(wanted);
      const found = await searches.piece(at, onProgress);
      const { inconclusive } = found.result;
      const isOutOfMemory = inconclusive?.kind === "limit" && inconclusive.limit === "memory";
      // Concurrent searches may have used some of the memory, so retry, and run the remaining searches one at a time.
      return isOutOfMemory && (await searches.end()) ? await searches.piece(at, onProgress) : found;
    },
  };
}

/**
 * Searches one configuration. Saved failures that still fail are added to the result; the rest are returned as `gone`,
 * after a search of the runs near them if that is needed.
 */
export async function searchOne(chosen: Chosen, input: SearchInput, { onViolation, ...more }: CheckOptions) {
  const { folder, options, saved, names } = input;
  lookingAt(chosen.name, options.limits.time);
  const model = chosen.build();
  const own = savedOf(saved, folder, chosen);
  const retried = retriedFor(chosen, model, own, options);
  const isShown = isPreviewed(model, options, names.length);
  const scope = requestedScope(options, folder, model, chosen);
  const statistics = scope === undefined && needsStatistics(options);
  const wanted = { ...options.limits, ...more, ...(isShown && { onViolation }) };
  const found = await checkWithin(model, { statistics, ...wanted }, scope);
  const gone = settledBy(found, model, retried, own).filter(({ outcome }) => outcome !== "fails");
  const answer = { result: withSaved(found, retried), gone };
  if (options.near !== undefined) return withoutSavedFailure(answer, options.near, folder);
  const guarded = await withSurroundings(answer, chosen, own, wanted);
  return { ...guarded, result: withStaleTraces(guarded.result, model, uncoveredBy(found, guarded.gone), own) };
}
