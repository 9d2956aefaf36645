/** Finds the steps of a run in which properties are violated, which the trace viewer tags and marks with bars. */

import { sortBy, sortByDescending } from "../../base/lists.ts";
import { findFirstViolation, type PageEvaluation, type RunPageData } from "../page/run-page-data.ts";

/** Groups the properties by the step that first violates them. The one that the counterexample is for comes first. */
export function groupByFirstViolation({
  judgements,
  property,
}: RunPageData): ReadonlyMap<number, readonly PageEvaluation[]> {
  const ordered = sortByDescending(judgements, ({ name }) => Number(name === property));
  return Map.groupBy(ordered, ({ marks }) => findFirstViolation(marks));
}

/** Returns the violated properties in order of their first violation. */
export function listViolatedProperties({ judgements }: RunPageData): readonly PageEvaluation[] {
  const violated = judgements.filter(({ marks }) => findFirstViolation(marks) >= 0);
  return sortBy(violated, ({ marks }) => findFirstViolation(marks));
}

/** Returns the inclusive ranges of states in which a property is violated. Each property has a column of its own. */
export function listViolatedSpans(run: RunPageData) {
  // `marks` has a letter per state, which is `v` for violated or `t` for threw.
  return listViolatedProperties(run).flatMap(({ marks }, column) =>
    Array.from(marks.matchAll(/[vt]+/g), ({ 0: { length }, index }) => ({
      column,
      first: index,
      last: index + length - 1,
    })),
  );
}
