/** The text of a cause: the step that a bug changes, what happened in it, and what was expected. */
import type { Cause } from "../page/picture.ts";
import { type Layout, present, printable, wrapped } from "./layout.ts";
import { fromDifference } from "./text-difference.ts";

/** The columns that the report's indentation takes. */
const MARGIN = 6;
const LABEL = "happened: ".length;
const MOST_LINES = 5;

/** Returns a heading and the two outcomes. Unless the layout is verbose, they wrap to at most five lines. */
export function causeTexts(cause: Cause, layout: Pick<Layout, "width" | "verbose"> = { width: 80 }): readonly string[] {
  const { step, event, isNext, happened, expected, isSufficient, revision } = cause;
  const columns = layout.width - MARGIN;
  const place = isNext ? `a step after step ${step}` : step === 0 ? "the initial state" : `step ${step}`;
  const verdict = `${place} ${isSufficient ? "is the cause" : "differs"}`;
  const heading = `${present(verdict, revision && `compared with ${revision}`).join("; ")}:`;
  // Any other event is in the trace.
  const unseen = present((isNext || step === 0) && printable(event));
  if (layout.verbose)
    return [heading, ...unseen, `happened: ${happened.join("; ")}`, `expected: ${expected.join("; ")}`];
  const head = [heading, ...unseen.map((text) => fromDifference(text, [], columns))];
  const room = Math.max(1, Math.floor((MOST_LINES - head.flatMap((text) => wrapped(text, columns)).length) / 2));
  const fits = (text: string) => wrapped(text, columns).length <= room;
  // Unless all differences fit, one is easier to compare than a selection.
  for (const count of [Number.POSITIVE_INFINITY, 1]) {
    const texts = [`happened: ${mostTelling(happened, count)}`, `expected: ${mostTelling(expected, count)}`];
    if (texts.every(fits)) return [...head, ...texts];
  }
  const [actual, correct] = [mostTelling(happened, 1), mostTelling(expected, 1)];
  const shortened = (label: string, text: string, other: string) => {
    const within = (length: number) => `${label}: ${fromDifference(text, [other], length)}`;
    let length = room * columns - LABEL;
    while (length > LABEL && !fits(within(length))) length--;
    return within(length);
  };
  return [...head, shortened("happened", actual, correct), shortened("expected", correct, actual)];
}

/** What a step sends or records reaches the other nodes and the properties, so it is the last to be left out. */
function mostTelling(texts: readonly string[], count: number): string {
  const isOutward = (text: string) => /^(?:sends|records) /.test(text);
  const kept = [...texts.filter(isOutward), ...texts.filter((text) => !isOutward(text))].slice(0, count);
  const shown = texts.filter((text) => kept.includes(text)).map((text) => printable(text));
  return present(...shown, count < texts.length && "…").join("; ");
}
