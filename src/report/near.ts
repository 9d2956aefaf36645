/** Describes the random runs near a trace, which `--near` makes, and a check makes for its saved failures. */

import { formatCount, pluralise } from "../base/numbers.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import type { NearTraceSummary } from "../random/simulate/results/result.ts";
import type { TraceMatch } from "../random/walk/trace-matcher.ts";
import { compact, toPrintable } from "./parts/layout.ts";

export const formatTraceName = ({ trace }: NearTraceSummary): string =>
  trace === undefined ? "the trace" : toPrintable(trace, 200);

/** Says how much of a trace the model can still follow. */
export const describeMatch = ({ matched, steps }: TraceMatch): string =>
  `${formatCount(matched)} of ${pluralise(steps, "step")} of the trace could be matched`;

/** Returns the remarks on the runs of `--near` that have found no failure, or none for any other result. */
export function describeNearRuns(result: ConfigurationResult): string[] {
  if (result.method === "search" || result.near === undefined || result.verdict === "violated") return [];
  const { near, asExpected } = result;
  return compact(
    describeMatch(near),
    near.fixedRuns !== undefined && `${pluralise(near.fixedRuns, "further run")} had its parameters`,
    asExpected && "this is no proof that the bug is gone, so also run the whole check",
  );
}
