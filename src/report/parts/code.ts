/**
 * Renders the part of a failure's text that points to the user's code: the functions that the decisive steps ran, and
 * code frames of the lines among them that have changed since the git revision. It says only that code ran, and never
 * that it is wrong.
 */

import { groupBy } from "../../base/group-by.ts";
import { pluralise } from "../../base/numbers.ts";
import {
  type ChangedLine,
  type CodeChange,
  type FunctionPlace,
  formatChangePlace,
  formatMoment,
  formatPropertyPlace,
} from "../../job/result/code.ts";
import type { FailureExplanation } from "../../job/result/explanation.ts";
import {
  compact,
  flowParts,
  indentHanging,
  measureWidth,
  type TextLayout,
  toPrintable,
  truncateToWidth,
  wrapText,
} from "./layout.ts";
import { shortenAroundDifference } from "./text-difference.ts";

const INDENT = "    ";
const MAX_LINES = 7;
const MAX_LINES_PER_STEP = 4;

/** Returns a phrase such as `each.ts:4, for server 0`, which is empty if nothing is known. */
export function describePropertyPlace(explanation: FailureExplanation | undefined): string {
  return toPrintable(formatPropertyPlace(explanation?.place, explanation?.member));
}

/** Returns the functions that the decisive steps ran, followed by frames of the changed lines and any omissions. */
export function renderExecutedCode(explanation: FailureExplanation | undefined, layout: TextLayout): string[] {
  const { ran = [], changes = [], omissions = [] } = explanation ?? {};
  const { verbose = false } = layout;
  const width = layout.width - INDENT.length;
  const maxLines = verbose ? Number.POSITIVE_INFINITY : MAX_LINES;
  // If there are changes to show, the functions get only one line.
  const functionBudget = changes.length > 0 && !verbose ? 1 : maxLines;
  const lines: string[] = [];
  // `when` identifies a step. That of the first change is skipped, since its heading names the step and function.
  const shown = ran.slice(0, functionBudget).filter(({ when }) => verbose || when !== changes[0]?.when);
  for (const [at, step] of shown.entries()) {
    // The remaining steps share the remaining lines equally.
    const share = Math.floor((functionBudget - lines.length) / (shown.length - at));
    lines.push(...renderFunctions(step, width, verbose ? share : Math.min(share, MAX_LINES_PER_STEP)));
  }
  lines.push(...renderCodeFrames(changes, maxLines - lines.length, { ...layout, width }));
  for (const omission of omissions) lines.push(...wrapText(toPrintable(omission, 300), width).map(layout.style.dim));
  return lines.map((line) => INDENT + line);
}

type ExecutedFunctions = NonNullable<FailureExplanation["ran"]>[number];

/** Names as many of the functions that a step ran as fit into `room` lines. */
function renderFunctions({ when, functions }: ExecutedFunctions, width: number, room: number): string[] {
  for (let count = functions.length; ; count--) {
    const [first, ...rest] = groupBy(functions.slice(0, count), ({ file }) => file).flatMap(formatFunctions);
    const more = compact(count < functions.length && `and ${pluralise(functions.length - count, "other function")}`);
    const lines = flowParts([`${formatMoment(when)} ran ${first}`, ...rest, ...more], ",", width - 2);
    if (lines.length <= room || count <= 1) return indentHanging(lines, 0);
  }
}

/** Formats functions of one file. Only the first is given the file's name. */
const formatFunctions = (functions: readonly FunctionPlace[]): string[] =>
  functions.map(
    ({ name, file, line }, at) => `${toPrintable(name, 40)} (${at === 0 ? `${toPrintable(file)}:` : "line "}${line})`,
  );

/**
 * Renders the changes within `room` lines. Each change that fits gets a heading and one line, and the remaining room
 * goes to the earliest changes. If the first change is the only one of its step, up to three lines are reserved for it.
 */
function renderCodeFrames(changes: readonly CodeChange[], room: number, layout: TextLayout): string[] {
  const [first] = changes;
  if (first === undefined) return [];
  const isAlone = changes[1]?.when !== first.when;
  const reserved = isAlone ? Math.min(3, first.lines.length) - 1 : 0;
  const shown = changes.slice(0, Math.max(1, Math.floor((room - reserved) / 2)));
  // The lines beyond the two that each change is sure to get. Each change takes what it needs, in order.
  let spare = room - 2 * shown.length;
  return shown.flatMap((change, at) => {
    const count = Math.min(change.lines.length, 1 + Math.max(0, spare));
    spare -= count - 1;
    // The heading of the last change also counts the lines of the changes that are not shown at all.
    const later = at === shown.length - 1 ? changes.slice(shown.length) : [];
    const omitted = [change, ...later].flatMap(({ lines }) => lines).length - count;
    const frame = renderCodeFrame(change.lines, count, spare, layout);
    spare -= frame.length - count;
    return [renderFrameHeading(change, omitted, layout), ...frame];
  });
}

/** A deleted line has no number. */
const isAdded = ({ line }: ChangedLine): boolean => line !== undefined;

/** Renders the heading of a change. The place is never shortened, so that a terminal can turn it into a link. */
function renderFrameHeading(change: CodeChange, omitted: number, { style, width }: TextLayout): string {
  const { when, within, lines } = change;
  const place = toPrintable(formatChangePlace(change));
  const added = lines.filter(isAdded).length;
  const changed = added === 1 ? "this changed line" : "these changed lines";
  const what = added > 0 ? changed : `past ${lines.length === 1 ? "this deleted line" : "these deleted lines"}`;
  const more = omitted > 0 ? ` (${pluralise(omitted, "line")} not shown)` : "";
  const brief = `${formatMoment(when)} ran ${what}`;
  const room = Math.max(12, width - measureWidth(place) - 4);
  const named = within === undefined ? brief : `${brief} in ${toPrintable(within)}()`;
  const words =
    [named + more, brief + more, named].find((text) => measureWidth(text) <= room) ?? truncateToWidth(brief, room);
  return `❯ ${style.cyan(place)}  ${words}`;
}

/** Renders `count` lines of a change, preferring added lines to deleted ones. They may wrap onto `spare` more lines. */
function renderCodeFrame(
  all: readonly ChangedLine[],
  count: number,
  spare: number,
  { style, width, verbose }: TextLayout,
): string[] {
  const shownLines = [...all.filter(isAdded), ...all.filter((each) => !isAdded(each))].slice(0, count);
  const digits = Math.max(...shownLines.map(({ line = "" }) => String(line).length));
  const columns = width - digits - 5;
  const formatLine = ({ text }: ChangedLine) => toPrintable(text.replaceAll("\t", " ").trim());
  const frame: string[] = [];
  let remainingLines = spare;
  for (const each of all.filter((line) => shownLines.includes(line))) {
    // A line that must be shortened keeps the part in which the added and the deleted lines differ.
    const others = all.filter((other) => isAdded(other) !== isAdded(each)).map(formatLine);
    const whole = wrapText(formatLine(each), columns);
    const isWhole = verbose || (isAdded(each) && whole.length - 1 <= remainingLines);
    const [first, ...rest] = isWhole ? whole : [shortenAroundDifference(formatLine(each), others, columns)];
    const [sign, paint] = isAdded(each) ? ["+", style.green] : ["-", style.red];
    frame.push(`  ${style.dim(String(each.line ?? "").padStart(digits))} ${paint(`${sign} ${first}`)}`);
    frame.push(...rest.map((text) => " ".repeat(width - columns) + paint(text)));
    remainingLines -= rest.length;
  }
  return frame;
}
