/**
 * Lets an invariant return a boolean, or use `node:assert` or the `expect` of Vitest, Chai or Jest. Synod depends on
 * none of these libraries, so it recognises their errors and results by their fields.
 */

import { basename } from "node:path";
import { inspect, stripVTControlCharacters } from "node:util";
import { toPrintable } from "../../base/printable.ts";
import { interpretFalse, type MeaningOfFalse } from "../../base/rewrite/false-results.ts";
import { findUserSite, isSynodDefinition, type LazyCallStack, listStackFiles } from "../../base/site.ts";
import { createReturnError, SynodError } from "../../errors.ts";
import { describeFalsyAssertion } from "../values/purity/node-assert.ts";
import { isObject } from "../values/value.ts";
import type { Finding } from "./evidence.ts";

/** What an invariant returns: a violation or false for a bad state, and true, null or nothing for a good one. */
// biome-ignore lint/suspicious/noConfusingVoidType: this accepts `() => assert(x)`, but not a number as `void` would
export type InvariantResult = Finding | boolean | null | void;

interface ComparedValues {
  readonly actual?: unknown;
  readonly expected?: unknown;
}

interface FailedAssertion extends Error, ComparedValues {
  /** Jest sets this. */
  readonly matcherResult?: ComparedValues & { readonly name?: string; readonly pass?: boolean };
  /** Node sets these two. */
  readonly generatedMessage?: boolean;
  readonly operator?: string;
}

/**
 * Wraps a check so that it returns a violation or undefined. A failed assertion is a violation. If the check runs a
 * handler and an assertion fails in there, that failure has already become a SynodError, and is rethrown.
 */
export function normaliseCheck<Args extends readonly unknown[]>(
  name: string,
  check: (...args: Args) => InvariantResult,
  definedAt: LazyCallStack,
) {
  let meaningOfFalse: MeaningOfFalse | undefined;
  return (...args: Args): Finding => {
    try {
      const returned = check(...args);
      if (returned === undefined || returned === null || returned === true) return undefined;
      if (returned !== false) return isPassedAssertion(returned) ? undefined : returned;
      meaningOfFalse ??= interpretFalse(check, listStackFiles(definedAt)[0] ?? "");
      if (meaningOfFalse !== "unclear")
        return meaningOfFalse === "holds" ? undefined : { message: "the property returns false", details: {} };
      throw createReturnError(
        `property ${name} returns false, which is a violation unless it comes from its \`… && violation(…)\``,
        "Write `bad ? violation(…) : undefined` instead.",
      );
    } catch (thrown) {
      // Synod's own properties make no assertions. One that fails inside them comes from a callback of the user's, such
      // as a refinement's mapping, so it is an error in that callback and not a violation of the property.
      if (!isFailedAssertion(thrown) || isSynodDefinition(definedAt)) throw thrown;
      requireComparable(thrown.matcherResult ?? thrown);
      return { message: formatAssertion(thrown), details: {} };
    }
  };
}

/**
 * Returns whether a check has returned the result of a successful `expect`, and throws SYN017 if it lacks a matcher.
 * Chai's matchers return their assertion for chaining. So do those of Vitest, although their type is `void`.
 */
function isPassedAssertion(returned: unknown): boolean {
  if (!isObject(returned) || !("__flags" in returned) || !isObject(returned.__flags)) return false;
  // `ssfi` is the last function of the chain. Chai wraps functions in proxies, which have the same `prototype`.
  const { ssfi } = returned.__flags;
  const endsWith = (method: string) =>
    method in returned && Object(returned[method]).prototype === Object(ssfi).prototype;
  // A chain without a matcher ends with the assertion's constructor, or with Vitest's `withTest`.
  const lacksMatcher = endsWith("constructor") || endsWith("withTest");
  if (!lacksMatcher) return true;
  throw createReturnError(
    "a property returns expect(…) without a matcher, which checks nothing",
    "Add one, such as .toBe(true).",
  );
}

function isFailedAssertion(thrown: unknown): thrown is FailedAssertion {
  if (!isObject(thrown) || typeof thrown.message !== "string") return false;
  // Vitest has a class of its own for the matchers of `expect.extend`.
  const isOfCustomMatcher = thrown.constructor?.name === "JestExtendError";
  return thrown.name === "AssertionError" || isObject(thrown.matcherResult) || isOfCustomMatcher;
}

/**
 * Throws SYN016 if an assertion has compared the `network` of two states. That object consists of functions, so two of
 * them differ whatever their messages are.
 */
function requireComparable({ actual, expected }: ComparedValues): void {
  const isNetwork = (view: unknown) => isObject(view) && "ofType" in view && typeof view.ofType === "function";
  const hasNetwork = (view: unknown) =>
    isNetwork(view) || (isObject(view) && "network" in view && isNetwork(view.network));
  if (!hasNetwork(actual) || !hasNetwork(expected)) return;
  throw new SynodError("propertyThrew", "an assertion compares the `network` of two states, which is not data", {
    hint: "Compare their `nodes`, or the results of `network.all()`.",
  });
}

/** Most reports cut a message at 400 characters, so this leaves room for its location. */
const MAX_MESSAGE_LENGTH = 340;

function formatAssertion(failure: FailedAssertion): string {
  const site = findUserSite(failure.stack);
  const oneLine = stripVTControlCharacters(describeFalsyAssertion(failure) ?? describeAssertion(failure))
    .trim()
    .replaceAll(/\s*\n\s*/g, " ");
  const text = toPrintable(oneLine, MAX_MESSAGE_LENGTH);
  return site === undefined ? text : `${text} (${basename(site.file)}:${site.line})`;
}

/** Returns the message of a failed assertion, or a better one where the library's own would be of little use. */
function describeAssertion(failure: FailedAssertion): string {
  const { message, actual, expected, generatedMessage, operator = "", matcherResult: jestResult } = failure;
  // Jest's diff is unreadable on one line.
  if (jestResult?.pass === false && /^to(Strict)?Equal$/.test(jestResult.name ?? ""))
    return describeDifference(jestResult.actual, jestResult.expected);
  if (generatedMessage) {
    // Node prints the target of a proxy instead of its fields.
    if (/^not.*Equal$/.test(operator)) return `expected a value other than ${inspectValue(expected)}`;
    if (/^deep.*Equal$/.test(operator)) return describeDifference(actual, expected);
  }
  // Chai abbreviates all but the smallest objects, so that both sides may look the same.
  const isAbbreviated = /…|\.\.\.|Array\(/.test(message) && / to (deeply|strictly) equal /.test(message);
  return isAbbreviated ? `${message}: ${describeDifference(actual, expected)}` : message;
}

const MAX_DEPTH = 8;

const inspectValue = (value: unknown): string =>
  inspect(value, { depth: MAX_DEPTH, breakLength: Number.POSITIVE_INFINITY, compact: true, sorted: true });

/** Describes the first field in which two values differ. */
function describeDifference(actual: unknown, expected: unknown, path: readonly string[] = []): string {
  const areAlike = [isObject, Array.isArray].some((isOfKind) => isOfKind(actual) && isOfKind(expected));
  if (areAlike && path.length < MAX_DEPTH) {
    const [actualFields, expectedFields] = [Object(actual), Object(expected)];
    const key = Object.keys({ ...actualFields, ...expectedFields }).find((each) =>
      differs(actualFields[each], expectedFields[each]),
    );
    if (key !== undefined) return describeDifference(actualFields[key], expectedFields[key], [...path, key]);
  }
  return `${path.join(".") || "the value"} is ${inspectValue(actual)} instead of ${inspectValue(expected)}`;
}

/** Returns whether two values differ. The expected one may be a pattern, such as `expect.any(Number)`. */
function differs(actual: unknown, expected: unknown): boolean {
  if (isObject(expected) && "asymmetricMatch" in expected && typeof expected.asymmetricMatch === "function")
    return !expected.asymmetricMatch(actual);
  return inspectValue(actual) !== inspectValue(expected);
}
