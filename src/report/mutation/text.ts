/** Renders the results of source mutation for the terminal. */
import { basename } from "node:path";
import { count, plural, seconds } from "../../base/numbers.ts";
import { DISMISS, type MutantResult } from "../../mutate/result.ts";
import { columnsOf, fitted, indented, type Layout, printable, wrapped } from "../parts/layout.ts";
import {
  changeOf,
  commandOf,
  commentWarnings,
  countsText,
  explanationOf,
  type Finding,
  findingsIn,
  HEADINGS,
  resultsOf,
} from "./findings.ts";
import type { SourceRun } from "./run.ts";

const MAX_FINDINGS = 10;

/** `pathOf` returns the file to which a proposed invariant is written. */
export function sourceRunText(run: SourceRun, layout: Layout, pathOf: (proposal: string) => string): string {
  const { style, width, verbose } = layout;
  const results = resultsOf(run);
  const findings = findingsIn(results);
  const shown = verbose ? findings : findings.slice(0, MAX_FINDINGS);
  const lines: string[] = [];
  for (const [status, heading] of Object.entries(HEADINGS)) {
    const own = shown.filter(([first]) => first.status === status);
    if (own.length === 0) continue;
    lines.push(...wrapped(heading, width).map(style.bold));
    for (const finding of own) lines.push(...findingLines(finding, layout, pathOf));
    lines.push("");
  }
  for (const { file, line, message } of commentWarnings(run))
    lines.push(...wrapped(`warning: ${printable(file)}:${line}: ${message}`, width).map(style.yellow));
  lines.push(...wrapped(countsText(results), width));
  lines.push(...indented(scopeOf(run, results), width, style.dim, 0));
  const hidden = findings.length - shown.length;
  const hints = [
    ...(hidden > 0 ? [`--verbose shows ${plural(hidden, "more finding")}.`] : []),
    ...(findings.length > 0 ? [`To dismiss one, write "// ${DISMISS}: reason" above it.`] : []),
  ];
  return `${[...lines, ...indented([hints.join(" ")], width, style.dim, 0)].join("\n")}\n`;
}

/** Says what was mutated, so that a missing file stands out, and how many mutants the properties themselves caught. */
function scopeOf({ plan, seconds: elapsed }: SourceRun, results: readonly MutantResult[]): string[] {
  const files = Object.keys(plan.sources).map(
    (file) => `${printable(basename(file))} (${count(results.filter((each) => each.file === file).length)})`,
  );
  const caught = results.filter((each) => each.status === "caught");
  const violating = caught.filter(({ failure }) => failure.kind === "violated").length;
  const others = `Caught by a violated property: ${count(violating)}; in another way, such as vacuity: ${count(caught.length - violating)}.`;
  return [
    `Mutated ${files.join(", ")}, checked in ${plural(plan.configurations.length, "configuration")} in ${seconds(elapsed)}.`,
    violating < caught.length ? others : "",
  ];
}

function findingLines(finding: Finding, layout: Layout, pathOf: (proposal: string) => string): string[] {
  const [first] = finding;
  if (first.status === "unexercised" && first.neverRuns) {
    const last = Math.max(...finding.map(({ start }) => start.line));
    const isRange = last > first.start.line;
    const place = `  ${printable(first.file)}:${first.start.line}${isRange ? `-${last}` : ""}  `;
    const code = isRange ? "" : `: ${printable(changeOf(first)[0], 400)}`;
    return [place + fitted(`never runs${code}`, Math.max(10, layout.width - columnsOf(place)))];
  }
  if (layout.verbose) return finding.flatMap((result) => mutantLines(result, 0, layout, pathOf));
  return mutantLines(first, finding.length - 1, layout, pathOf);
}

function mutantLines(result: MutantResult, more: number, layout: Layout, pathOf: (proposal: string) => string) {
  const { style, width, verbose } = layout;
  const others = more === 0 ? "" : ` (+${count(more)} on this line)`;
  const lines = [...titleLines(result, layout), ...indented([printable(explanationOf(result), 400) + others], width)];
  // A command is not wrapped, so that it can be copied.
  const command = commandOf(result);
  if (command !== undefined) lines.push(`    ${style.cyan(printable(command, 2000))}`);
  if (result.status !== "unnoticed" || result.proposal === undefined) return lines;
  const { about, name, code } = result.proposal;
  lines.push(...indented([printable(`proposed: ${about} (${pathOf(name)})`, 400)], width, style.green));
  return verbose ? [...lines, ...code.split("\n").map((line) => `      ${printable(line, 2000)}`.trimEnd())] : lines;
}

/** Returns the location and the change, on one line if they fit. */
function titleLines(result: MutantResult, { style, width }: Layout): string[] {
  const place = `${printable(result.file)}:${result.start.line}`;
  const [before = "", after = ""] = changeOf(result).map((code) => printable(code, 2000));
  const change = `${before} → ${after}`;
  if (columnsOf(`  ${place}  ${change}`) <= width) return [`  ${place}  ${style.yellow(change)}`];
  const room = width - "     → ".length;
  const shortened = fitted(after, Math.max(Math.floor(room / 2), room - columnsOf(before)));
  return [`  ${place}`, `    ${style.yellow(`${fitted(before, room - columnsOf(shortened))} → ${shortened}`)}`];
}
