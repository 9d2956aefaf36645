/** The final summary of a command that ran several configurations, and the per-model lines of the overview. */

import { count, plural, seconds, sum, withSeparators } from "../base/numbers.ts";
import { beyondAllText } from "./external.ts";
import { RESTRICTED } from "./page/survey.ts";
import {
  columnsOf,
  fitsIn,
  flowed,
  indented,
  type Layout,
  padded,
  present,
  printable,
  wrapped,
} from "./parts/layout.ts";
import {
  type AnyOutcome,
  type CommandRun,
  isFound,
  isInterrupted,
  isLeftToMerge,
  isOfRuns,
  PAST,
  type Result,
  replayIn,
  resultsIn,
  statusOf,
  verdictOn,
} from "./run.ts";
import { runsMade } from "./shortcuts.ts";

export interface Ending extends Pick<CommandRun, "command" | "exitCode" | "seconds" | "outcomes"> {
  /** The number of configurations skipped because of an interruption. */
  readonly left: number;
  /** Whether other shards have the rest of the job, so that nothing has passed yet. */
  readonly isOfShard?: boolean;
  /** Whether the output was an overview, with one line per model and only a count of its bugs. */
  readonly isOverview?: boolean;
  /** The values that were set for all configurations, unless their results show them. */
  readonly settings?: string;
  readonly skips?: readonly Skip[] | undefined;
}

/** Configurations that were skipped for the same reason, and how to include them. */
export interface Skip {
  readonly names: readonly string[];
  readonly reason: string;
  readonly hint?: string;
  readonly command?: string;
}

/** The groups of outcomes that need attention, with their colours. */
const TROUBLES = [
  ["inconclusive", "yellow"],
  ["vacuous", "yellow"],
  ["left to synod merge", "yellow"],
  ["failed", "red"],
  ["ended by an error", "red"],
] as const;

function groupOf(outcome: AnyOutcome) {
  if (!isFound(outcome)) return "ended by an error";
  const status = statusOf(outcome.result);
  if (status === "held" && replayIn(outcome.result) !== undefined)
    return outcome.result.verdict === "held" ? "replayed" : "lost";
  if (status !== "open") return status;
  if (isLeftToMerge(outcome.result)) return "left to synod merge";
  return outcome.result.inconclusive?.kind === "vacuous" ? "vacuous" : "inconclusive";
}

/** Counts results by outcome, and lists by name those that need attention. */
function tallyOf(outcomes: readonly AnyOutcome[]) {
  const namesOf = (group: string) => outcomes.filter((each) => groupOf(each) === group).map(({ name }) => name);
  const troubled = TROUBLES.map(([label, colour]) => ({ label, colour, names: namesOf(label) }));
  const held = namesOf("held").length;
  const partial = namesOf("partial").length;
  const sampled = namesOf("sampled").length;
  const caught = namesOf("caught").length;
  const replayed = namesOf("replayed").length;
  const lost = namesOf("lost").length;
  return { held, partial, sampled, caught, replayed, lost, troubled: troubled.filter(({ names }) => names.length > 0) };
}

/** Says what applies to all results, and what was skipped. After a failure, the skips do not matter. */
export function remarksText({ settings, skips = [], isOverview, exitCode }: Ending, { style, width }: Layout): string {
  const shown = verdictOn(exitCode) === "violated" ? [] : skips;
  const lines = [
    ...(isOverview && exitCode === 0
      ? wrapped("synod check <model> shows the result of each configuration", width)
      : []),
    ...shown.flatMap((skip) => skipLines(skip, width)),
  ];
  return [...(settings ? wrapped(`all with ${printable(settings, 2000)}`, width) : []), ...lines.map(style.dim)].join(
    "\n",
  );
}

/** By exit code. */
const OUTCOMES = [
  ["PASS", "green"],
  ["FAIL", "red"],
  ["ERROR", "red"],
] as const;

function wordFor({ exitCode, isOfShard }: Ending) {
  if (exitCode === 0 && isOfShard) return ["SHARD DONE", "reset"] as const;
  return OUTCOMES[exitCode] ?? ([isInterrupted(exitCode) ? "INTERRUPTED" : "INCONCLUSIVE", "yellow"] as const);
}

/** Formats the last line. If it is too long, it loses its figures, and then the names move above it. */
export function outcomeText(ending: Ending, { style, width }: Layout): string {
  const { outcomes } = ending;
  const [word, colour] = wordFor(ending);
  const troubled = tallyOf(outcomes).troubled.toReversed();
  const counts = countsOf(ending);
  const troubles = troubled.map(({ label, names }) => `${count(names.length)} ${label}`);
  const withNames = troubled.map(({ names }, at) => `${troubles[at]}: ${printable(names.join(", "), 2000)}`);
  const named = present(...withNames, counts.join(", ")).join("; ");
  const time = seconds(ending.seconds);
  const room = width - word.length - 2;
  const forms = [
    { text: named, figures: figuresOf(ending) },
    { text: named, figures: time },
    { text: [...troubles, ...counts].join(", "), figures: time },
  ];
  const form = forms.find(({ text, figures }) => fitsIn(room)(`${text}   ${figures}`));
  const lines = form
    ? [`${form.text}   ${style.dim(form.figures)}`]
    : flowed([...troubles, ...counts, time], ",", room);
  // The traces have just named the configurations that failed.
  const above = form?.text === named ? [] : withNames.filter((_, at) => troubled[at]?.label !== "failed");
  const last = `${style.bold(style[colour](word))}  ${lines.join(`\n${" ".repeat(width - room)}`)}`;
  return [...indented(above, width, style[colour], 0), last].join("\n");
}

function countsOf(ending: Pick<Ending, "command" | "outcomes" | "left">): string[] {
  const { command = "check", outcomes, left } = ending;
  const { held, partial, sampled, caught, replayed, lost } = tallyOf(outcomes);
  const searches = resultsIn(outcomes).flatMap((result) => (isOfRuns(result) ? [] : [result]));
  return present(
    held > 0 && `${count(held)} held`,
    partial > 0 && `${count(partial)} held ${RESTRICTED}${beyondAllText(searches)}`,
    sampled > 0 && `${count(sampled)} without a failure`,
    caught > 0 && `${plural(caught, "bug")} caught`,
    replayed > 0 && `${plural(replayed, "saved failure")} not reproduced`,
    lost > 0 && `${plural(lost, "saved failure")} not replayed to the end`,
    left > 0 && `${count(left)} not ${PAST[command]}`,
  );
}

function skipLines({ names, reason, hint = "", command }: Skip, width: number): string[] {
  return [
    ...wrapped(`${count(names.length)} skipped (${reason}): ${printable(names.join(", "), 2000)}`, width),
    ...indented([hint], width),
    // A command stays on one line, so that it can be copied.
    ...(command === undefined ? [] : [`${INDENT}${printable(command, 2000)}`]),
  ];
}

function figuresOf({ outcomes, seconds: elapsed, isOverview = false }: Ending): string {
  const results = resultsIn(outcomes);
  const ofRuns = results.filter(isOfRuns);
  if (ofRuns.length > 0) {
    const [seed, ...others] = new Set(ofRuns.map((result) => result.seed));
    const runs = plural(sum(ofRuns.map(runsMade)), "run");
    const steps = plural(sum(ofRuns.map((result) => result.steps)), "step");
    const seeded = `${runs}${others.length === 0 ? ` with seed ${seed}` : ""}`;
    const work = ofRuns.length < results.length ? `${statesIn(results)} and ${seeded}` : `${seeded}, ${steps}`;
    return `${work} in ${seconds(elapsed)}`;
  }
  // Mention threads if the per-model times add up to more than the elapsed time.
  const isShared = isOverview && sum(results.map((result) => result.seconds)) > elapsed;
  return `${statesIn(results)} in ${seconds(elapsed)}${isShared ? " on several threads" : ""}`;
}

function statesIn(results: readonly Result[]): string {
  const counts = results.map((result) => (isOfRuns(result) ? 0n : BigInt(result.exactDistinct ?? result.distinct)));
  const total = counts.reduce((all, each) => all + each, 0n);
  return total === 1n ? "1 state" : `${withSeparators(String(total))} states`;
}

/** Column widths that fit typical values, such as "123 held, 45 bugs caught", "12,345,678 states" and "12 min 34 s". */
const COUNTS = 24;
const STATES = 17;
const TIME = 11;

const INDENT = "    ";

/**
 * Formats a model's overview line. `column` is the width of the name column. Counts and statistics that do not fit next
 * to the name go below it.
 */
export function modelLine(
  end: Pick<Ending, "outcomes" | "left">,
  model: string,
  column: number,
  layout: Layout,
): string {
  const { style, width } = layout;
  const { held, troubled } = tallyOf(end.outcomes);
  const [first = "", ...others] = [
    ...countsOf(end),
    ...troubled.map(({ label, names }) => `${count(names.length)} ${label}`),
  ];
  const counts = [held > 0 ? first.padStart("123 held".length) : first, ...others];
  const isFailed = troubled.some(({ colour }) => colour === "red");
  const isOpen = troubled.length + end.left > 0;
  const [mark, paint] = isFailed ? ["✗", style.red] : isOpen ? ["?", style.yellow] : ["✓", style.green];
  const name = padded(`${mark} ${printable(model, 60)}`, column + 2);
  const results = resultsIn(end.outcomes);
  const states = statesIn(results);
  const time = seconds(sum(results.map((result) => result.seconds)));
  const beside = `  ${padded(counts.join(", "), COUNTS)}  `;
  const figures = `${states.padStart(STATES)}  ${time.padStart(TIME)}`;
  if (columnsOf(name + beside + figures) <= width) return `${paint(name)}${beside}${style.dim(figures)}`;
  const room = width - INDENT.length;
  const lines = flowed(counts, ",", room).map((line) => line.trimStart());
  const below = [...lines.slice(0, -1), ...flowed([...lines.slice(-1), states, time], " ·", room)];
  return [paint(name.trimEnd()), ...below.map((line) => `${INDENT}${line}`)].join("\n");
}
