/** Shortens a string without hiding where it differs from similar ones. */
import { findFirstDifference } from "../../base/shorten.ts";
import { measureWidth, truncateToWidth, wrapText } from "./layout.ts";

/** How many characters are kept before the first difference. */
const CONTEXT = 12;

/**
 * Fits a string into `columns` by dropping whole words: first from the prefix that it shares with one of `others`, and
 * then from its end.
 */
export function shortenAroundDifference(text: string, others: readonly string[], columns: number): string {
  const excess = measureWidth(text) - columns;
  if (excess <= 0) return text;
  const sharedLength = Math.max(0, ...others.map((other) => findFirstDifference(text, other)));
  // The cut at the start must leave some context before the difference, and need not drop more than the excess.
  const latestStart = sharedLength < columns / 3 ? -1 : text.lastIndexOf(" ", sharedLength - CONTEXT);
  const sufficientStart = text.indexOf(" ", excess + 1);
  const start = sufficientStart < 0 ? latestStart : Math.min(latestStart, sufficientStart);
  const rest = start > 0 ? `…${text.slice(start)}` : text;
  const [words = ""] = wrapText(rest, columns - 2);
  return measureWidth(rest) <= columns || measureWidth(words) < columns / 2
    ? truncateToWidth(rest, columns)
    : `${words} …`;
}
