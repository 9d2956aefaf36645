/**
 * Renders the report of `synod mutants --with` as text. For each added property, it shows whether it holds in the sound
 * configurations, and which planted bugs it catches.
 */

import { listNames, sortByDescending } from "../../../base/lists.ts";
import { formatCount, pluralise } from "../../../base/numbers.ts";
import {
  compact,
  measureWidest,
  padToWidth,
  type TextLayout,
  toPrintable,
  wrapIndented,
  wrapText,
} from "../../../report/parts/layout.ts";
import { type AddedPropertySummary, isInconclusive, type TriedConfiguration } from "../planted/added-properties.ts";
import { formatList } from "./findings.ts";

/** The number of configurations that a sentence names without `--verbose`. */
const MAX_NAMED = 3;

/** Formats the summary of each property. `check` is the command with which the user runs `synod check`. */
export function formatAddedProperties(
  summaries: readonly AddedPropertySummary[],
  check: string,
  layout: TextLayout,
): string {
  return summaries.map((summary) => formatSummaryLines(summary, check, layout).join("\n")).join("\n\n");
}

/** Returns each distinct warning once, with the configurations in which it arose. */
export function formatTrialWarnings(all: readonly TriedConfiguration[], { width, verbose }: TextLayout): string[] {
  const places = new Map<string, string[]>();
  for (const { name, trial } of all) for (const each of trial.warnings) places.getOrInsert(each, []).push(name);
  return [...places].flatMap(([warning, names]) =>
    wrapText(toPrintable(`warning: ${warning}, in ${formatNames(names, verbose)}`, Number.POSITIVE_INFINITY), width),
  );
}

function formatSummaryLines(summary: AddedPropertySummary, check: string, layout: TextLayout): string[] {
  const { property, isWitness, holds, vacuous, unchecked, violations } = summary;
  const { style, width, verbose } = layout;
  const name = toPrintable(property);
  if (violations.length > 0)
    return [`${style.red("✗")} ${name}  fails without a bug`, ...formatViolationLines(summary, check, layout)];
  const sound = holds.length + vacuous.length + unchecked.length;
  // "3 sound configurations" if it holds in all of them, and otherwise "2 of 3 sound configurations".
  const extent = `${holds.length < sound ? `${formatCount(holds.length)} of ` : ""}${pluralise(sound, "sound configuration")}`;
  const verdict = sound === 0 ? "was not checked without a bug" : `${isWitness ? "is reached" : "holds"} in ${extent}`;
  const mark = isInconclusive(summary) ? style.yellow("?") : style.green(isWitness ? "◆" : "✓");
  const remarks = compact(
    summary.partial.length > 0 && `searched from a later state in ${formatCount(summary.partial.length)} of them`,
    unchecked.length > 0 && `undecided in ${formatNames(unchecked, verbose)}, where another property failed first`,
    vacuous.length > 0 && `${isWitness ? "never reached" : "vacuous"} in ${formatNames(vacuous, verbose)}`,
  );
  return [`${mark} ${name}  ${verdict}`, ...wrapIndented(remarks, width), ...formatCatchLines(summary, layout)];
}

/**
 * Formats the violations of a property that fails without a bug. Such a property gets no credit for the bugs that it
 * catches.
 */
function formatViolationLines(
  { violations }: AddedPropertySummary,
  check: string,
  { width, verbose }: TextLayout,
): string[] {
  const [first, ...others] = violations;
  if (first === undefined) return [];
  const how = first.hasBug ? ", also without its bug" : "";
  const also = formatNames(listNames(others), verbose);
  const lines = compact(
    `violated after ${pluralise(first.steps, "step")} in ${toPrintable(first.name)}${how}`,
    toPrintable(first.message),
    others.length > 0 && `also violated in ${also}`,
  );
  // A replacement function keeps a `$` in the command from being read as a pattern.
  const command = first.command.replace("synod check", () => check);
  return [...wrapIndented(lines, width), `    trace: ${toPrintable(command, Number.POSITIVE_INFINITY)}`];
}

function formatCatchLines(
  { catches, misses, undecided }: AddedPropertySummary,
  { style, width, verbose }: TextLayout,
): string[] {
  const total = catches.length + misses.length + undecided.length;
  if (total === 0) return [];
  const column = measureWidest(
    catches.map(({ name }) => toPrintable(name)),
    44,
  );
  const rows = sortByDescending(catches, countStepsEarlier).map((each) => ({
    name: padToWidth(toPrintable(each.name), column),
    comparison: describeComparison(each),
  }));
  const fits = rows.every(({ name, comparison }) => `      ${name}  ${comparison}`.length <= width);
  const undecidedNote = `it may also catch ${formatNames(undecided, verbose)}, where the search stopped early`;
  return [
    `    catches ${formatCount(catches.length)} of ${pluralise(total, "planted bug")}`,
    ...rows.flatMap(({ name, comparison }) =>
      fits ? `      ${name}  ${comparison}` : [`      ${name.trimEnd()}`, `        ${comparison}`],
    ),
    ...wrapIndented(undecided.length === 0 ? [] : [undecidedNote], width, style.dim),
  ];
}

type CaughtBug = AddedPropertySummary["catches"][number];

/** Returns how many steps earlier than the model's own properties a bug is caught. */
const countStepsEarlier = ({ steps, existing }: CaughtBug): number =>
  (existing?.steps ?? Number.MAX_SAFE_INTEGER) - steps;

function describeComparison(caught: CaughtBug): string {
  const length = pluralise(caught.steps, "step");
  if (caught.existing === undefined) return `${length}, and no other property fails`;
  const [lead, other] = [countStepsEarlier(caught), toPrintable(caught.existing.property)];
  if (lead === 0) return `${length}, the same as ${other}`;
  return `${length}, ${formatCount(Math.abs(lead))} ${lead > 0 ? "earlier" : "later"} than ${other}`;
}

function formatNames(names: readonly string[], verbose = false): string {
  const isWhole = verbose || names.length <= MAX_NAMED + 1;
  return formatList(
    names.map((name) => toPrintable(name)),
    isWhole ? names.length : MAX_NAMED,
  );
}
