/** The random runs of one configuration, which `synod simulate` and `synod check` make in the same way. */
import { setFlagsFromString } from "node:v8";
import { withStaleTraces } from "../../../analysis/stale-traces.ts";
import { lookingAt } from "../../../base/running.ts";
import type { Simulated } from "../../../report/run.ts";
import { withSavedRuns } from "../../../simulate/results/conclusion.ts";
import { type SimulateOptions, simulate } from "../../../simulate/simulate.ts";
import { threadFile } from "../../../threads/thread.ts";
import type { WorkerOptions } from "../../../threads/worker-options.ts";
import type { SavedFailure } from "../../../trace/saved.ts";
import type { Options } from "../cli/options.ts";
import type { Chosen, Purpose } from "../loading/selection.ts";
import { workerCount } from "../threads/parallel.ts";
import { isPreviewed } from "./previews.ts";
import { retriedForRuns } from "./saved-failures.ts";
import { withShortUndecidedRuns } from "./shrink-failures.ts";
import { savedOf } from "./traces.ts";

/** What the configurations of one command have in common. It can be sent to another thread. */
export interface Request {
  readonly folder: string;
  readonly options: Options;
  readonly saved: readonly SavedFailure[];
  /** The number of selected configurations. */
  readonly configurations: number;
}

/** What a worker thread needs in order to select the same configuration. */
export interface RunsInput extends Pick<Chosen, "name" | "file">, Pick<Request, "folder" | "options"> {
  readonly purpose: Purpose;
}

export function workersFor({ name, file }: Chosen, { folder, options }: Request, purpose: Purpose): WorkerOptions {
  const data: RunsInput = { folder, options, name, file, purpose };
  return { members: workerCount(options.workers), entry: threadFile("worker"), data };
}

/** Replays the saved failures of a configuration, and makes its runs. The session shrinks those that fail. */
export async function simulateOne(
  chosen: Chosen,
  { folder, options, saved, configurations }: Request,
  { onViolation, ...settings }: SimulateOptions,
): Promise<Pick<Simulated, "result" | "retried">> {
  lookingAt(chosen.name, settings.time);
  const model = chosen.build();
  const retried = retriedForRuns(chosen, model, savedOf(saved, folder, chosen), options);
  const isShown = isPreviewed(model, options, configurations);
  const found = await simulate(model, { ...settings, ...(isShown && { onViolation }) });
  const result = await withShortUndecidedRuns(model, found, settings);
  return { result: withStaleTraces(withSavedRuns(result, retried), model, retried, saved), retried };
}

/** Call it after the models have loaded, because setting a flag invalidates the code cache of Node's own modules. */
export function tuneForRandomRuns(): void {
  // By default V8 lets garbage grow to three times the live heap, which contains the corpora of the guided runs.
  setFlagsFromString("--heap-growing-percent=50");
  // Node 20 optimises hundreds of functions in the first thousand steps, and many of them again as new values turn up.
  // Waiting longer saves a quarter of the CPU time of a short simulation. Later versions of V8 do not have this flag.
  if (process.versions.v8.startsWith("11.")) setFlagsFromString("--interrupt-budget=500000");
}
