/**
 * An address that matches no node drops a fault or an observer. It is harmless only if it is shared by configurations
 * of different sizes, which the model knows and its system does not.
 */
import type { SynodError } from "../errors.ts";

/** The errors that the current `build` has deferred. It is global because a model may import its own copy of Synod. */
const DEFERRED = Symbol.for("synod.absent-nodes");
const shared: typeof globalThis & { [DEFERRED]?: SynodError[] | undefined } = globalThis;

/** Throws an error about an address, unless a model is being built. Then it returns the message as a warning. */
export function deferred(error: SynodError): string {
  if (shared[DEFERRED] === undefined) throw error;
  shared[DEFERRED].push(error);
  return error.message;
}

/** Builds a model for some values. Throws the error about an address that it lacks for all the others too. */
export function requiringNodes<Values, Built>(
  build: (values: Values) => Built,
  values: Values,
  others: () => readonly Values[],
): Built {
  const { built, errors } = deferring(() => build(values));
  if (errors.length === 0) return built;
  const elsewhere = others().map((each) => deferring(() => build(each)).errors.map(({ message }) => message));
  const error = errors.find(({ message }) => elsewhere.every((messages) => messages.includes(message)));
  if (error !== undefined) throw error;
  return built;
}

function deferring<Built>(build: () => Built) {
  const outer = shared[DEFERRED];
  const errors: SynodError[] = [];
  shared[DEFERRED] = errors;
  try {
    return { built: build(), errors };
  } finally {
    shared[DEFERRED] = outer;
  }
}
