/**
 * Renders the kill matrix of `synod mutants`, which shows the properties that catch each planted bug, as text and as
 * Markdown. A *kill* is a violated property.
 */

import { formatCount, pluralise } from "../../../base/numbers.ts";
import {
  compact,
  flowParts,
  formatLabelledNames,
  measureWidest,
  type Paint,
  padToWidth,
  type TextLayout,
  toPrintable,
  wrapIndented,
  wrapUnindented,
} from "../../../report/parts/layout.ts";
import { formatMarkdownTable } from "../../../report/parts/markup.ts";
import type { Kill } from "../planted/added-properties.ts";
import { isRowAsExpected, type MatrixRow, type PropertyCatches } from "../planted/kill-matrix.ts";

export type KillMatrix = { readonly rows: readonly MatrixRow[]; readonly catches: readonly PropertyCatches[] };

/**
 * Formats a mutant's verdict, the first property to catch it, and the results of random runs. `column` is the width of
 * the name column.
 */
export function formatMatrixRow(row: MatrixRow, column: number, { style, width }: TextLayout): string {
  const mark = isRowAsExpected(row) ? style.green("✓") : style.red("✗");
  const title = `${padToWidth(toPrintable(row.name), column)}  ${describeVerdict(row)}`;
  const remarks = flowParts([...describeOtherKills(row), ...describeRandomDetection(row)], " ·", width - 4);
  return [`${mark} ${title}`, ...wrapIndented(remarks, width, style.dim)].join("\n");
}

export const measureNameColumn = (names: readonly string[]): number => measureWidest(names, 44);

function describeVerdict({ verdict, expected = "", steps = 0, states, isComplete, kills }: MatrixRow): string {
  const extent = isComplete ? `all ${pluralise(states, "state")}` : pluralise(states, "state");
  switch (verdict) {
    case "caught":
      return `${toPrintable(expected)} after ${pluralise(steps, "step")}`;
    case "survives":
      return `survives: ${toPrintable(expected)} is not violated in ${extent}`;
    case "harmless":
      return `harmless in ${extent}`;
    case "flagged":
      return `false positive: ${kills.slice(0, 1).map(formatKill).join("")}`;
  }
}

const formatKill = ({ property, steps }: Kill): string => `${toPrintable(property)} ${steps}`;

/**
 * Summarises the other properties that catch the bug. They are named if one fails earlier than the expected property,
 * or if the bug survives.
 */
function describeOtherKills({ kills, expected, verdict, steps = 0 }: MatrixRow): string[] {
  const others = kills.filter(({ property }) => property !== expected);
  const [first] = others;
  if (expected === undefined || first === undefined) return [];
  if (verdict === "survives") return [`violated instead: ${others.map(formatKill).join(", ")}`];
  return compact(
    first.steps < steps && `caught earlier by ${formatKill(first)}`,
    `also caught by ${formatCount(others.length)} other ${others.length === 1 ? "property" : "properties"}`,
  );
}

function describeRandomDetection({ random }: MatrixRow): string[] {
  if (random === undefined) return [];
  const { method, seeds, met, runs, within, shrunk } = random;
  if (runs === undefined)
    return [`${method}: not found within ${pluralise(within, "run")} with ${seeds - met} of ${seeds} seeds`];
  return [`${method}: found after ${pluralise(runs, "run")}, shrunk to ${shrunk ?? "–"}`];
}

/**
 * Formats the totals, the mutants that need attention, and the properties that are never the only one to catch a bug.
 */
export function formatMatrixSummary({ rows, catches }: KillMatrix, { style, width }: TextLayout): string {
  const listNames = (verdict: MatrixRow["verdict"]) =>
    rows.filter((row) => row.verdict === verdict).map(({ name }) => name);
  const formatGroup = (label: string, names: readonly string[], paint: Paint) =>
    wrapUnindented([formatLabelledNames(label, names, 2000)], width, paint);
  const useless = catches.flatMap(({ property, caught }) => (caught.length === 0 ? property : []));
  const redundant = catches.flatMap(({ property, caught, alone }) =>
    caught.length > 0 && alone.length === 0 ? property : [],
  );
  return [
    `${formatCount(listNames("caught").length)} caught, ${formatCount(listNames("harmless").length)} harmless`,
    ...formatGroup("survive", listNames("survives"), style.red),
    ...formatGroup("false positive", listNames("flagged"), style.red),
    ...formatGroup("redundant: other properties catch the same bugs", redundant, style.dim),
    ...formatGroup("catch nothing", useless, style.dim),
  ].join("\n");
}

export function renderMatrixMarkdown({ rows, catches }: KillMatrix): string {
  const bugs = rows.filter(({ expected }) => expected !== undefined);
  const controls = rows.filter(({ expected }) => expected === undefined);
  const formatCode = (name: string) => `\`${toPrintable(name)}\``;
  const formatStates = ({ states, isComplete }: MatrixRow) =>
    isComplete ? `${formatCount(states)}, all` : formatCount(states);
  const formatRunsToFailure = ({ random }: MatrixRow) => {
    if (random === undefined) return "–";
    return random.runs === undefined ? `not within ${formatCount(random.within)}` : formatCount(random.runs);
  };
  const [seeds] = rows.flatMap(({ random }) => random?.seeds ?? []);
  return `# Planted bugs and the properties that catch them

Generated by \`synod mutants\`. "Steps" is the length of the counterexample. Unless the state count is marked "all",
the search was incomplete, and other properties may catch the bug at a greater depth. "Found after" is the number of
random runs until the first failure, and "shrunk" is the length of that failure after shrinking${seeds === undefined ? "" : ` (medians over ${pluralise(seeds, "seed")})`}.
Random runs cannot check whether a goal remains reachable.

${formatMarkdownTable(
  ["bug", "violates", "steps", "states", "found after", "shrunk", "caught by"],
  bugs.map((row) => [
    formatCode(row.name),
    row.expected ?? "",
    row.steps === undefined ? "**survives**" : formatCount(row.steps),
    formatStates(row),
    formatRunsToFailure(row),
    row.random?.shrunk === undefined ? "–" : formatCount(row.random.shrunk),
    row.kills.map(formatKill).join(", "),
  ]),
)}

## Controls

Controls are harmless changes, so no property should flag them.

${formatMarkdownTable(
  ["control", "states", "flagged by"],
  controls.map((row) => [formatCode(row.name), formatStates(row), row.kills.map(formatKill).join(", ") || "nothing"]),
)}

## Properties

A property that is never the only one to catch a bug either guards against bugs that are not listed here, or reports the
listed ones earlier or more clearly.

${formatMarkdownTable(
  ["property", "catches", "alone"],
  catches.map(({ property, caught, alone }) => [
    property,
    formatCount(caught.length),
    alone.map(formatCode).join(", ") || "nothing",
  ]),
)}
`;
}
