/** Sets up the threads and the process for the random runs of `synod simulate` and `synod check`. */

import { setFlagsFromString } from "node:v8";
import type { Chosen } from "../../../job/chosen.ts";
import type { Request } from "../../../job/configuration.ts";
import type { Purpose } from "../../../job/job.ts";
import { threadFile } from "../../../threads/thread.ts";
import type { WorkerOptions } from "../../../threads/worker-options.ts";
import type { Options } from "../cli/options.ts";
import { workerCount } from "../threads/parallel.ts";

export interface CommandRequest extends Request {
  readonly options: Options;
}

/** What a worker thread needs in order to select the same configuration. */
export interface RunsInput extends Pick<Chosen, "name" | "file">, Pick<CommandRequest, "folder" | "options"> {
  readonly purpose: Purpose;
}

export function workersFor(
  { name, file }: Chosen,
  { folder, options }: CommandRequest,
  purpose: Purpose,
): WorkerOptions {
  const data: RunsInput = { folder, options, name, file, purpose };
  return { members: workerCount(options.workers), entry: threadFile("worker"), data };
}

/** Call it after the models have loaded, because setting a flag invalidates the code cache of Node's own modules. */
export function tuneForRandomRuns(): void {
  // By default V8 lets garbage grow to three times the live heap, which contains the corpora of the guided runs.
  setFlagsFromString("--heap-growing-percent=50");
  // Node 20 optimises hundreds of functions in the first thousand steps, and many of them again as new values turn up.
  // Waiting longer saves a quarter of the CPU time of a short simulation. Later versions of V8 do not have this flag.
  if (process.versions.v8.startsWith("11.")) setFlagsFromString("--interrupt-budget=500000");
}
