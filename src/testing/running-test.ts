/** Integration with the test that a matcher runs in: its timeout, its attachments and its unawaited promises. */

import { escapeWorkflowCommands } from "../base/printable.ts";
import { isProjectFile, type LazyCallStack, listDefiningSites } from "../base/site.ts";
import type { Engine, NearOption, Reduce } from "../check/options.ts";
import { SynodError } from "../errors.ts";
import type { ResolvedLimits } from "../search/engine/limits.ts";

/** The subset of Vitest's task type that Synod uses. A matcher that is called outside a test has none of it. */
export interface RunningTest {
  readonly name?: string;
  readonly file?: { readonly filepath: string };
  /** The timeout in milliseconds. Zero or infinity means no limit. */
  readonly timeout?: number;
  /** Promises that Vitest awaits after the test function. */
  promises?: Promise<unknown>[];
  readonly result?: { readonly startTime?: number; readonly state?: string } | undefined;
  readonly context?: {
    readonly signal: AbortSignal;
    readonly annotate: (message: string, type: string, attachment?: Attachment) => Promise<unknown>;
  };
}

/**
 * The limits of a search. The assertion fails if the search hits one. The time limit defaults to the test's remaining
 * time.
 */
export interface SearchLimits extends Partial<ResolvedLimits>, NearOption {
  /** Enables state-space reduction, so that the search visits only representative states. */
  readonly reduce?: Reduce;
  /** Set to `"diagrams"` to store sets of states as decision diagrams. */
  readonly engine?: Engine;
  /** Makes an assertion that would pass with warnings throw SYN007 instead. */
  readonly strict?: boolean;
}

export interface MatcherState {
  readonly isNot: boolean;
  readonly task?: RunningTest;
  /** The Chai assertion, which holds the custom message passed to `expect`. */
  readonly assertion?: object;
}

export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
  readonly actual?: unknown;
  readonly expected?: unknown;
}

type Attachment = { readonly path: string; readonly contentType: string };

/**
 * The time reserved for the last states, the replay and the report: a fraction of the remaining time, and a minimum in
 * seconds.
 */
const RESERVED_SHARE = 0.25;
const RESERVED_SECONDS = 0.5;
/** The minimum search time in seconds. */
const MIN_SEARCH_SECONDS = 0.05;

/** The real clock, which Vitest's own timestamps use. It is captured here so that fake timers do not affect it. */
const { now } = Date;

/** Returns the seconds until the test times out, which are negative if it is overdue. */
export function computeSecondsLeft({ timeout = 0, result }: RunningTest, at = now()): number {
  return timeout > 0 ? (timeout - (at - (result?.startTime ?? at))) / 1000 : Number.POSITIVE_INFINITY;
}

/** Returns how many seconds a search may take and still finish before the test times out. */
export function computeSearchSeconds(test: RunningTest, at?: number): number {
  const remaining = computeSecondsLeft(test, at);
  if (remaining === Number.POSITIVE_INFINITY) return remaining;
  return Math.max(MIN_SEARCH_SECONDS, remaining - Math.max(RESERVED_SECONDS, RESERVED_SHARE * remaining));
}

/**
 * Returns the model's file and the test's file, from which the project is located, since Vitest may run in any folder.
 */
export function listProjectFiles(
  model: { readonly definedAt?: LazyCallStack | undefined },
  { file }: RunningTest = {},
): string[] {
  const userSite = listDefiningSites(model.definedAt).find((site) => isProjectFile(site.file));
  return [userSite?.file, file?.filepath].filter((each) => each !== undefined);
}

/** Attaches a trace to the test. */
export const attach = (test: RunningTest, message: string, path: string) =>
  annotate(test, message, { path, contentType: "application/json" });

/** Adds a note to the test, which the verbose reporter and the reports for CI show. */
export async function annotate({ context }: RunningTest, message: string, attachment?: Attachment): Promise<void> {
  try {
    await context?.annotate(escapeWorkflowCommands(message), "notice", attachment);
  } catch {
    // The test has already finished.
  }
}

/**
 * Makes Vitest await an assertion at the end of the test if the test did not. Otherwise a test with a missing `await`
 * would pass before the search finished. Vitest receives this thenable in place of the verdict and returns the result
 * of its `then` to the test.
 */
export function trackAssertion<Verdict>(verdict: Promise<Verdict>, test: RunningTest | undefined): Promise<Verdict> {
  const then: Promise<Verdict>["then"] = (...handlers) => registerWithTest(verdict.then(...handlers), test);
  return { then } as Promise<Verdict>;
}

/** Assertions that neither a test nor Vitest has awaited yet. */
const unawaited = new Set<Promise<unknown>>();

/** Awaits the assertions that no test has awaited, such as those made in hooks. Rejects if any of them fails. */
export async function awaitRemaining(): Promise<void> {
  await Promise.all([...unawaited]);
}

/**
 * Puts an assertion on the lists of promises that are awaited later: that of its test, and `unawaited`. Returns a
 * stand-in for the assertion, which takes itself off both lists as soon as anyone awaits it.
 */
function registerWithTest<T>(assertion: Promise<T>, test: RunningTest | undefined): Promise<T> {
  if (test !== undefined) test.promises ??= [];
  const promises = test?.promises ?? [];
  const markAwaited = () => {
    unawaited.delete(tracked);
    const at = promises.indexOf(tracked);
    if (at >= 0) promises.splice(at, 1);
    return assertion;
  };
  const tracked: Promise<T> = {
    // biome-ignore lint/suspicious/noThenProperty: `await` calls it, unless the object is a Promise
    then: (...handlers) => markAwaited().then(...handlers),
    catch: (handler) => markAwaited().catch(handler),
    finally: (handler) => markAwaited().finally(handler),
    [Symbol.toStringTag]: "Promise",
  };
  promises.push(tracked);
  unawaited.add(tracked);
  assertion.catch((failure: unknown) => {
    // A test that is still running will await the failure. Otherwise it has to surface as an unhandled rejection.
    if (test?.result?.state !== "run" && unawaited.delete(tracked)) throw failure;
  });
  return tracked;
}

/** Returns an error with the stack of an earlier call, so that Vitest shows that line of the test. */
export function createErrorAt(callSite: Error, name: string, text: string): Error {
  const message = escapeWorkflowCommands(text);
  const error = new Error(message);
  const frames = (callSite.stack ?? "").split("\n").filter((line) => /^\s+at /.test(line));
  error.name = name;
  error.stack = [`${name}: ${message}`, ...frames].join("\n");
  return error;
}

/** Vitest prints only the message of a SynodError, so this moves the rest into the message. */
export function toTestError(callSite: Error, thrown: unknown): unknown {
  if (!(thrown instanceof SynodError)) return thrown;
  const { name, code, message, details = [], hint = [], warnings = [] } = thrown;
  const warningLines = warnings.map((each) => `warning: ${each}`);
  return createErrorAt(callSite, name, [warningLines, `${code}: ${message}`, details, hint].flat().join("\n"));
}
