/**
 * Explains the TypeError of a property that reads a missing observer. Properties read an observer as
 * `state.observed.name`. A model may have one in only some configurations, although the type of its state always
 * includes it.
 */
import { SynodError } from "../../errors.ts";
import { isObject } from "../values/value.ts";
import type { PropertyMetadata } from "./evidence.ts";

/** Adds a hint to the exception of a property whose code names an observer that the state lacks. */
export function addObserverHint(thrown: unknown, { written }: PropertyMetadata, state: unknown): unknown {
  if (!(thrown instanceof SynodError && thrown.cause instanceof TypeError)) return thrown;
  // `written` is the user's own function, whose source text is searched for `observed.name`.
  const names = [...String(written).matchAll(/\bobserved\.(\w+)/g)].map(([, name]) => name as string);
  const observed = names.length > 0 && isObject(state) && "observed" in state ? state.observed : undefined;
  const missing = isObject(observed) ? names.find((name) => !(name in observed)) : undefined;
  if (missing === undefined) return thrown;
  const hint = `This configuration has no observer ${missing}. If others do, confine the property to them with \`where\`.`;
  return new SynodError(thrown.kind, thrown.message, { hint, cause: thrown.cause });
}
