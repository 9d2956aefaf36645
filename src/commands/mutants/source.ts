/** The second part of `synod mutants`: checks each source mutant, on several threads if that takes long. */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { clearInterval, setInterval } from "node:timers";
import { count, seconds } from "../../base/numbers.ts";
import { lookingAt } from "../../base/running.ts";
import { PACKAGE } from "../../define/site.ts";
import { canonicalText } from "../../define/value.ts";
import { SynodError } from "../../errors.ts";
import { Analysis, type Job, type Place } from "../../mutate/analysis.ts";
import type { Target } from "../../mutate/original.ts";
import type { Outcome } from "../../mutate/result.ts";
import type { SourceRun } from "../../report/mutation/run.ts";
import { joinPool } from "../../threads/worker-pool.ts";
import { awaitSignal } from "../exit.ts";
import { fileOfModels, filesAbove } from "../models.ts";
import type { Options } from "../options.ts";
import type { Entry } from "../selection.ts";
import { StatusLine } from "../status-line.ts";
import type { Terminal } from "../terminal.ts";
import { sideBySide } from "../threads/side-by-side.ts";
import { tsconfigOf } from "../tsconfig.ts";
import { indicesOfShard } from "./conclusion.ts";

/** What a worker thread needs in order to repeat the analysis. */
export interface SourceInput {
  readonly job: Job;
  readonly share: readonly number[];
  /** The hash of the files that the command's thread read, to detect later changes. */
  readonly digest: string;
}

/** A thread must check the unchanged model before it can help, which does not pay off for less work than this. */
const SECONDS_WORTH_THREADS = 5;

/** Returns undefined if the command is interrupted before the mutants are known. */
export async function mutateSource(
  terminal: Terminal,
  options: Options,
  entries: readonly Entry[],
): Promise<SourceRun | undefined> {
  const { signal } = terminal;
  const startedAt = performance.now();
  const elapsed = () => (performance.now() - startedAt) / 1000;
  const status = new StatusLine(terminal, options.quiet);
  // Each mutant has a budget of its own, so the command as a whole has no time limit.
  lookingAt("");
  try {
    const job = await jobFor(terminal.folder, options, entries);
    const onProgress = () => status.show("checking the unchanged model", seconds(elapsed()), elapsed());
    const analysis = await Analysis.of(job, { signal, onProgress });
    const { plan } = analysis;
    const share = indicesOfShard(plan.mutations.length, options.shard);
    const outcomes: (Outcome | null)[] = plan.mutations.map(() => null);
    const data: SourceInput = { job, share, digest: plan.digest };
    const make = (at: number) => analysis.outcomeOf(share[at] as number);
    const work = sideBySide(signal, options.workers, { pieces: share.length, data, make }, SECONDS_WORTH_THREADS);
    let label = "";
    let figures = "";
    const redraw = setInterval(() => status.show(label, `${figures}  ${seconds(elapsed())}`, elapsed()), 100);
    try {
      for (const [at, index] of share.entries()) {
        const { file, start } = plan.mutations[index] ?? { file: "" };
        const caught = outcomes.filter((outcome) => outcome?.status === "caught").length;
        label = `${basename(file)}:${start?.line}`;
        figures = `${count(at)} of ${count(share.length)} mutants  ${count(caught)} caught`;
        const outcome = await work.piece(at, () => undefined);
        await awaitSignal(signal);
        if (signal.aborted) break;
        outcomes[index] = outcome;
      }
    } finally {
      clearInterval(redraw);
      await work.end();
    }
    return { plan, outcomes, seconds: elapsed() };
  } catch (failure) {
    await awaitSignal(signal);
    if (signal.aborted) return undefined;
    throw failure;
  } finally {
    status.clear();
  }
}

/** Serves the command's thread from a worker thread. */
export async function joinAnalysis({ job, share, digest }: SourceInput): Promise<void> {
  const stop = new AbortController();
  const analysis = await Analysis.of(job, { signal: stop.signal });
  if (analysis.plan.digest !== digest) throw new Error("the source has changed during the run");
  joinPool<Outcome>((at, _, signal) => {
    signal.onabort = () => stop.abort();
    return analysis.outcomeOf(share[at] as number);
  });
}

async function jobFor(folder: string, options: Options, selected: readonly Entry[]): Promise<Job> {
  const entries = [...new Set(selected.map((entry) => sourceOf(folder, entry)))];
  const all = selected.flatMap((entry): Target[] => {
    const { model, configuration, file } = entry;
    const routine = model.configurations.filter(({ full, simulateOnly }) => !full && !simulateOnly);
    const names = configuration === undefined ? routine.map(({ name }) => name) : [configuration];
    const common = { entry: entries.indexOf(sourceOf(folder, entry)), model: model.modelName, set: {}, file };
    return names.map((name) => ({ ...common, configuration: name }));
  });
  const targets = [...new Map(all.map((target) => [canonicalText(target), target])).values()];
  const [first] = entries;
  if (first === undefined || targets.length === 0)
    throw new SynodError("noModels", "there is no configuration against which to check source mutants", {
      hint: "Name a configuration without a seeded bug; `synod list` lists them all.",
    });
  const [nearest] = filesAbove(dirname(first), "tsconfig.json");
  const tsconfig = process.env.TSX_TSCONFIG_PATH ?? (nearest && (await tsconfigOf(first, nearest)));
  const places = options.mutate.map((text) => parsePlace(folder, text));
  const { budget, full: isThorough } = options;
  return { folder: realpathSync(folder), entries, tsconfig, targets, places, budget, isThorough };
}

/** Returns the file that exports a model. For a bundled model, that is its source and not the build in dist/. */
function sourceOf(folder: string, { model, file }: Entry): string {
  const path = realpathSync(file === undefined ? fileOfModels(folder) : resolve(folder, file));
  const bundled = join(PACKAGE, "models", model.modelName, "index.ts");
  const isBundled = path.startsWith(join(PACKAGE, "dist", "models")) || path === join(PACKAGE, "models", "index.ts");
  if (!isBundled) return path;
  return existsSync(bundled) ? bundled : join(PACKAGE, "models", "index.ts");
}

/** Parses `server.ts`, `server.ts:40` or `server.ts:40-60`. Throws SYN004 if there is no such file. */
function parsePlace(folder: string, text: string): Place {
  const [, name = text, from, to = from] = /^(.+):(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const path = resolve(folder, name);
  if (!existsSync(path))
    throw new SynodError("badParameter", `--mutate names ${path}, which does not exist`, {
      hint: "It takes a path such as protocols/lock.ts, optionally followed by :40 or :40-60.",
    });
  return { path: realpathSync(path), from: Number(from ?? 1), to: Number(to ?? Number.POSITIVE_INFINITY) };
}
