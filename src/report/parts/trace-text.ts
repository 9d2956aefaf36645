/**
 * Renders a trace so that it fits on one screen: the verdict first, then the node, event and state changes of each
 * step.
 */

import { memoised } from "../../base/memo.ts";
import { plural } from "../../base/numbers.ts";
import { quoted } from "../../base/shell.ts";
import { actsOn } from "../../define/event-kinds.ts";
import { afterwardsIn, type Evidence, type Section } from "../../define/evidence.ts";
import type { ParameterValue } from "../../define/parameters.ts";
import { outcomeTexts, sentText } from "../../trace/change-text.ts";
import { eventWords, timeText } from "../../trace/describe.ts";
import { stepsCitedIn } from "../../trace/earlier-steps.ts";
import { inLanes, type Lane, laneName, lanesIn, letterOf } from "../../trace/lanes.ts";
import { type Replay, type ReplayedStep, retimedText } from "../../trace/replay.ts";
import { dueText } from "../../trace/timers.ts";
import { breakTexts, causeTexts } from "../explanation.ts";
import type { Explanation } from "../page/picture.ts";
import { abstractStepLines } from "./abstract-steps.ts";
import { effectiveIn, type SetOrDrawn } from "./effective.ts";
import { gapText, keySteps, type Mentions, SCREEN } from "./key-steps.ts";
import type { Layout, Paint, Style } from "./layout.ts";
import { columnsOf, fitted, flowed, indented, PAGE, padded, present, printable, widest, wrapped } from "./layout.ts";
import { foldAt, mostVaried } from "./repetitions.ts";
import type { ShownRuns } from "./shown-runs.ts";
import { type Listed, leastRoomFor, sourceTexts, withSources } from "./source-lines.ts";

const COLOURS = { "✓": "green", "◆": "green", "✗": "red", "?": "yellow", "◇": "yellow", "·": "reset" } as const;

/** The symbol for a verdict, or for a reached or unreached witness. */
export type Mark = keyof typeof COLOURS;

export const inColour = (mark: Mark, text: string, style: Style): string => style[COLOURS[mark]](text);

export interface TraceView extends Pick<Replay, "start" | "steps" | "loop" | "retimed"> {
  readonly mark: Mark;
  readonly property: string;
  readonly model: string;
  /** How the run ends, such as `violated after 7 steps`. */
  readonly ending: string;
  readonly evidence?: Partial<Evidence> | undefined;
  readonly explanation?: Explanation | undefined;
  /** The source location of an exception. */
  readonly thrownAt?: string | undefined;
  /** Whether the run ends in an error rather than a violation. */
  readonly isError?: boolean;
  readonly notes?: readonly string[];
  /** Commands and file paths, keyed by label, such as `replay`. */
  readonly commands?: Readonly<Record<string, string | undefined>>;
}

/** The layout of an output that may show several failures. */
export interface Screen extends Layout {
  /** If this is given, a run that another configuration has shown is not repeated. */
  readonly shown?: ShownRuns;
}

/** Every abridgement also folds repeated steps. */
interface Abridgement {
  /** How many of the last steps keep their changes. */
  readonly detailedSteps?: number;
  /** How many lines a section after the trace keeps, unless it has shorter versions. */
  readonly lines: number;
  /** The index of the shorter version. */
  readonly version: number;
}

/**
 * A failure of `recovers` has a trace, a loop and a state. These are tried in turn until it fits on a screen. The state
 * shows why the run is stuck, so it is shortened last, and may overflow the screen.
 */
const ABRIDGEMENTS: readonly Abridgement[] = [
  { lines: 8, version: 0 },
  { detailedSteps: 1, lines: 6, version: 0 },
  { detailedSteps: 1, lines: 6, version: 1 },
  { detailedSteps: 0, lines: 4, version: 1 },
];

export function traceText(view: TraceView, options: Screen): string {
  const { style, width, verbose = false } = options;
  const { mark, property, model, ending, evidence, explanation, start, thrownAt } = view;
  const { steps, loop, retimed, notes = [], commands = {} } = view;
  const { cause } = explanation ?? {};
  // The properties that fail earlier point towards the cause, which is of no use once that is known.
  const breaks = cause?.isSufficient && !verbose ? [] : (explanation?.breaks ?? []);
  const marked = [...breaks, ...(cause ? [cause] : []), { step: (loop ?? 0) + 1 }].flatMap(({ step }) => step ?? []);
  const cited = stepsCitedIn(evidence?.message ?? "");
  const title = flowed([`${mark} ${printable(property, 60)}`, printable(model), printable(ending)], " ", width - 2);
  const runWith = (abridgement?: Abridgement) => [
    ...stepLines(steps, options, verbose ? undefined : { marked, cited }, abridgement),
    ...(loop === undefined || steps.length === 0 ? [] : [repetitionText(steps.length, loop)]),
    ...abstractStepLines(evidence?.details, steps.length, options),
    ...afterwardsLines(afterwardsIn(evidence?.details), options, abridgement),
  ];
  const beginning = indented([start === undefined ? "" : printable(startText(start))], width);
  const timers = hanging(printable(initialTimersText(steps), 240), width);
  const reason = [
    ...(breaks.length > 1
      ? breakTexts(breaks).flatMap((text, at) => hanging(text, width, at === 0 ? style.bold : String))
      : indented([printable(evidence?.message ?? "")], width, style.bold)),
    ...beginning,
    ...timers,
    ...(cause === undefined || breaks.length < 2 ? [] : [""]),
    ...(cause === undefined ? [] : causeTexts(cause).flatMap((text) => hanging(text, width))),
  ];
  const footer = [
    // Keep the location on one line so that terminals can turn it into a link.
    ...(thrownAt === undefined ? [] : [`    thrown at ${printable(thrownAt)}`]),
    ...indented([retimed === undefined ? "" : printable(retimedText(retimed), 600)], width, style.yellow),
    ...noteLines(notes, style, width),
    ...Object.entries(commands).flatMap(([purpose, command]) => commandLines(purpose, command, width)),
  ];
  const room = SCREEN - [...title, ...reason, "", "", ...footer].length;
  const mayAbridge = !verbose && evidence?.details?.continuation !== undefined;
  let run = runWith();
  for (const abridgement of mayAbridge ? ABRIDGEMENTS : []) if (run.length > room) run = runWith(abridgement);
  const reference = options.shown?.referenceFor(view, { reason, run: [...beginning, ...timers, ...run] }, width);
  return [
    ...title.map((line, index) => `${index === 0 ? "" : "  "}${inColour(mark, line, style)}`),
    ...(reference ?? [...reason, "", ...run, ...(steps.length > 0 ? [""] : [])]),
    ...footer,
  ]
    .join("\n")
    .trimEnd();
}

/** Wraps text with a hanging indent. */
function hanging(text: string, width: number, paint: Paint = String): string[] {
  const lines = text === "" ? [] : wrapped(printable(text), width - 6);
  return lines.map((line, at) => `${at === 0 ? "    " : "      "}${paint(line)}`);
}

/** Describes a run's length in a phrase that can follow a verdict, such as `after 7 steps`. */
export function lengthText({ steps, loop }: Pick<Replay, "loop"> & { readonly steps: readonly unknown[] }): string {
  if (loop === 0 && steps.length === 0) return "by a run in which nothing happens";
  const after = `after ${plural(steps.length, "step")}`;
  if (loop === undefined) return after;
  if (loop === steps.length) return `by a run that ends ${after}`;
  return `by a run that repeats steps ${loop + 1} to ${steps.length}`;
}

export const startText = (start: string): string => `begins with ${start}`;

/**
 * Names the timers that run from the beginning. Those that several nodes have with the same duration are named once.
 */
function initialTimersText([first]: readonly ReplayedStep[]): string {
  const nodes = new Map<string, string[]>();
  for (const span of first?.timers ?? [])
    if (span.startedIn === 0) memoised(nodes, `${span.timer} (${dueText(span)})`, () => []).push(span.node);
  const texts = [...nodes].map(([timer, all]) => `${timer} at ${all.join(", ")}`);
  return texts.length === 0 ? "" : `running from the start: ${texts.join("; ")}`;
}

/** Formats one parameter. Spaces separate parameters, so a value that contains one is quoted. */
export function settingText(name: string, value: ParameterValue): string {
  return `${name}=${typeof value === "string" && /\s/.test(value) ? quoted(value) : value}`;
}

export function settingsText(parameters: Readonly<Record<string, ParameterValue>>): string {
  return Object.entries(parameters)
    .map(([name, value]) => settingText(name, value))
    .join(" ");
}

/** The maximum length of the parameter list, which is about two lines. */
const MOST_SETTINGS = 160;

/**
 * Formats parameters in the syntax of `--set`. If there are many, only those that differ from their defaults are
 * listed.
 */
export function briefSettings(given: SetOrDrawn): string {
  const { parameters, changed } = effectiveIn(given);
  const all = settingsText(parameters);
  if (all === "") return "";
  // The omitted parameters count too, so that omitting one never makes the list longer.
  if (changed === undefined || settingsText(given.parameters).length <= MOST_SETTINGS) return `with ${all}`;
  return `with ${settingsText(changed) || "the default parameters"}`;
}

/** Puts the notes on one line if they fit, and on separate lines otherwise. */
function noteLines(notes: readonly string[], style: Style, width: number): string[] {
  const texts = present(...notes).map((note) => printable(note, 1000));
  const oneLine = texts.join(" · ");
  return indented(columnsOf(oneLine) <= width - 4 ? [oneLine] : texts, width, style.dim);
}

/** Commands are never wrapped. A long one starts at the left margin so that it can be pasted unchanged. */
export function commandLines(purpose: string, command: string | undefined, width: number): string[] {
  if (command === undefined) return [];
  const line = `    ${purpose}: ${command}`;
  return line.length <= width ? [line] : [`    ${purpose}:`, command];
}

/** The maximum number of steps to show in a section after the trace, and of characters for each. */
const AFTERWARDS = 12;
const LONGEST_AFTERWARDS = 210;
const LONGEST_ABRIDGED = 120;

function afterwardsLines(sections: readonly Section[], layout: Layout, abridgement?: Abridgement): string[] {
  if (sections.length === 0) return [];
  if (abridgement === undefined) return ["", ...sections.flatMap((section) => sectionLines(section, layout))];
  const abridged = sections.flatMap((section) => {
    const { title, lines, summary, shorter } = section;
    if (shorter !== undefined) return sectionLines(section, layout, abridgement.version);
    const heading = `    ${fitted(printable(present(title, summary).join(" ")), layout.width - 4)}`;
    if (summary !== undefined) return [heading];
    const kept = mostVaried(lines, abridgement.lines);
    return [heading, ...kept.flatMap((text) => itemLines(printable(text, LONGEST_ABRIDGED), layout.width))];
  });
  return [layout.style.dim("      (abridged; --verbose shows more)"), ...abridged];
}

function sectionLines(section: Section, { width, verbose }: Layout, version = 0): string[] {
  const { title, summary, shorter } = section;
  if (summary !== undefined && !verbose) return hanging(`${title} ${summary}`, width);
  const longest = shorter === undefined ? LONGEST_AFTERWARDS : Number.POSITIVE_INFINITY;
  const texts = verbose ? section.lines : briefLines(section, version);
  return [...hanging(title, width), ...texts.flatMap((text) => itemLines(printable(text, longest), width))];
}

const itemLines = (text: string, width: number): string[] =>
  wrapped(text, width - 8).map((line, at) => `${at === 0 ? "      " : "        "}${line}`);

/** A long list of steps loses its middle, since its end shows where the run gets stuck. */
function briefLines({ lines, shorter }: Section, version: number): readonly string[] {
  if (shorter !== undefined) return shorter[version] ?? lines;
  const left = lines.length - AFTERWARDS;
  return left > 1 ? lines.toSpliced(AFTERWARDS / 4, left, `… ${left} more`) : lines;
}

function repetitionText(steps: number, loop: number): string {
  return loop === steps ? "   ■  no further steps" : `   ↺  repeats forever from step ${loop + 1}`;
}

/** The width of the step number column. */
const NUMBER = 4;
const GAP = "  ";
/** The maximum length of a name. */
const NAME = 60;
/** The indentation of changes that are printed on their own lines, not counting the column of times. */
const BELOW = 9;
/** The maximum length of the description of an event. A crash that interrupts a step has twice as much room. */
const EVENT = 160;
/** Starts a line about the abstract state. It is a comment, so a scenario may include it. */
const COMMENT = "# ";
/** The minimum width of a column in which long changes are wrapped. */
const NARROWEST = 60;
/** The maximum fractions of a line used by an event without changes, and by an actor. */
const EVENT_SHARE = 0.6;
const WHO_SHARE = 0.5;

/** The minimum number of consecutive steps worth eliding. */
const FEWEST = 4;

/** Formats steps as a table of number, time, actor, event and changes. */
function stepLines(
  steps: readonly ReplayedStep[],
  layout: Layout,
  mentions?: Mentions,
  abridgement?: Abridgement,
): string[] {
  const detailed = abridgement?.detailedSteps ?? steps.length;
  const selected = mentions && keySteps(steps, mentions);
  const isWhole = selected === undefined;
  const isShown = selected ?? steps.map(() => true);
  const wholeRowOf = rowMakerFor(steps, layout);
  const rowOf = (step: ReplayedStep, at: number): Row => {
    const row = wholeRowOf(step, at);
    const isKey = isWhole || at === steps.length - 1 || mentions?.marked.includes(at + 1);
    if (at >= steps.length - detailed) return isKey ? row : clipped(row, layout);
    return { ...row, what: fitted(row.what, layout.width - columnsOf(row.start)), changes: [] };
  };
  /** The rows to print, and the descriptions of the gaps between them. */
  const entries: (Row | string)[] = [];
  for (let at = 0; at < steps.length; ) {
    const fold = abridgement && isWhole ? foldAt(steps, at, mentions?.marked ?? []) : undefined;
    if (fold !== undefined) {
      entries.push(fold.text);
      at += fold.length;
    }
    const next = isShown.indexOf(true, at);
    const isGap = next - at >= FEWEST;
    if (isGap) entries.push(gapText(steps.slice(at, next)));
    else entries.push(...steps.slice(at, next + 1).map((step, offset) => rowOf(step, at + offset)));
    at = isGap ? next : next + 1;
  }
  const printed = entries.filter((entry) => typeof entry !== "string");
  const column = columnFor(printed, layout);
  const listed = entries.map((entry): Listed => {
    if (typeof entry !== "string") return { lines: linesOf(entry, column, layout), source: entry.source };
    return { lines: [`${"…".padStart(NUMBER)}${GAP}${entry}`] };
  });
  const printedSteps = printed.map(({ step }) => step);
  return [...legendLines(printedSteps, layout), ...withSources(listed, layout)];
}

/** Gives the event and its changes one line each, because values grow large in a long run. */
function clipped(row: Row, { width }: Layout): Row {
  const all = row.changes.join("; ");
  const changes = columnsOf(all) > width - row.below ? [fitted(all, width - row.below - 1)] : row.changes;
  return { ...row, what: fitted(row.what, width - columnsOf(row.start)), changes };
}

interface Row {
  readonly step: ReplayedStep;
  /** The step number, time and actor, padded to the column width. */
  readonly start: string;
  /** The indentation of changes that are printed below the event. */
  readonly below: number;
  readonly what: string;
  readonly changes: readonly string[];
  readonly abstract: readonly string[];
  readonly source: string | undefined;
}

/**
 * Chooses one layout for the whole trace. Returns the column in which all changes start beside their events, or
 * undefined if they are better placed below them.
 */
function columnFor(rows: readonly Row[], layout: Layout): number | undefined {
  const widestOf = (some: readonly Row[]) => some.reduce((most, row) => Math.max(most, eventWidthOf(row)), 0);
  const changing = rows.filter(({ changes, abstract }) => changes.length + abstract.length > 0);
  const roomy = Math.min(widestOf(rows) + 3, Math.floor(layout.width * EVENT_SHARE));
  const column = Math.max(roomy, widestOf(changing) + GAP.length);
  const fits = ({ changes, abstract, source }: Row) => {
    const room = layout.width - leastRoomFor(source) - column;
    const semicolon = changes.length + abstract.length > 1 ? 1 : 0;
    return room >= NARROWEST || widest([...changes, ...abstract.map((text) => COMMENT + text)]) + semicolon <= room;
  };
  const heightWith = (place: number | undefined) =>
    changing.reduce((sum, row) => sum + linesOf(row, place, layout).length, 0);
  return changing.every(fits) && heightWith(column) <= heightWith(undefined) ? column : undefined;
}

const eventWidthOf = ({ start, what }: Row): number => columnsOf(start + what);

function linesOf(row: Row, column: number | undefined, { style, width }: Layout): string[] {
  const { start, below, what, changes, abstract, source } = row;
  const indent = " ".repeat(columnsOf(start));
  const event = wrapped(what, width - indent.length).map((line, at) => `${at === 0 ? start : indent}${line}`.trimEnd());
  const room = column === undefined ? width - below : width - leastRoomFor(source) - column;
  const margin = " ".repeat(column ?? below);
  const own = flowed(changes, ";", room).map((line) => style.cyan(line));
  const comments = flowed(abstract, ";", room - COMMENT.length).map((line) => margin + style.yellow(COMMENT + line));
  const [first, ...rest] = own;
  if (column === undefined || first === undefined) return [...event, ...own.map((line) => margin + line), ...comments];
  return [padded(event.join(""), column) + first, ...rest.map((line) => margin + line), ...comments];
}

/** The columns are as wide as all steps need, but only those that are printed are formatted. */
function rowMakerFor(steps: readonly ReplayedStep[], layout: Layout): (step: ReplayedStep, index: number) => Row {
  const actors = actorsOf(steps).map((actor) => fitted(actor, Math.floor(layout.width * WHO_SHARE)));
  const column = widest(actors);
  const times = steps.map(({ at }) => (at === undefined ? "" : timeText(at) + GAP));
  const timeColumn = widest(times);
  const sources = sourceTexts(steps.map(({ calledAt }) => calledAt));
  return (step, index) => {
    const { what, details } = eventWords(inLanes(step.shown, step.lanes));
    const number = String(index + 1).padStart(NUMBER);
    return {
      step,
      start: number + GAP + padded(times[index] ?? "", timeColumn) + padded(actors[index] ?? "", column) + GAP,
      below: BELOW + timeColumn,
      what: `${printable(`${what} ${details}`.trim(), "within" in step.shown ? 2 * EVENT : EVENT)}${sentText(step)}`,
      changes: outcomeTexts(step, layout),
      abstract: step.history?.abstract ?? [],
      source: sources[index],
    };
  };
}

/** Pads the senders so that the arrows line up. */
function actorsOf(steps: readonly ReplayedStep[]): string[] {
  const actors = steps.map(({ shown, lanes = {} }) => {
    const { who } = eventWords(shown);
    const from = actsOn(shown, "link") ? shown.peer : "from" in shown ? shown.from : undefined;
    if (from === undefined) return { sender: "", rest: printable(who, NAME) + laneMark(lanes.node) };
    const rest = laneName(printable(who.slice(from.length), NAME), lanes.node);
    return { sender: printable(from, NAME) + laneMark(lanes.from), rest };
  });
  const column = widest(actors.map(({ sender }) => sender));
  return actors.map(({ sender, rest }) => (sender === "" ? rest : padded(sender, column) + rest));
}

/** The maximum number of dots before the letter of a lane. */
const DOTS = 6;

/** Returns `·a`, `··b` and so on, so that the letters of each lane form a column of their own. */
function laneMark(lane: Lane | undefined): string {
  return lane === undefined ? "" : "·".repeat(Math.min(lane.index + 1, DOTS)) + letterOf(lane.index);
}

/** Names the request in each lane, with one entry per node. The lines are comments, so a scenario may include them. */
function legendLines(steps: readonly ReplayedStep[], { style, width }: Layout): string[] {
  const lanes = lanesIn(steps);
  const start = `${"#".padStart(NUMBER)}${GAP}`;
  return [...new Set(lanes.map(({ node }) => node))].flatMap((node) => {
    const entries = lanes
      .filter((lane) => lane.node === node)
      .map(({ name, requests }) => `${printable(name, NAME)} = ${printable(requests.join(", "), NAME)}`);
    return flowed(entries, ";", width - start.length).map((line) => style.dim(start + line));
  });
}

/**
 * Formats the steps of a run as the plain-text table used in reports, with the number, node, event and changes of each
 * step.
 */
export function stepsText(steps: readonly ReplayedStep[], columns = 80): string {
  return stepLines(steps, { ...PAGE, width: columns }).join("\n");
}
