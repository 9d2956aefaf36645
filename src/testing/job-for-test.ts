/** Checks one configuration of a job on behalf of a test, in the way that `synod check` does. */

import { performance } from "node:perf_hooks";
import { printable } from "../base/printable.ts";
import type { Checkable } from "../define/model.ts";
import { type Chosen, hasRuns } from "../job/chosen.ts";
import { type CheckRequest, checkOne } from "../job/configuration.ts";
import { adviceOnOverrun, type Covered } from "../job/progress.ts";
import { shrunkError, shrunkFailures } from "../job/shrink-failures.ts";
import { isOfRuns, ledgerOf, type Result } from "../report/run.ts";
import { ModelError } from "../trace/exception.ts";
import type { Ledger } from "../verdict/records.ts";
import { type RunningTest, secondsFor } from "./running-test.ts";
import { errorWithTrace, now } from "./search-for-test.ts";

export type TestRequest = Pick<CheckRequest, "options" | "saved" | "replayedApart">;

/**
 * Returns the result, with a failing run shrunk, and its account. `model` locates the files from which a command
 * replays a trace.
 */
export async function checkForTest(
  chosen: Chosen,
  request: TestRequest,
  model: Checkable,
  test: RunningTest = {},
): Promise<{ readonly result: Result; readonly ledger: Ledger }> {
  const { limits } = request.options;
  const time = Math.min(limits.time ?? Number.POSITIVE_INFINITY, secondsFor(test, now()));
  const options = { ...request.options, limits: { ...limits, time } };
  const { signal = new AbortController().signal } = test.context ?? {};
  let hasAdvised = false;
  // Vitest shows an annotation only once the test has ended.
  function onProgress(covered: Covered, elapsed: number): void {
    const advice = hasAdvised || "runs" in covered ? undefined : adviceOnOverrun(model, elapsed);
    if (advice === undefined) return;
    hasAdvised = true;
    process.stderr.write(`${printable(`${chosen.name}: ${advice}`, 1000)}\n`);
  }
  const hooks = { signal, onProgress };
  const startedAt = performance.now();
  try {
    const answer = await checkOne(
      chosen,
      { ...request, options, folder: process.cwd(), previewed: "none", statistics: false },
      hooks,
    );
    const { result } = answer;
    const ledger = ledgerOf(answer);
    if (!isOfRuns(result) || result.asExpected) return { result, ledger };
    return {
      result: { ...result, failures: await shrunkFailures(chosen, result, options, signal, { onProgress() {} }) },
      ledger,
    };
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    const elapsed = (performance.now() - startedAt) / 1000;
    const shortest = hasRuns(chosen) ? await shrunkError(chosen, { error, elapsed }, options, signal, () => {}) : error;
    throw await errorWithTrace(shortest, { model, drawn: chosen.drawn }, test);
  }
}
