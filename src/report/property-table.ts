/**
 * Renders the table in the summary of a pass (passes.ts). For each property of a model, it shows how many searches have
 * decided the property and whether random runs have checked it.
 *
 * Guarantees are the main properties, and come before the user's own. Lemmas (the role `auxiliary`) are helper
 * invariants, which come last and may share a row. The data comes from each result's ledger.
 */

import { dedupeBy, groupBy, listNames } from "../base/lists.ts";
import { formatCount } from "../base/numbers.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import { createLedger, isExamined, type LedgerEntry } from "../verdict/ledger.ts";
import { isExercisedBy } from "../verdict/vacuity.ts";
import { measureWidest, padToWidth, type TextLayout, toPrintable, wrapText } from "./parts/layout.ts";
import { getCheckMethod, listSearches, listSimulations } from "./run.ts";

/** More lemmas than this are only counted. */
export const MAX_LISTED_LEMMAS = 3;

export const formatLemmaCount = (lemmas: number): string => `${formatCount(lemmas)} lemmas (helper invariants)`;

interface PropertyTableRow {
  readonly name: string;
  /** For each property in the row, the number of searches that have decided it and could have found it violated. */
  readonly searches: readonly number[];
  /** What became of the row in the searches if none has decided it, and in the random runs. */
  readonly inSearches: string;
  readonly inRuns: string;
}

/** Returns the lines of the table. `added` names the properties that `--with` has added, which come first. */
export function renderPropertyTable(
  results: readonly ConfigurationResult[],
  added: readonly string[],
  layout: TextLayout,
): string[] {
  const entries = buildRows(results, added, layout);
  if (entries.length === 0) return [];
  const searches = listSearches(results);
  const isExhaustive = searches.every((each) => getCheckMethod(each) === "exhaustive");
  const columns = [
    {
      isShown: searches.length > 0,
      heading: isExhaustive ? "Checked exhaustively" : "Checked by a search",
      formatCell: (entry: PropertyTableRow) => formatSearchShare(entry, searches.length),
    },
    {
      isShown: searches.length < results.length,
      heading: "In random runs",
      formatCell: ({ inRuns }: PropertyTableRow) => inRuns,
    },
  ].filter(({ isShown }) => isShown);
  const renderRow = (name: string, getCell: (column: (typeof columns)[number]) => string) => {
    const cells = columns.map((column) => padToWidth(getCell(column), column.heading.length)).join("  ");
    const room = Math.max(NAME_HEADING.length, layout.width - cells.length - 2);
    const nameColumn = measureWidest([NAME_HEADING, ...listNames(entries)], room);
    const [first = "", ...rest] = wrapText(name, nameColumn);
    const line = `${padToWidth(first, nameColumn)}  ${cells}`.trimEnd();
    return [...(measureWidest([line]) <= layout.width ? [line] : wrapText(line, layout.width)), ...rest];
  };
  return [
    ...renderRow(NAME_HEADING, ({ heading }) => heading).map(layout.style.bold),
    ...entries.flatMap((entry) => renderRow(entry.name, ({ formatCell }) => formatCell(entry))),
  ];
}

const NAME_HEADING = "Property";

/** Says in how many of the searches a row was decided. A row of several lemmas has a count for each. */
function formatSearchShare({ searches: shares, inSearches }: PropertyTableRow, searches: number): string {
  const [least, most] = [Math.min(...shares), Math.max(...shares)];
  if (most === 0) return inSearches;
  if (searches === 1) return "yes";
  if (least < most) return `in ${formatCount(least)} to ${formatCount(most)} searches`;
  return `in ${formatCount(most)} of ${formatCount(searches)} searches`;
}

function buildRows(
  results: readonly ConfigurationResult[],
  added: readonly string[],
  { verbose }: TextLayout,
): PropertyTableRow[] {
  const all = collectPropertyCoverage(results);
  const modelProperties = all.filter(({ name }) => !added.includes(name));
  const lemmas = modelProperties.filter(({ role }) => role === "auxiliary");
  // Lemmas may share a row only if they agree on whether any search, and any random run, has checked them.
  const lemmaGroups = groupBy(lemmas, ({ inSearches, inRuns }) => (verbose ? "" : `${inSearches} ${inRuns}`));
  const addedProperties = all.filter(({ name }) => added.includes(name));
  return [
    ...addedProperties.map((each) => ({ ...each, name: `${each.name} (added)` })),
    ...modelProperties.filter(({ role }) => role === "guarantee"),
    ...modelProperties.filter(({ role }) => role === undefined),
    ...lemmaGroups.flatMap((group, at) =>
      verbose || group.length <= MAX_LISTED_LEMMAS ? group : mergeLemmaRows(group, at === 0),
    ),
  ].map((entry) => ({ ...entry, name: toPrintable(entry.name, 100) }));
}

function mergeLemmaRows(lemmas: readonly PropertyTableRow[], isFirst: boolean): PropertyTableRow {
  const searches = lemmas.flatMap((each) => each.searches);
  const name = isFirst ? formatLemmaCount(lemmas.length) : `${formatCount(lemmas.length)} more lemmas`;
  return { ...(lemmas[0] as PropertyTableRow), name, searches };
}

/** Returns for each property how many searches have decided it, and whether random runs have checked it. */
function collectPropertyCoverage(results: readonly ConfigurationResult[]) {
  const examineSearches = createCoverageLookup(listSearches(results));
  const examineRuns = createCoverageLookup(listSimulations(results));
  const all = dedupeBy(
    results.flatMap(({ properties }) => properties),
    ({ name }) => name,
  );
  return all.map(({ name, role }) => {
    const { count, text } = examineSearches(name);
    return { name, role, searches: [count], inSearches: text, inRuns: examineRuns(name).text };
  });
}

/** Returns a function that says in how many of the results a property could have failed and has not. */
function createCoverageLookup(results: readonly ConfigurationResult[]) {
  const ledgers = results.map(createLedger);
  // A search that has only sampled a property has not decided it.
  const records = ledgers.flatMap(({ method, records }) =>
    records.map((each) => ({ ...each, counts: method === "runs" ? isExamined(each) : each.status === "decided" })),
  );
  return (name: string) => {
    const entries = records.filter((each) => each.of === "property" && each.name === name && each.status !== "skipped");
    // Each configuration may exercise a different field of the property, so that they decide it only together.
    const count =
      entries.filter(({ counts }) => counts).length || entries.filter((each) => isExercisedBy(ledgers, each)).length;
    return { count, text: count > 0 ? "yes" : explainGap(entries) };
  };
}

function explainGap(entries: readonly LedgerEntry[]): string {
  if (entries.length === 0) return "not checked";
  return entries.every(({ status }) => status === "unexercised") ? "not exercised" : "no verdict";
}
