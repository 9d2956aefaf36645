/**
 * Words the message of a failed assertion that has none. Node quotes the compiled code, or prints a diff of several
 * lines, whereas a report needs one line of the user's source.
 */
import { inspect } from "node:util";
import { readTextFile } from "../../../base/read-text.ts";
import { findInnermostSite } from "../../../base/site.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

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
