/**
 * The messages for a `recovers` property that a search has only sampled. Such a property makes a fault-free run from
 * each state, to check that the system reaches a goal. If there are too many states, it is checked only in the first
 * ones and in random runs, and remains undecided.
 */

import { pluralise } from "../base/numbers.ts";
import type { CheckResult } from "../search/analysis/result.ts";

const HOW_TO_CONFINE =
  "`simulateOnly: true` in its options confines it to random runs, which needs a configuration with `runs`";

export const WHY_SAMPLED =
  "only sampled, since there are too many states for a fault-free run from each; " +
  `${HOW_TO_CONFINE}; to search them all anyway, use --engine explicit`;

/** Returns the message that follows the name of the limit that has stopped the search. */
export const describeCutShortSampling = (name: string): string => `${name} was only sampled; ${HOW_TO_CONFINE}`;

export function formatSampledRemark({ guided }: CheckResult): string {
  const runs = guided?.runs ?? 0;
  return `sampled: not violated in the first states${runs === 0 ? "" : ` or in ${pluralise(runs, "random run")}`}`;
}
