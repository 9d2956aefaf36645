/**
 * Derived values. A property runs once for each combination of the values that it reads. If it reads only a summary of
 * a part of the state, it does not run again for values of that part that have the same summary.
 */
import { SynodError } from "../errors.ts";
import { isEvaluating } from "./evaluate.ts";
import { LastEntry, memoised } from "./memo.ts";
import { requireFinished } from "./purity/call.ts";
import { freeze } from "./purity/freeze.ts";
import type { Projection } from "./system.ts";
import type { Value } from "./value.ts";
import { placeIn } from "./views.ts";

/** Returns the value that is derived from `holder[key]`. */
export type Derived<Source, Result> = <Key extends PropertyKey>(
  holder: { readonly [Name in Key]: Source },
  key: Key,
) => Result;

/**
 * Declares a value that is computed from one part of the state: an observer, a field of a node, or a variable of a
 * transition system. A property that reads it depends on the result, and not on that part. `compute` must be pure and
 * return plain data. Call `derived` once, outside any view or property. Otherwise it throws SYN006.
 *
 * @example
 * const chosenIn = derived((votes: readonly CastVote[]) => chosenBy(votes, quorum));
 * const chosen = sometimes("a-value-is-chosen", ({ observed }) => chosenIn(observed, "votes").length > 0);
 */
export function derived<Source, Result>(compute: (source: Source) => Result): Derived<Source, Result> {
  if (typeof compute !== "function") throw new SynodError("badDefinition", "derived needs a function");
  if (isEvaluating())
    throw new SynodError("badDefinition", "derived is called inside a view or property", {
      hint: "Call it once, outside, and use the function that it returns.",
    });
  const run = (source: Value) => freeze(requireFinished("the function in derived", compute(source as Source)), true);
  const projections = new Map<Projection | undefined, Projection>();
  return (holder, key) => {
    if (typeof holder !== "object" || holder === null || key === undefined)
      throw new SynodError("badDefinition", "a derived value needs an object and the name of one of its fields", {
        hint: 'Write chosenIn(observed, "votes"), not chosenIn(observed.votes).',
      });
    const place = placeIn(holder, key);
    if (place === undefined) return run(holder[key]);
    const projection = memoised(projections, place.projection, (source) => projectionOf(source, run));
    const outcome = place.read(place.component, projection) as Outcome<Result>;
    // The function threw, and now does so where the property can be blamed.
    return outcome.length === 0 ? run(holder[key]) : outcome[0];
  };
}

/** A result, or nothing if the function threw. The engine also projects values that no property would have read. */
type Outcome<Result> = readonly [Result] | readonly [];

function projectionOf<Result>(source: Projection | undefined, run: (source: Value) => Result): Projection {
  const last = new LastEntry<object, Outcome<Result>>();
  const attempt = (value: Value): Outcome<Result> => {
    try {
      return Object.freeze([run(value)] as const);
    } catch {
      return Object.freeze([] as const);
    }
  };
  return {
    name: `value derived from ${source?.name ?? "the whole"}`,
    of(whole) {
      const value = source === undefined ? whole : source.of(whole);
      const isConstant = typeof value === "object" && value !== null && Object.isFrozen(value);
      return isConstant ? memoised(last, value, attempt) : attempt(value);
    },
  };
}
