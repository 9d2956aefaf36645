/** Calls user code and reports failures with the function's name. Models are not type-checked when they are loaded. */

import { types } from "node:util";
import { LoopAbandoned } from "../../../base/long-work.ts";
import { runTracked } from "../../../base/thread-status.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { SynodError, summariseError } from "../../../errors.ts";
import { restoreSnapshot, watchedBytes } from "../bytes.ts";
import type { DeferredWork } from "../deferred/deferred-work.ts";
import { findFreezingHint } from "../frozen-drafts.ts";
import { runWithShiftedClocks } from "./ambient.ts";
import { rewordAssertion } from "./node-assert.ts";
import { runWithPlainClones } from "./structured-clone.ts";

/** Matches V8's messages for mutating a frozen object, and the message in freeze.ts for a frozen Map or Set. */
const MUTATION =
  /read only|not extensible|Cannot (?:delete|define|redefine) property|only a getter|on proxy: trap returned falsish|that is frozen/;

/**
 * Controls error reporting for a function: the error kind if it throws, and what to call the data it must not mutate.
 */
interface UserCodeOptions {
  readonly thrown?: "reducerThrew" | "propertyThrew";
  readonly frozen?: string;
  /** The hint for a mutation. */
  readonly hint?: string;
  /** Receives the timers and callbacks that the function leaves behind. */
  readonly deferred?: DeferredWork | undefined;
}

const UNWATCHED = { during: runTracked };

/**
 * Calls the function described by `what` and returns its result. Throws SYN011 if it mutates a frozen value, SYN017 if
 * it returns a Promise, generator or function, and SYN010 or SYN016 for any other exception.
 */
export function callUserCode<T>(
  what: string,
  run: () => T,
  {
    thrown: kind = "reducerThrew",
    frozen = "frozen data",
    hint = "It must not change its arguments.",
    deferred,
  }: UserCodeOptions = {},
): T {
  try {
    // The closure has no name, because tsx gives a name to a closure each time that it is created.
    const returned = (deferred ?? UNWATCHED).during(what, () => runWithPlainClones(run));
    // Bytes cannot be frozen, so a change to them is only detected, and undone, after the call.
    if (restoreWatchedBytes())
      throw new SynodError("mutation", `${what} changes stored bytes`, { hint: COPY_BYTES_HINT });
    return requireFinished(what, returned);
  } catch (thrown) {
    restoreWatchedBytes();
    // `LoopAbandoned` is Synod's own way to stop a long loop, and no fault of the function.
    if (thrown instanceof SynodError || thrown instanceof LoopAbandoned) throw thrown;
    rewordAssertion(thrown);
    const reason = summariseError(thrown);
    // The message is the only way to tell that a TypeError came from mutating a frozen object.
    if (thrown instanceof TypeError && MUTATION.test(thrown.message))
      throw new SynodError("mutation", `${what} changes ${frozen}: ${rewordProxyError(reason)}`, {
        hint,
        cause: thrown,
      });
    throw new SynodError(kind, `${what} threw: ${reason}`, { ...findFreezingHint(thrown), cause: thrown });
  }
}

/** Calls user code only to learn something for a warning, so it logs nothing. Returns undefined if it throws. */
export const tryUserCode = <T>(what: string, run: () => T): T | undefined =>
  tryOrUndefined(() => runWithShiftedClocks(() => callUserCode(what, run)));

const COPY_BYTES_HINT = "Only a handler may change bytes in place. Change a copy, such as Uint8Array.from(bytes).";

/** Undoes the changes to the stored bytes that a function has read, and returns whether there were any. */
function restoreWatchedBytes(): boolean {
  if (watchedBytes.size === 0) return false;
  const changed = [...watchedBytes.values()].flatMap((snapshots) => snapshots.filter(restoreSnapshot));
  watchedBytes.clear();
  return changed.length > 0;
}

/** Rewords V8's message about a proxy trap to match its other messages. */
const rewordProxyError = (reason: string): string =>
  reason.replace(/^'\w+' on proxy: trap returned falsish for property (.*)$/, "Cannot change property $1");

const UNFINISHED = {
  promise: {
    missing: "awaited",
    hint: "Remove `async` and `await`. Model later work as a separate step, such as a message or a timer.",
  },
  generator: { missing: "run", hint: "Remove the `*`." },
  function: { missing: "called", hint: "Call it and return the result." },
} as const;

/** Throws SYN017 for a Promise, generator or function, which would otherwise be treated as true or as no change. */
export function requireFinished<T>(what: string, returned: T): T {
  const kind = classifyUnfinished(returned);
  if (kind === undefined) return returned;
  // The mistake is being reported here, so a later rejection must not crash the process.
  if (types.isPromise(returned)) returned.catch(() => undefined);
  const { missing, hint } = UNFINISHED[kind];
  throw new SynodError("badReturn", `${what} returns a ${kind}, which is never ${missing}`, { hint });
}

/**
 * Recognises a function, Promise or generator. Avoids reading any properties, because the value may be a proxy that
 * tracks reads.
 */
function classifyUnfinished(returned: unknown): keyof typeof UNFINISHED | undefined {
  if (typeof returned === "function") return "function";
  if (typeof returned !== "object" || returned === null) return undefined;
  if (types.isPromise(returned)) return "promise";
  return types.isGeneratorObject(returned) ? "generator" : undefined;
}
