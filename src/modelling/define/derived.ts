/**
 * Implements `derived`, which makes properties cheaper to check. A property runs once for each combination of the
 * values that it reads. If it reads a derived value, it does not run again for other sources that give the same result.
 * The *source of a derived value* is the part of the state from which it is computed.
 *
 * The engines see a derived value as a `Projection` of a state component. The projection returns the result as a
 * summary (values/summaries.ts). The property receives the decoded result.
 */

import { SingleEntryCache } from "../../base/memo.ts";
import { createDefinitionError } from "../../errors.ts";
import { requireFinished } from "../values/purity/call.ts";
import { DerivedSummaries } from "../values/summaries.ts";
import type { Value } from "../values/value.ts";
import { isEvaluating, recordDerivedSource } from "./evaluate.ts";
import type { Projection, ReadComponent } from "./system.ts";
import { locateValue, type ValueLocation } from "./views.ts";

/** The keys of an object's fields that have a given type. */
type KeyOfType<Holder, Source> = { [Key in keyof Holder]-?: Holder[Key] extends Source ? Key : never }[keyof Holder];

/** Returns the value that is derived from `holder[key]`. */
export type Derived<Source, Result> = <Holder extends object>(holder: Holder, key: KeyOfType<Holder, Source>) => Result;

/**
 * Declares a value that is computed from one part of the state: an observer, a field of a node, or a variable of a
 * transition system. A property that reads it depends on the result, and not on that part. `compute` must be pure, and
 * should return plain data. Call `derived` once, outside any view or property. Otherwise it throws SYN006.
 *
 * No evaluations are saved if the source is a field of your own view, if the property also reads the source directly,
 * or if the result is not plain data or depends on the order of a Set, a Map or an object's keys. A copy such as
 * `{ ...vote }` inherits that order, so return `vote` itself or name the fields.
 *
 * `compute` runs several times for each value, and must not return a function or a promise. Its result is frozen, and
 * two calls may return the same object. For `stepEach`, a step that changes the source does not stutter, even if
 * the result stays the same.
 *
 * @example
 * const chosenIn = derived((votes: readonly CastVote[]) => chosenBy(votes, quorum));
 * const chosen = sometimes("a-value-is-chosen", ({ observed }) => chosenIn(observed, "votes").length > 0);
 */
export function derived<Source, Result>(compute: (source: Source) => Result): Derived<Source, Result> {
  if (typeof compute !== "function") throw createDefinitionError("derived needs a function");
  if (isEvaluating())
    throw createDefinitionError(
      "derived is called inside a view or property",
      "Call it once, outside, and use the function that it returns.",
    );
  const run = (source: Value) => requireFinished("the function in derived", compute(source as Source));
  const summaries = new DerivedSummaries(run);
  /** This function's projection for each kind of source: a field's projection, or undefined for a whole component. */
  const projections = new Map<Projection | undefined, Projection>();
  /** The decoded results, by the state that is read, then by the location in it, and then by the summary. */
  const results = new WeakMap<ReadComponent, Map<string, WeakMap<object, Value>>>();
  // Each location, before and after a step, gets its own result objects, as it would if `compute` were called directly.
  const getResultCache = ({ read, component, projection }: ValueLocation) => {
    const byLocation = results.getOrInsertComputed(read, () => new Map());
    return byLocation.getOrInsertComputed(`${component} ${projection?.field}`, () => new WeakMap());
  };
  return (holder, key, ...others: unknown[]) => {
    if (typeof holder !== "object" || holder === null || key === undefined || others.length > 0)
      throw createDefinitionError(
        "a derived value takes only an object and the name of one of its fields",
        'Write chosenIn(observed, "votes"). The function receives that field and nothing else.',
      );
    const location = locateValue(holder, key);
    // The holder is not part of the state, but an object of the user's own view, for example.
    if (location === undefined) return run(holder[key]);
    const projection = projections.getOrInsertComputed(location.projection, (source) =>
      createDerivedProjection(source, summaries),
    );
    const summary = location.read(location.component, projection);
    // Without a summary, the property depends on the whole source, and errors and audits apply to it as usual.
    if (summary === undefined) return run(holder[key]);
    // If a step property fails, the evaluator reads the source to learn whether the step has changed it.
    recordDerivedSource(() => holder[key]);
    return getResultCache(location).getOrInsertComputed(summary as object, summaries.restoreResult) as Result;
  };
}

/** Returns the projection that summarises a component, or the part of it that `source` selects. */
function createDerivedProjection(source: Projection | undefined, summaries: DerivedSummaries): Projection {
  const last = new SingleEntryCache<object, Value>();
  return {
    name: "a derived value",
    isDerived: true,
    ...(source?.field !== undefined && { field: source.field }),
    of(whole) {
      const value = source === undefined ? whole : source.of(whole);
      // A frozen object cannot change, so the summary of the last one can be reused.
      const isConstant = typeof value === "object" && value !== null && Object.isFrozen(value);
      return isConstant
        ? last.getOrInsertComputed(value, () => summaries.summarise(value))
        : summaries.summarise(value);
    },
    unaudited: (whole) => summaries.summariseUnaudited(source === undefined ? whole : source.of(whole)),
  };
}
