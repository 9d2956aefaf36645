/** How a call ends, and the plain data that handlers and flows exchange. */
import { types } from "node:util";
import { SynodError } from "synod";

/** A request. Its type names the handler or flow that receives it. */
export interface Request {
  readonly type: string;
}

/** Extracts the request that a handler receives from a message. */
export function requestOf({ type: _, ...request }: Request): object {
  return request;
}

/** The reason with which a call fails if its connection breaks. The call may or may not have taken effect. */
export const CONNECTION_LOST = "connection lost";

/** The outcome of awaited code. `ok` holds the return value and is absent if nothing was returned. */
export type Settlement = { readonly ok?: unknown } | { readonly failed: string };

/** An error that fails a call. Handlers and flows throw it, and the caller may catch it. */
export class Failure extends Error {}

/**
 * A handler returns this if it cannot answer yet. The call stays open and is handled again after the state of the
 * process changes.
 */
export const later: unique symbol = Symbol("later");

/** Runs code and captures its result or its `Failure`. `what` identifies the code in error messages. */
export function outcomeOf(run: () => unknown, what = "a flow"): Settlement {
  try {
    const ok = run();
    return ok === undefined ? {} : { ok };
  } catch (thrown) {
    if (thrown instanceof Failure) return { failed: thrown.message };
    throw explained(what, thrown);
  }
}

/** Replaces the error that JavaScript throws when code uses the state of its process after `here` has ended. */
export function explained(what: string, thrown: unknown): unknown {
  if (!(thrown instanceof TypeError && /proxy that has been revoked/.test(thrown.message))) return thrown;
  return new SynodError("badDefinition", `${what} accesses the state of its process outside \`here\``, {
    hint: "Other steps may change it. Return the values that the flow needs from `here`.",
  });
}

/** Returns a deep copy that the caller may keep and mutate. */
export function copied<T>(value: T): T;
export function copied(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((each) => copied(each));
  if (types.isUint8Array(value)) return Buffer.isBuffer(value) ? Buffer.from(value) : value.slice();
  if (value instanceof Set) return new Set([...value].map((each) => copied(each)));
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [copied(key), copied(item)]));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, copied(item)]));
}

/** Adds internal fields to the state of a process. Throws SYN006 if one of the names is already in use. */
export function withFields<Local extends object, More extends object>(
  name: string,
  local: Local,
  more: More,
): Local & More {
  const taken = Object.keys(more).find((field) => field in local);
  if (taken === undefined) return { ...local, ...more };
  throw new SynodError("badDefinition", `the process ${name} cannot have a field ${taken}: Synod uses it`, {
    hint: "Give the field another name.",
  });
}
