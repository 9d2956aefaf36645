/** Renders the comparison with other checkers. */

import { table } from "../lib/markdown.ts";
import { count, digits, megabytes, short } from "../lib/units.ts";
import { CHECKERS } from "./checkers/index.ts";
import { type Figures, isMeasurable, type Spread } from "./figures.ts";
import type { Result } from "./race.ts";
import { summaryText } from "./summary.ts";

const METHOD = `Each run is a separate process, and the checkers in a row are interleaved. Every run found exactly the number of states
in the heading.

CPU is user plus system time. Times are medians, with the range in parentheses if there were several runs. Rates are per
CPU second. Memory is the peak of the whole process, and "net" is bytes per state after subtracting the memory used for
the smallest instance of the model. Model compilation is timed separately. SPIN rounds transition counts of 100 million
or more. See [the method](../docs/reference/comparison.md#method) for how the models were made comparable.`;

export function reportText(results: readonly Result[]): string {
  return [METHOD, howText(results), absentText(results), summaryText(results), ...results.map(resultText)]
    .filter((part) => part !== "")
    .join("\n\n")
    .concat("\n");
}

function howText(results: readonly Result[]): string {
  const names = new Set(results.flatMap(({ figures }) => figures.map(({ checker }) => checker)));
  return [...names].map((name) => `- **${name}**: ${CHECKERS[name].about}`).join("\n");
}

/** Lists each skipped checker once, even if several rows skipped it. */
function absentText(results: readonly Result[]): string {
  const reasons = new Map(results.flatMap(({ skipped }) => skipped.map(({ checker, why }) => [checker, why])));
  return [...reasons].map(([checker, why]) => `- **${checker}** was skipped: ${why}.`).join("\n");
}

const COLUMNS = [
  "",
  "CPU s",
  "wall s",
  "Synod's CPU",
  "states/s",
  "transitions",
  "transitions/s",
  "memory",
  "bytes/state",
  "net",
  "compiling s",
];

function resultText({ row, figures, skipped }: Result): string {
  const synod = figures[0];
  const lines = figures.map((each) => cells(each, synod));
  const absent = skipped.map(({ checker }) => [checker, "skipped", ...COLUMNS.slice(2).map(() => "")]);
  return `### ${row.name}: ${count(row.distinct)} states\n\n${table(COLUMNS, [...lines, ...absent])}`;
}

function cells(figures: Figures, synod: Figures | undefined): string[] {
  const { checker, cpu, wall, rss, preparation, search } = figures;
  const isSynod = figures === synod || synod === undefined;
  return [
    checker,
    spreadText(cpu),
    spreadText(wall),
    isSynod ? "" : !isMeasurable(cpu) ? "too short" : `${digits(synod.cpu.median / cpu.median)}x`,
    ...(search === undefined
      ? ["", "", ""]
      : [
          rateText(search.rates?.statesPerSecond),
          search.generated === undefined ? "" : count(search.generated),
          rateText(search.rates?.transitionsPerSecond),
        ]),
    megabytes(rss.median),
    ...(search === undefined ? ["", ""] : [digits(search.bytesPerState), digits(search.netBytesPerState)]),
    preparation < 0.05 ? "" : digits(preparation),
  ];
}

function rateText(rate: number | undefined): string {
  return rate === undefined ? "" : short(rate);
}

function spreadText({ min, median, max }: Spread): string {
  return min === max ? digits(median) : `${digits(median)} (${digits(min)}-${digits(max)})`;
}
