/**
 * Deals with a failed `assert(x)` or `assert.ok(x)` that has no message. To quote the call, Node 20 parses the file on
 * disk at the position that the call has in the compiled code. In TypeScript it finds another expression, or none. Its
 * `findColumn` then reads no further bytes and parses again, until the stack overflows, which can take minutes. So
 * Synod keeps Node from reading the file, and quotes the line that the source map gives.
 */
import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import { readTextFile } from "../../../base/read-text.ts";
import { findInnermostSite } from "../../../base/site.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

const { allocUnsafe } = Buffer;

/** The first release of each line that is known to have no such parser. */
const FIXED_RELEASES: Record<number, string> = { 22: "22.22.3", 24: "24.16.0" };
const { node } = process.versions;
const fixedRelease = FIXED_RELEASES[Number.parseInt(node, 10)] ?? "26.0.0";
/** Orders versions without `localeCompare`, whose first call is slow. */
const padVersion = (version: string) => version.replace(/\d+/g, (part) => part.padStart(3, "0"));
const HAS_PARSER = padVersion(node) < padVersion(fixedRelease);

/**
 * Runs a function in which `assert` gives up reading source files. `assert` itself cannot be replaced, since modules
 * have imported it. But it begins by allocating a buffer, and falls back to a plain message if that throws.
 */
export function runWithoutAssertParsing<T>(run: () => T): T {
  const original = Buffer.allocUnsafe;
  if (!HAS_PARSER || original === allocateUnlessForAssert) return run();
  Buffer.allocUnsafe = allocateUnlessForAssert;
  try {
    return run();
  } finally {
    Buffer.allocUnsafe = original;
  }
}

const allocateUnlessForAssert: typeof allocUnsafe = (size) => {
  // Node turns stack traces off while it parses, so no other caller has to pay for one.
  if (Error.stackTraceLimit === 0 && isCalledByAssert()) throw new Error("the file may not be the code that runs");
  return allocUnsafe(size);
};

function isCalledByAssert(): boolean {
  const origin: { stack?: unknown } = {};
  Error.stackTraceLimit = 1;
  Error.captureStackTrace(origin, allocateUnlessForAssert);
  Error.stackTraceLimit = 0;
  return /node:(?:internal\/)?assert\b/.test(String(origin.stack));
}

/** Returns a message that quotes the failed call, or undefined for any other exception. */
export function describeFalsyAssertion(thrown: unknown): string | undefined {
  const { generatedMessage, operator, expected, actual, stack } = Object(thrown) as Record<string, unknown>;
  if (generatedMessage !== true || operator !== "==" || expected !== true) return undefined;
  // A source map may name a file that is not installed.
  return `assertion failed: ${tryOrUndefined(() => quoteCall(stack)) ?? inspect(actual)}`;
}

/**
 * Describes a failed comparison on one line. Node puts the values in a diff of several lines, but reports show only
 * one.
 */
function describeComparison(thrown: unknown): string | undefined {
  const { generatedMessage, operator, expected, actual } = Object(thrown) as Record<string, unknown>;
  if (generatedMessage !== true || !/^(strict|deep|deepStrict)Equal$/.test(`${operator}`)) return undefined;
  const show = (value: unknown) => inspect(value, { depth: 4, breakLength: Number.POSITIVE_INFINITY, compact: true });
  return tryOrUndefined(() => `assertion failed: ${show(actual)} instead of ${show(expected)}`);
}

/** Replaces the message of a failed assertion with a one-line version, since reports quote that message. */
export function rewordAssertion(thrown: unknown): void {
  const message = describeFalsyAssertion(thrown) ?? describeComparison(thrown);
  if (message !== undefined) Reflect.set(thrown as object, "message", message);
}

const MAX_QUOTED_LINES = 8;

/** Returns the innermost line in a stack trace, and those that it takes to close its parentheses. */
function quoteCall(stack: unknown): string | undefined {
  const site = findInnermostSite(stack);
  if (site === undefined) return undefined;
  const lines = readTextFile(site.file).split("\n");
  let quote = "";
  for (const line of lines.slice(site.line - 1, site.line - 1 + MAX_QUOTED_LINES)) {
    quote = `${quote} ${line.trim()}`.trim();
    if (quote.split("(").length <= quote.split(")").length) return quote;
  }
  return lines[site.line - 1]?.trim();
}
