/**
 * Adds to the failure of a test what a command would show too: the user's code that the failing steps ran, and a
 * comparison with the git revision. A child process finds both by replaying the trace, and returns them on file
 * descriptor 3.
 */
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { PACKAGE_ROOT, type Site } from "../base/site.ts";
import { tryOrUndefined } from "../base/try-or-undefined.ts";
import { addOmission, formatCodeNotShown } from "../job/result/code.ts";
import type { Trace, TraceSourceFiles } from "../modelling/trace/trace-file.ts";
import type { RunPageData } from "./page/run-page-data.ts";

export interface TestFailure extends Pick<RunPageData, "explanation"> {
  /** The files from which a command loads the model. */
  readonly files: TraceSourceFiles;
  /** The call stack of the model's definition. */
  readonly sites: readonly Site[];
  readonly trace: Trace;
}

const MAX_SECONDS = 60;

export const OUT_OF_TIME = "the test ran out of time; raise its timeout, or replay the trace";

/** Returns the explanation with its code. If that takes longer than `seconds`, the explanation says why it has none. */
export function explainInChildProcess(
  failure: TestFailure,
  seconds: number,
): Pick<RunPageData, "explanation" | "source"> {
  // Load lazily, since every model imports this file through `schedules`.
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  const { output, error } = spawnSync(process.execPath, [join(PACKAGE_ROOT, "dist/comparing-for-test.js")], {
    input: serialize(failure),
    stdio: ["pipe", "ignore", "ignore", "pipe"],
    // The replay must not count towards the coverage of the tests.
    env: { ...process.env, NODE_V8_COVERAGE: "" },
    timeout: Math.ceil(1000 * Math.min(seconds, MAX_SECONDS)),
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  const explained = tryOrUndefined(() => deserialize(output[3] as Buffer));
  if (explained !== undefined) return explained;
  const isLate = (error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT";
  const reason = isLate ? OUT_OF_TIME : (error?.message ?? "the process that finds it has failed");
  return explainWithoutCode(failure, reason);
}

/** Returns an explanation that says why it lacks its code, unless the user has asked for none. */
export function explainWithoutCode({ explanation }: Pick<RunPageData, "explanation">, reason: string) {
  if (explanation === undefined || process.env.SYNOD_NO_SOURCE) return { explanation };
  return { explanation: addOmission(explanation, formatCodeNotShown(reason)) };
}
