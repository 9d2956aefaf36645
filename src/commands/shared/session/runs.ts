/** Sets up the threads and the process for the random runs of `synod simulate` and `synod check`. */

import { clearInterval, setInterval } from "node:timers";
import { setFlagsFromString } from "node:v8";
import type { JobRequest } from "../../../job/configuration.ts";
import type { JobPurpose } from "../../../job/job.ts";
import type { JobItem } from "../../../job/job-item.ts";
import { resolveThreadFile } from "../../../threads/thread.ts";
import type { WorkerOptions } from "../../../threads/worker-options.ts";
import type { CommandOptions } from "../cli/options.ts";
import { countThreads } from "../threads/parallel.ts";

export interface CommandRequest extends JobRequest {
  readonly options: CommandOptions;
}

/** What a worker thread needs in order to select the same configuration. */
export interface RandomRunsWorkerInput
  extends Pick<JobItem, "name" | "file">,
    Pick<CommandRequest, "folder" | "options"> {
  readonly purpose: JobPurpose;
}

/** Describes the worker threads of one configuration: their number (`members`), their entry file and their input. */
export function createWorkerOptions(
  { name, file }: JobItem,
  { folder, options }: CommandRequest,
  purpose: JobPurpose,
): WorkerOptions {
  const data: RandomRunsWorkerInput = { folder, options, name, file, purpose };
  return { members: countThreads(options.workers) - 1, entry: resolveThreadFile("worker"), data };
}

const LARGE_PROCESS_BYTES = 400 * 2 ** 20;
const MEMORY_POLL_MS = 200;

/**
 * Sets V8 flags that suit random runs. Call it after the models have loaded, because setting a flag invalidates the
 * code cache of Node's own modules.
 */
export function tuneForRandomRuns(): void {
  // By default V8 lets garbage grow to three times the live heap, which contains the states that guided runs keep.
  // A small heap is left alone, because the limit makes V8 collect all of it twice a second, in searches too.
  const watch = setInterval(() => {
    if (process.memoryUsage.rss() < LARGE_PROCESS_BYTES) return;
    setFlagsFromString("--heap-growing-percent=50");
    clearInterval(watch);
  }, MEMORY_POLL_MS).unref();
}

/**
 * Returns the number of threads for a command's tasks, which is 1 with `--max-memory`. The memory limit applies to the
 * whole process, so concurrent searches would affect each other's results.
 */
export const getWorkerLimit = ({ workers, limits }: CommandOptions) => (limits.maxMemory === undefined ? workers : 1);
