/**
 * Formats the steps of a trace with all their state changes, on as many lines as that takes. step-table.ts uses this
 * form with `--verbose`, or if every step fits on one line, and otherwise uses brief-steps.ts.
 */

import { findFittingForm, type StringInText } from "../../base/shorten.ts";
import { describeStepOutcome, formatSentNote } from "../../modelling/trace/change-text.ts";
import { createLongStringLookup } from "../../modelling/trace/long-strings.ts";
import { formatEvent, getShownEvent } from "./brief-steps.ts";
import {
  flowParts,
  measureWidest,
  measureWidth,
  padToWidth,
  type TextLayout,
  toPrintable,
  wrapAfter,
} from "./layout.ts";
import { measureShortSource } from "./source-lines.ts";
import { GAP, type LabelledStep } from "./step-labels.ts";

/** The maximum length of the description of an event. A crash that interrupts a step has twice as much room. */
const MAX_EVENT_LENGTH = 160;
const MAX_VERBOSE_EVENT_LENGTH = 2000;
/** Starts a line about the state of a refined specification. It is a comment, so it can be pasted into a scenario. */
const COMMENT = "# ";
/** The minimum width of a column in which long changes are wrapped. */
const MIN_COLUMN_WIDTH = 60;
/** The maximum fraction of a line used by an event without changes. */
const EVENT_SHARE = 0.6;

interface FullStepRow extends LabelledStep {
  /** The description of the event. */
  readonly what: string;
  readonly changes: readonly string[];
  /** The changes to the state of a refined specification. */
  readonly abstract: readonly string[];
}

/** Returns the lines of each step. */
export function renderFullSteps(steps: readonly LabelledStep[], layout: TextLayout): string[][] {
  const getStrings = createLongStringLookup(steps.map(({ step }) => step));
  const rows = steps.map((each) => buildRow(each, layout, getStrings(each.step)));
  const column = chooseChangeColumn(rows, layout);
  return rows.map((row) => renderRow(row, column, layout));
}

function buildRow(labelled: LabelledStep, layout: TextLayout, strings: readonly StringInText[]): FullStepRow {
  const { step } = labelled;

  const isInterruptedByCrash = "within" in step.shown;
  const usualMaxLength = isInterruptedByCrash ? 2 * MAX_EVENT_LENGTH : MAX_EVENT_LENGTH;
  const maxLength = layout.verbose ? MAX_VERBOSE_EVENT_LENGTH : usualMaxLength;
  const whole = formatEvent(getShownEvent(step));
  const event = findFittingForm(whole, ({ length }) => length <= maxLength, strings) ?? toPrintable(whole, maxLength);
  const abstract = step.history?.abstract ?? [];
  return { ...labelled, what: event + formatSentNote(step), changes: describeStepOutcome(step, layout), abstract };
}

/**
 * Chooses one layout for the whole trace. Returns the column in which all changes start beside their events, or
 * undefined if they are better placed below them.
 */
function chooseChangeColumn(rows: readonly FullStepRow[], layout: TextLayout): number | undefined {
  const measureWidestEvent = (some: readonly FullStepRow[]) =>
    some.reduce((most, { start, what }) => Math.max(most, measureWidth(start + what)), 0);
  const changing = rows.filter(({ changes, abstract }) => changes.length + abstract.length > 0);
  const preferredColumn = Math.min(measureWidestEvent(rows) + 3, Math.floor(layout.width * EVENT_SHARE));
  const column = Math.max(preferredColumn, measureWidestEvent(changing) + GAP.length);
  // The changes of a row fit if their column is wide enough to wrap them, or if none of them needs wrapping.
  const fits = ({ changes, abstract, source }: FullStepRow) => {
    const room = layout.width - measureShortSource(source) - column;
    const semicolon = changes.length + abstract.length > 1 ? 1 : 0;
    return (
      room >= MIN_COLUMN_WIDTH ||
      measureWidest([...changes, ...abstract.map((text) => COMMENT + text)]) + semicolon <= room
    );
  };
  const measureHeight = (place: number | undefined) => changing.flatMap((row) => renderRow(row, place, layout)).length;
  // Put the changes beside the events only if that takes no more lines than putting them below.
  return changing.every(fits) && measureHeight(column) <= measureHeight(undefined) ? column : undefined;
}

function renderRow(row: FullStepRow, column: number | undefined, { style, width }: TextLayout): string[] {
  const { start, below, what, changes, abstract, source } = row;
  const event = wrapAfter(start, what, width);
  const room = column === undefined ? width - below : width - measureShortSource(source) - column;
  const margin = " ".repeat(column ?? below);
  const changeLines = flowParts(changes, ";", room).map(style.cyan);
  const comments = flowParts(abstract, ";", room - COMMENT.length).map((line) => margin + style.yellow(COMMENT + line));
  const [first, ...rest] = changeLines;
  if (column === undefined || first === undefined)
    return [...event, ...changeLines.map((line) => margin + line), ...comments];
  return [padToWidth(event.join(""), column) + first, ...rest.map((line) => margin + line), ...comments];
}
