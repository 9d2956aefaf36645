/**
 * Wraps properties so that they ignore their own exceptions.
 *
 * The explicit (breadth-first) search stops evaluating a property once it is decided, for example once a witness is
 * reached. An exception in a later state therefore does not count. Random runs and decision diagrams visit states in
 * another order, so they cannot tell whether an exception counts, and leave that to the explicit search.
 */
import { isReached } from "./evaluate.ts";
import type { Property } from "./property.ts";

/** Makes the named properties skip the states in which they throw. */
export function suppressExceptionsByName<State>(
  decided: readonly string[],
  properties: readonly Property<State>[],
): Property<State>[] {
  return properties.map((property) => (decided.includes(property.name) ? suppressExceptions(property) : property));
}

/** Returns a copy in which an exception counts as "not reached" for a witness, and as "holds" for an invariant. */
function suppressExceptions<State>(property: Property<State>): Property<State> {
  if (property.kind === "sometimes")
    return { ...property, check: catchWithFallback(false, (state: State) => isReached(property, state)) };
  if (property.kind !== "always" && property.kind !== "step") return property;
  const { check, each } = property;
  // `each` is the form of an invariant that checks the elements of an array one by one (`alwaysEach`, `stepEach`).
  const members = each && {
    ...each,
    count: catchWithFallback(0, each.count),
    check: catchWithFallback(undefined, each.check),
  };
  return { ...property, check: catchWithFallback(undefined, check), each: members } as Property<State>;
}

function catchWithFallback<Result>(fallback: Result, evaluate: (...args: never) => Result) {
  return (...args: unknown[]): Result => {
    try {
      return evaluate(...(args as never));
    } catch {
      return fallback;
    }
  };
}
