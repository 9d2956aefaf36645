/** Implements the Vitest matcher `toConformTo`, which runs `conforms` within the timeout of the test. */

import { resolve } from "node:path";
import { isErrorOfKind, type SynodError } from "../../errors.ts";
import {
  annotate,
  attach,
  computeSearchSeconds,
  computeSecondsLeft,
  type MatcherResult,
  type MatcherState,
  type RunningTest,
} from "../running-test.ts";
import { conformsWithin } from "./conforms.ts";
import type { ConformanceOptions, Departure, Implementation } from "./implementation.ts";

/** The seconds that are reserved to kill a program that hangs, and to report it. */
const REPORT_SECONDS = 0.75;

/** Returns how many seconds the test can still wait for a step before it must report a hang. */
function computeWaitSeconds(test: RunningTest): number {
  const remaining = computeSecondsLeft(test);
  // If nothing is left, `startTime` is that of an earlier attempt.
  return remaining > 0 ? remaining - REPORT_SECONDS : Number.POSITIVE_INFINITY;
}

/**
 * Asserts that an implementation does what its model does. Only a departure from the model satisfies `.not`. Any other
 * error fails both forms.
 */
export async function toConformTo(
  this: MatcherState,
  implementation: unknown,
  model: unknown,
  options: ConformanceOptions = {},
): Promise<MatcherResult> {
  const { task: test = {}, isNot } = this;
  try {
    const seconds = { forRuns: computeSearchSeconds(test), forWaiting: computeWaitSeconds(test) };
    const { summary } = await conformsWithin(seconds, model, implementation as Implementation, options);
    await annotate(test, summary);
    return { pass: true, message: () => summary };
  } catch (thrown) {
    if (!isErrorOfKind(thrown, "departure")) throw thrown;
    const { trace } = (thrown as SynodError & { readonly departure: Departure }).departure;
    if (trace !== undefined && !isNot) await attach(test, "the trace of the departure", resolve(trace));
    const { stack = "" } = thrown.cause instanceof Error ? thrown.cause : {};
    return { pass: false, message: () => `${thrown.message}\n${stack && `\n${stack}\n`}` };
  }
}
