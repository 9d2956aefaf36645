/**
 * Makes decision diagrams agree with the explicit search about exceptions. Where model code throws, the order of a
 * search decides the outcome: a search ends at its first violation, and stops evaluating a property that it has
 * decided. Diagrams have no such order. So an explicit search of the first states runs before them, and the diagrams
 * ignore exceptions in the properties that it has decided.
 */

import { listNames } from "../base/lists.ts";
import { isErrorOfKind } from "../errors.ts";
import { suppressExceptionsByName } from "../modelling/define/ignoring-exceptions.ts";
import { ThrownAfter } from "../modelling/trace/exception.ts";
import type { SearchFindings } from "../search/analysis/findings.ts";
import type { ReductionInput } from "../search/engine/reduce/reduction.ts";

/** The number of states that the explicit search visits before the diagrams start. */
export const FIRST_STATES = 5_000;

/** Runs a search with diagrams, given the findings of an explicit search of the first states in which nothing threw. */
export async function searchAfterFirstStates<State>(
  first: SearchFindings,
  { system, properties }: ReductionInput<State>,
  search: (part: ReductionInput<State>) => Promise<SearchFindings>,
): Promise<SearchFindings> {
  const violated = first.properties.filter(({ status }) => status === "violated");
  const decided = listNames([...violated, ...first.witnesses.filter(({ reached }) => reached)]);
  try {
    return await search({ system, properties: suppressExceptionsByName(decided, properties) });
  } catch (thrown) {
    const isModelError = thrown instanceof ThrownAfter || isErrorOfKind(thrown, "tooLarge");
    // If the explicit search has ended with a violation, it would never have come to this exception, so its findings
    // stand. Without a violation they cannot, because that search skips the purity audit and the liveness properties.
    if (isModelError && violated.length > 0 && first.stoppedBy === undefined) return first;
    throw thrown;
  }
}
