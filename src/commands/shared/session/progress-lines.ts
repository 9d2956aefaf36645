/**
 * Formats two kinds of progress line for progress.ts: the one that announces a check, and the one for each
 * configuration that has ended.
 */

import { formatCount, pluralise } from "../../../base/numbers.ts";
import { hasRuns, type JobItem } from "../../../job/job-item.ts";
import { listFailures } from "../../../job/result/failures.ts";
import type { ConfigurationResult } from "../../../job/result/outcome.ts";
import { countRunsMade } from "../../../random/simulate/results/result.ts";
import { getModelName } from "../../../report/page/check-page-data.ts";
import { toPrintable } from "../../../report/parts/layout.ts";
import { formatStates } from "../../../report/result-summary.ts";
import { getResultStatus } from "../../../report/run.ts";

/** Returns a line such as "Checking paxos: 8 searches and 2 sets of random runs". */
export function formatPlanLine(items: readonly JobItem[], command: "check" | "simulate"): string {
  const configurations = items.filter(({ replays }) => replays === undefined);
  // An item with `replays` is a saved failure. Each of the others is searched, or gets random runs.
  const random = command === "simulate" ? configurations.length : configurations.filter(hasRuns).length;
  const kinds = [
    [configurations.length - random, "search", "searches"],
    [random, "set of random runs", "sets of random runs"],
    [items.length - configurations.length, "saved failure", "saved failures"],
  ] as const;
  const parts = kinds.flatMap(([amount, one, several]) =>
    amount > 0 ? `${formatCount(amount)} ${amount > 1 ? several : one}` : [],
  );
  // The last comma becomes "and".
  const list = parts.join(", ").replace(/, (?!.*, )/, " and ");
  return `Checking ${describeSelection(configurations.length > 0 ? configurations : items)}: ${list}`;
}

function describeSelection(items: readonly JobItem[]): string {
  const names = new Set(items.map(({ name }) => (items.length === 1 ? name : getModelName(name))));
  return names.size === 1 ? toPrintable([...names].join()) : pluralise(names.size, "model");
}

/**
 * Describes a configuration's result in a few words. The text has no ✓ or ✗, since only the final report knows the
 * verdict: the check as a whole may still prove vacuous.
 */
export function describeEnd(result: ConfigurationResult): string {
  const status = getResultStatus(result);
  if (status === "open") return "no verdict";
  if (status === "caught") return "the planted bug was caught";
  if (status === "failed") {
    const [failure] = listFailures(result);
    const isMissed = failure === undefined || result.expected !== undefined;
    return isMissed ? "not the expected result" : `${toPrintable(failure.counterexample.property)} is violated`;
  }
  if (result.replayOf !== undefined)
    return `the saved failure ${result.verdict === "held" ? "was replayed" : "could not be replayed"}`;
  const extent = result.method === "runs" ? pluralise(countRunsMade(result), "random run") : formatStates(result);
  return `no violation in ${extent}`;
}
