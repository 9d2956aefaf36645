/** What reports say about the random runs that take shortcuts: in-place runs, and probes. */

import { count, plural } from "../base/numbers.ts";
import { IN_PLACE } from "../simulate/strategies/strategies.ts";
import { isOfRuns, type Result } from "./run.ts";

export const STOPPED_TRIALS =
  "a handler did not return when it was tried on a repeated message or timer, so such trials were switched off; " +
  "this seed may not always give the same runs";

const runsIn = (result: Result) => (isOfRuns(result) ? result : (result.guided ?? result.external?.runs));

/** Returns an empty string if in-place runs were neither made nor asked for. */
export function inPlaceText(result: Result): string {
  const { inPlace } = runsIn(result) ?? {};
  const wasAsked =
    isOfRuns(result) && result.strategy === IN_PLACE && result.asExpected && result.failures.length === 0;
  if (inPlace === undefined)
    return wasAsked ? "no in-place runs: the model has no invariants, or does not support them" : "";
  const steps = isOfRuns(result) ? ` (${count(inPlace.steps)} of the steps)` : "";
  const hasRecovery = result.properties.some(({ isRecovery }) => isRecovery);
  const scope = hasRecovery ? "invariants, and at most sampled for recovery" : "invariants only";
  return `plus ${plural(inPlace.runs, "in-place run")}${steps}, checked for ${scope}`;
}

export const stoppedTrialsText = (result: Result): string => (runsIn(result)?.hasStoppedTrials ? STOPPED_TRIALS : "");
