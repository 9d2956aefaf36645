/**
 * Finds the notable steps of a run, which the trace viewer tags: the first violation of each property, and the end of
 * each stage. A staged search first looks for a state that satisfies a given condition, and continues from there.
 */

import { findFirstViolation, type PageEvaluation, type RunPageData } from "../page/run-page-data.ts";

export interface StepLandmarks {
  /** The properties that are first violated in this step. */
  readonly broken: readonly string[];
  /** The conditions of the stages that end in this step. */
  readonly reached: readonly string[];
}

/** Returns the landmarks, keyed by step number. The property that the counterexample is for comes first. */
export function collectLandmarks({ judgements, stages, property }: RunPageData): ReadonlyMap<number, StepLandmarks> {
  const marks = new Map<number, StepLandmarks>();
  const getLandmarks = (row: number) => marks.get(row) ?? { broken: [], reached: [] };
  for (const { name, marks: letters } of judgements) {
    const row = findFirstViolation(letters);
    const { broken, reached } = getLandmarks(row);
    if (row >= 0) marks.set(row, { reached, broken: name === property ? [name, ...broken] : [...broken, name] });
  }
  for (const { reach, steps } of stages)
    marks.set(steps, { ...getLandmarks(steps), reached: [...getLandmarks(steps).reached, reach] });
  return marks;
}

/** Returns the violated properties in order of their first violation. */
export function listViolatedProperties({ judgements }: RunPageData): readonly PageEvaluation[] {
  const violated = judgements.filter(({ marks }) => findFirstViolation(marks) >= 0);
  return violated.sort((a, b) => findFirstViolation(a.marks) - findFirstViolation(b.marks));
}

/** Returns the inclusive ranges of states in which a property is violated. */
export function listViolatedSpans({ marks }: PageEvaluation): readonly (readonly [first: number, last: number])[] {
  // `marks` has a letter per state, which is `v` for violated or `t` for threw.
  return [...marks.matchAll(/[vt]+/g)].map(({ 0: { length }, index }) => [index, index + length - 1]);
}
