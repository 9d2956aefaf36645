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
import { pathFrom, shapeOf, type Value } from "./value.ts";
import { placeIn } from "./views.ts";

/** The keys of an object's fields that have a given type. */
type KeyOf<Holder, Source> = { [Key in keyof Holder]-?: Holder[Key] extends Source ? Key : never }[keyof Holder];

/** Returns the value that is derived from `holder[key]`. */
export type Derived<Source, Result> = <Holder extends object>(holder: Holder, key: KeyOf<Holder, Source>) => Result;

/**
 * Declares a value that is computed from one part of the state: an observer, a field of a node, or a variable of a
 * transition system. A property that reads it depends on the result, and not on that part. `compute` must be pure, and
 * should return plain data. Call `derived` once, outside any view or property. Otherwise it throws SYN006.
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
    const outcome = place.read(place.component, projection) as Outcome;
    // Without a result, the property depends on the whole source, and is blamed if the function throws.
    return outcome.length === 0 ? run(holder[key]) : (unlisted(outcome[0]) as Result);
  };
}

/**
 * A listed result, or nothing if the function threw or returned something that cannot be stored. That is no error yet,
 * because the engine also projects values that no property would have read.
 */
type Outcome = readonly [Value] | readonly [];

function projectionOf(source: Projection | undefined, run: (source: Value) => Value): Projection {
  const last = new LastEntry<object, Outcome>();
  const attempt = (value: Value): Outcome => {
    try {
      return Object.freeze([listed(run(value))] as const);
    } catch {
      return Object.freeze([] as const);
    }
  };
  return {
    name: "a derived value",
    isDerived: true,
    ...(source?.field !== undefined && { field: source.field }),
    of(whole) {
      const value = source === undefined ? whole : source.of(whole);
      const isConstant = typeof value === "object" && value !== null && Object.isFrozen(value);
      return isConstant ? memoised(last, value, attempt) : attempt(value);
    },
  };
}

type Listed = readonly [shape: string, ...parts: Value[]];

/**
 * Turns every object, Map and Set into an array. Stored values are equal regardless of their order, but a property may
 * rely on the order in which a function has built its result. Throws for anything but plain data.
 */
function listed(value: Value): Value {
  const shape = shapeOf(value, pathFrom("result"));
  if (shape === "primitive") return value;
  const parts = shape === "object" ? Object.entries(value as object) : [...(value as Iterable<Value>)];
  return Object.freeze([shape, ...parts.map(listed)]);
}

const results = new WeakMap<Listed, Value>();

function unlisted(value: Value): Value {
  if (!Array.isArray(value)) return value;
  return memoised(results, value as unknown as Listed, ([shape, ...rest]) => {
    const parts = rest.map(unlisted);
    if (shape === "array") return freeze(parts);
    if (shape === "set") return freeze(new Set(parts));
    const entries = parts as [string, Value][];
    return freeze(shape === "map" ? new Map(entries) : Object.fromEntries(entries));
  });
}
