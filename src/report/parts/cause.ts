/**
 * Describes the cause of a failure as text. The cause is a step that has another outcome without the planted bug, or at
 * a git revision (see ../explanation.ts). The text shows the two outcomes one above the other.
 */

import { formatRevisionFailure } from "../../job/result/code.ts";
import type { FailureCause } from "../../job/result/explanation.ts";
import { formatStepNumber } from "../page/run-page-data.ts";
import { compact, shortenAroundDifference, type TextLayout, toPrintable, wrapText } from "./layout.ts";

/** The columns that the report's indentation takes. */
const MARGIN = 6;
/** The number of lines for the two outcomes, including the event if the trace does not show it. */
const MAX_LINES = 4;

type CauseLayout = Pick<TextLayout, "width" | "verbose">;

/** Returns a heading, the two outcomes, and a caveat if the revision fails too. A verbose layout shortens nothing. */
export function describeCause(cause: FailureCause, layout: CauseLayout = { width: 80 }): readonly string[] {
  const { step, isNext, isSufficient, revision, shortRevision = revision, failsInRevision } = cause;

  // `isNext` means that no step of the run differs, but one that could follow it does.
  const place = isNext ? `a step after step ${step}` : formatStepNumber(step);
  const verdict = `${place} ${isSufficient ? "is the cause" : "differs"}`;
  const heading = `${compact(verdict, revision && `compared with ${revision}`).join("; ")}:`;
  const caveat = shortRevision && failsInRevision && formatRevisionFailure(shortRevision, toPrintable(failsInRevision));
  return compact(heading, ...describeOutcomes(cause, layout), caveat);
}

/**
 * Returns the labels of the two outcomes. Only a model without its planted bug is known to be right. A revision may
 * have a bug of its own.
 */
function getOutcomeLabels({ revision, shortRevision = revision }: FailureCause): readonly [string, string] {
  if (shortRevision === undefined) return ["happened: ", "expected: "];
  const earlier = `at ${shortRevision}: `;
  return ["now:".padEnd(earlier.length), earlier];
}

function describeOutcomes(cause: FailureCause, { width, verbose }: CauseLayout): string[] {
  const { step, event, isNext, happened, expected } = cause;
  const [actualLabel, expectedLabel] = getOutcomeLabels(cause);
  const columns = width - MARGIN;
  // The event is repeated only if the trace does not show it: if it follows the run, or stands for its start.
  const eventLines = compact((isNext || step === 0) && toPrintable(event));
  if (verbose) return [...eventLines, actualLabel + happened.join("; "), expectedLabel + expected.join("; ")];
  const head = eventLines.map((text) => shortenAroundDifference(text, [], columns));
  const linesPerOutcome = Math.max(
    1,
    Math.floor((MAX_LINES - head.flatMap((text) => wrapText(text, columns)).length) / 2),
  );
  const fits = (text: string) => wrapText(text, columns).length <= linesPerOutcome;
  // Show all effects if they fit, and otherwise only the main one, which is easier to compare than a selection.
  for (const count of [Number.POSITIVE_INFINITY, 1]) {
    const texts = [
      actualLabel + formatMainEffects(happened, count),
      expectedLabel + formatMainEffects(expected, count),
    ];
    if (texts.every(fits)) return [...head, ...texts];
  }
  // Even one effect is too long, so shorten it around the place where the two differ.
  const [actualText, expectedText] = [formatMainEffects(happened, 1), formatMainEffects(expected, 1)];
  const shorten = (label: string, text: string, otherText: string) => {
    const truncateTo = (length: number) => label + shortenAroundDifference(text, [otherText], length);
    let length = linesPerOutcome * columns - label.length;
    while (length > label.length && !fits(truncateTo(length))) length--;
    return truncateTo(length);
  };
  return [...head, shorten(actualLabel, actualText, expectedText), shorten(expectedLabel, expectedText, actualText)];
}

/** Joins up to `count` effects. Sends and records are kept first, since they reach other nodes and the properties. */
function formatMainEffects(texts: readonly string[], count: number): string {
  const isOutward = (text: string) => /^(?:sends|records) /.test(text);
  const selected = [...texts.filter(isOutward), ...texts.filter((text) => !isOutward(text))].slice(0, count);
  const shown = texts.filter((text) => selected.includes(text)).map((text) => toPrintable(text));
  return compact(...shown, count < texts.length && "…").join("; ");
}
