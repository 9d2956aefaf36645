/** Explains the TypeError of a property that reads something that Synod has not given to it. */
import { SynodError } from "../../errors.ts";
import { isObject } from "../values/value.ts";
import type { Always, Step } from "./property.ts";

/** Returns the exception of a property, with a hint if it is such a TypeError. */
export function addPropertyHint(
  thrown: unknown,
  { kind, each, written }: Always<never> | Step<never>,
  state: unknown,
): unknown {
  if (!(thrown instanceof SynodError && thrown.cause instanceof TypeError)) return thrown;
  // The function of `stepEach` really has a third argument.
  const expectsEvent = kind === "step" && each === undefined && (written?.length ?? 0) >= 3;
  const hint = explainMissingObserver(String(written), state) ?? (expectsEvent ? NO_EVENT : undefined);
  return hint === undefined ? thrown : new SynodError(thrown.kind, thrown.message, { hint, cause: thrown.cause });
}

const NO_EVENT = 'A step property gets no event. To exempt crashes, write step(name, check, { except: ["restart"] }).';

/**
 * Looks for `observed.name` in the source text of a property. A model may have that observer in only some
 * configurations, although the type of its state always includes it.
 */
function explainMissingObserver(source: string, state: unknown): string | undefined {
  const names = [...source.matchAll(/\bobserved\.(\w+)/g)].map(([, name]) => name as string);
  const observed = names.length > 0 && isObject(state) && "observed" in state ? state.observed : undefined;
  const missing = isObject(observed) ? names.find((name) => !(name in observed)) : undefined;
  return (
    missing &&
    `This configuration has no observer ${missing}. If others do, confine the property to them with \`where\`.`
  );
}
