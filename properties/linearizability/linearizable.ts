/**
 * Linearizability (Herlihy and Wing, 1990): every operation appears to take effect atomically between its invocation
 * and its completion. This file provides a model property, and functions for histories recorded elsewhere.
 */
import { alwaysEach, violation } from "synod";
import { hasReturned } from "./history.ts";
import { type HistoryLimits, settledHistory, type Unexplained } from "./judge-history.ts";
import type { SequentialObject } from "./sequential-object.ts";
import { hasResult, type RecordedHistory, type TimedOperation } from "./timed-operation.ts";
import { validateHistory } from "./validate-history.ts";

/** The view read by `linearizable`. */
export interface HistoryView<Call, Result> {
  readonly history: RecordedHistory<Call, Result>;
}

/**
 * Returns an invariant that the history is linearizable with respect to `object`. Time and memory grow with the number
 * of possible orders, which in the worst case is exponential in the number of concurrent operations. If a history
 * reaches one of the limits, the property throws SYN025.
 */
export function linearizable<State, Call, Result>(
  object: SequentialObject<State, Call, Result>,
  limits?: Pick<HistoryLimits, "steps" | "memory">,
) {
  return alwaysEach<HistoryView<Call, Result>, RecordedHistory<Call, Result>>(
    "linearizable",
    // Use a possibly empty array, so that the property is reported as vacuous if no operation ever completes.
    ({ history }) => (hasAnyResult(history) ? [history] : []),
    (history) => {
      const found = explain(history, object, limits);
      return found && violation(found.message, { ...found, history });
    },
    {
      about: "Every operation appears to take effect atomically between its invocation and its completion.",
      source: "Herlihy and Wing 1990",
    },
  );
}

function hasAnyResult<Call, Result>(history: RecordedHistory<Call, Result>): boolean {
  const found = Array.isArray(history)
    ? history.some(hasResult)
    : Object.values(history ?? {}).some((operations) => Array.isArray(operations) && operations.some(hasReturned));
  // A history that has results is validated later, when it is checked.
  if (!found) validateHistory(history);
  return found;
}

/**
 * Returns a linearization of the history, or undefined if there is none. Operations without a result are included only
 * where necessary. Throws SYN025 if a limit is reached first (`judgeHistory` returns "unknown" in that case).
 *
 * It also throws for an array of operations without any result, unless you pass `{ minResults: 0 }`.
 */
export function findOrder<State, Call, Result>(
  history: RecordedHistory<Call, Result>,
  object: SequentialObject<State, Call, Result>,
  limits?: HistoryLimits,
): TimedOperation<Call, Result>[] | undefined {
  const found = settledHistory(history, object, limits);
  return found.verdict === "linearizable" ? [...found.order] : undefined;
}

/**
 * Returns the first operation that cannot be linearized, or undefined if the history is linearizable. Throws SYN025 if
 * a limit is reached first.
 *
 * It also throws for an array of operations without any result, unless you pass `{ minResults: 0 }`.
 */
export function explain<State, Call, Result>(
  history: RecordedHistory<Call, Result>,
  object: SequentialObject<State, Call, Result>,
  limits?: HistoryLimits,
): Unexplained<Call, Result> | undefined {
  const found = settledHistory(history, object, limits);
  if (found.verdict === "linearizable") return undefined;
  const { verdict: _, ...unexplained } = found;
  return unexplained;
}
