/**
 * Renders the end of a command's terminal output: closing remarks and the last line, which has the overall verdict and
 * counts the configurations by outcome. It also renders the overview of several models, with one line for each.
 */

import { listNames } from "../base/lists.ts";
import { addSeparators, formatCount, formatSeconds, pluralise, sum } from "../base/numbers.ts";
import { countRunsMade } from "../random/simulate/results/result.ts";
import { isLeftToMerge } from "../verdict/ledger.ts";
import {
  compact,
  fitsIn,
  formatLabelledNames,
  narrowLayout,
  type TextLayout,
  toPrintable,
  wrapBesideLabel,
  wrapIndented,
  wrapText,
  wrapUnindented,
} from "./parts/layout.ts";
import { paintByMark } from "./parts/trace-text.ts";
import {
  type AnyOutcome,
  type CommandRun,
  getOverallVerdict,
  getResultStatus,
  isCompleted,
  isInterrupted,
  listResults,
  listSearches,
  listSimulations,
  PAST_TENSE,
} from "./run.ts";

export interface FinalSummary extends Pick<CommandRun, "command" | "exitCode" | "seconds" | "outcomes"> {
  /** The number of configurations skipped because of an interruption. */
  readonly left: number;
  /** Whether this command ran only one shard of the job, so that nothing has passed until the shards are merged. */
  readonly isOfShard?: boolean;
  /** Whether the output was an overview, with one line per model and only a count of its bugs. */
  readonly isOverview?: boolean;
  /** The parameter values that were set for all configurations, unless their results show them. */
  readonly settings?: string;
  readonly skips?: readonly SkippedConfigurations[] | undefined;
}

/** Configurations that were skipped for the same reason, and how to include them. */
export interface SkippedConfigurations {
  readonly names: readonly string[];
  readonly reason: string;
  readonly hint?: string;
  readonly command?: string;
}

/** The groups of outcomes that need attention, with their colours. */
const PROBLEM_GROUPS = [
  ["inconclusive", "yellow"],
  ["vacuous", "yellow"],
  ["left to synod merge", "yellow"],
  ["failed", "red"],
  ["ended by an error", "red"],
] as const;

/**
 * Returns the group in which an outcome is counted: a `ResultStatus` or a problem group. The replay of a saved failure
 * counts as `replayed` if it no longer fails, and as `lost` if it cannot be replayed to the end.
 */
function classifyOutcome(outcome: AnyOutcome) {
  if (!isCompleted(outcome)) return "ended by an error";
  const status = getResultStatus(outcome.result);
  if (status === "held" && outcome.result.replayOf !== undefined)
    return outcome.result.verdict === "held" ? "replayed" : "lost";
  if (status !== "open") return status;
  if (isLeftToMerge(outcome.result)) return "left to synod merge";
  return outcome.result.inconclusive?.kind === "vacuous" ? "vacuous" : "inconclusive";
}

/** Lists by name the outcomes that need attention. */
function listProblemGroups(outcomes: readonly AnyOutcome[]) {
  const groups = Object.groupBy(outcomes, classifyOutcome);
  return PROBLEM_GROUPS.flatMap(([label, colour]) =>
    groups[label] ? { label, colour, names: listNames(groups[label]) } : [],
  );
}

/** Says what applies to all results, and what was skipped. After a failure, the skips do not matter. */
export function renderFinalRemarks(
  { settings, skips = [], isOverview, exitCode }: FinalSummary,
  layout: TextLayout,
): string {
  const { style, width } = narrowLayout(layout);
  const shown = getOverallVerdict(exitCode) === "violated" ? [] : skips;
  const hint =
    isOverview && exitCode === 0 && "synod check <model> shows its sizes, its properties and what is not covered";
  return [
    ...wrapUnindented(compact(settings && `all with ${toPrintable(settings, 2000)}`), width),
    ...wrapUnindented(compact(hint), width, style.dim),
    ...shown.flatMap((skip) => renderSkipped(skip, width)).map(style.dim),
  ].join("\n");
}

/** The word and colour of the last line, indexed by exit code. */
const EXIT_LABELS = [
  ["PASS", "green"],
  ["FAIL", "red"],
  ["ERROR", "red"],
] as const;

function getExitLabel({ exitCode, isOfShard }: FinalSummary) {
  if (exitCode === 0 && isOfShard) return ["SHARD DONE", "reset"] as const;
  if (isInterrupted(exitCode)) return ["INTERRUPTED", "yellow"] as const;
  return EXIT_LABELS[exitCode] ?? (["INCONCLUSIVE", "yellow"] as const);
}

/** Stands in for the elapsed time when the line is measured, so that the layout does not depend on the real time. */
const LONGEST_TIME = "12 min 34 s";

/**
 * Formats the last line, which scripts expect to begin with the verdict. If the line is too long, the totals are
 * dropped first. Then the names of configurations, and the counts that do not fit, move to lines above it.
 */
export function renderFinalVerdict(summary: FinalSummary, layout: TextLayout): string {
  const { style, width } = summary.exitCode === 0 ? narrowLayout(layout) : layout;
  const [word, colour] = getExitLabel(summary);
  const problemGroups = listProblemGroups(summary.outcomes).toReversed();
  const counts = formatCounts(summary, summary.exitCode === 0);
  const namedProblems = problemGroups.map(({ label, names }) =>
    formatLabelledNames(`${formatCount(names.length)} ${label}`, names, 2000),
  );
  const countedProblems = problemGroups.map(
    ({ label, names }) => `${pluralise(names.length, "configuration")} ${label}`,
  );
  const fitsWithTime = (text: string) => fitsIn(width)(`${word}  ${text}   ${LONGEST_TIME}`);

  // Prefer the text that names the configurations. Otherwise only count them, and keep the counts that fit.
  const fullText = compact(...namedProblems, counts.join(", ")).join("; ");
  const parts = fitsWithTime(fullText) ? [fullText] : [...countedProblems, ...counts];
  const fittingParts = parts.filter((_, at) => fitsIn(width)(`${word}  ${parts.slice(0, at + 1).join(", ")}`));
  const [shortest = ""] = [...countedProblems, ...formatCounts(summary, false)];
  const text = fittingParts.join(", ") || shortest;
  const overflow = parts.slice(fittingParts.length).filter((part) => part !== text);

  const figures = compact(
    fitsWithTime(`${fullText}${formatTotals(summary)}, `) && formatTotals(summary),
    formatSeconds(summary.seconds),
  );
  const verdict = wrapBesideLabel(word, text, width)
    .join("\n")
    .replace(word, style.bold(style[colour](word)));
  const lastLine = fitsWithTime(text) ? `${verdict}   ${style.dim(figures.join(", "))}` : verdict;
  // Names that did not fit go above the last line, except for the failures, which their traces have just named.
  const above = text === fullText ? [] : namedProblems.filter((_, at) => problemGroups[at]?.label !== "failed");
  return [
    ...wrapUnindented(above, width, style[colour]),
    ...wrapUnindented([overflow.join(", ")], width),
    lastLine,
  ].join("\n");
}

/** Counts the outcomes that need no attention. The words `no violation` are used only if `isPass` is set. */
function formatCounts(summary: Pick<FinalSummary, "command" | "outcomes" | "left">, isPass: boolean): string[] {
  const { command = "check", outcomes, left } = summary;
  const { held = [], partial = [], sampled = [], caught, replayed, lost } = Object.groupBy(outcomes, classifyOutcome);
  const passCount = held.length + partial.length + sampled.length;
  // `expected` names the property that a planted bug must violate.
  const passes = listResults(outcomes).filter(({ asExpected, expected }) => asExpected && expected === undefined);
  const runs = sum(listSimulations(passes).map(countRunsMade));
  const formatSearches = ({ length: many }: readonly AnyOutcome[], kind: string) =>
    many > 0 && `${formatCount(many)} ${kind} search${many === 1 ? "" : "es"}`;
  const work = compact(
    formatSearches(held, "exhaustive"),
    formatSearches(partial, "restricted"),
    runs > 0 && pluralise(runs, "random run"),
  );
  const passed = isPass ? `no violation in ${work.join(" and ")}` : `${formatCount(passCount)} passed`;
  return compact(
    passCount > 0 && passed,
    caught && `${pluralise(caught.length, "planted bug")} caught`,
    replayed && `${pluralise(replayed.length, "saved trace")} no longer failing`,
    lost && `${pluralise(lost.length, "saved failure")} not replayed to the end`,
    left > 0 && `${formatCount(left)} not ${PAST_TENSE[command]}`,
  );
}

function renderSkipped({ names, reason, hint = "", command }: SkippedConfigurations, width: number): string[] {
  return [
    ...wrapText(`${formatCount(names.length)} skipped (${reason}): ${toPrintable(names.join(", "), 2000)}`, width),
    ...wrapIndented([hint], width),
    // A command stays on one line, so that it can be copied.
    ...compact(command && `    ${toPrintable(command, 2000)}`),
  ];
}

/** Formats the total number of states, and the seed if all random runs share one. */
function formatTotals({ outcomes }: FinalSummary): string {
  const results = listResults(outcomes);
  const counts = listSearches(results).map((each) => BigInt(each.exactDistinct ?? each.distinct));
  const states = counts.reduce((all, each) => all + each, 0n);
  const seeds = new Set(listSimulations(results).map(({ seed }) => seed));
  return compact(
    counts.length > 0 && `${addSeparators(String(states))} ${states === 1n ? "state" : "states"}`,
    seeds.size === 1 && `seed ${[...seeds]}`,
  ).join(", ");
}

/** Formats a model's overview line. `column` is the width of the name column. */
export function renderModelLine(
  summary: Pick<FinalSummary, "outcomes" | "left">,
  model: string,
  column: number,
  layout: TextLayout,
) {
  const { style, width } = narrowLayout(layout);
  const problemGroups = listProblemGroups(summary.outcomes);
  const isFailed = problemGroups.some(({ colour }) => colour === "red");
  // A model that is gone has only its saved failures, and nothing of it was checked.
  const isOpen =
    problemGroups.length + summary.left > 0 || summary.outcomes.every((each) => classifyOutcome(each) === "lost");
  const markWithoutFailure = isOpen ? "?" : "✓";
  const mark = isFailed ? "✗" : markWithoutFailure;
  const counts = [
    ...problemGroups.map(({ label, names }) => `${formatCount(names.length)} ${label}`),
    ...formatCounts(summary, !isOpen),
  ];
  const lines = wrapBesideLabel(`${mark} ${toPrintable(model, 60)}`, counts.join(", "), width, column + 2);
  return lines.join("\n").replace(mark, paintByMark(mark, mark, style));
}
