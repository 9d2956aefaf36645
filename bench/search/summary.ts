/** The table at the top of reports/bench.md, which compares Synod with SPIN and rumur. */

import { table } from "../lib/markdown.ts";
import { count, digits } from "../lib/units.ts";
import type { CheckerName } from "./checkers/checker.ts";
import type { Result } from "./race.ts";

const figuresOf = ({ figures }: Result, name: CheckerName) => figures.find(({ checker }) => checker === name);

function searchText(results: readonly Result[]): string {
  const checkers = ["plain", "synod", "diagrams", "spin", "rumur"] as const;
  const rows = results.map((result) => {
    const spin = figuresOf(result, "spin")?.cpu.median;
    const cells = checkers.map((name) => {
      const seconds = figuresOf(result, name)?.cpu.median;
      if (seconds === undefined) return "";
      return name === "spin" || !spin ? digits(seconds) : `${digits(seconds)} (${digits(seconds / spin)}x)`;
    });
    return [result.row.name, count(result.row.distinct), ...cells];
  });
  return `### Summary

CPU seconds, and in parentheses as a multiple of SPIN's. The first three columns of times are Synod's: plain
\`synod check\`, and each of its engines alone.

${table(["model", "states", "plain check", "explicit", "diagrams", "spin", "rumur"], rows)}`;
}

function editText(results: readonly Result[]): string {
  const withCompiling = (result: Result, name: CheckerName) => {
    const figures = figuresOf(result, name);
    return figures === undefined ? "" : digits(figures.preparation + figures.wall.median);
  };
  const rows = results.map((result) => [
    result.row.name,
    ...(["from source", "spin", "rumur"] as const).map((name) => withCompiling(result, name)),
  ]);
  return `### After an edit

Wall-clock seconds from a changed model to its verdict. SPIN and rumur generate and compile a verifier, which is timed
once, and Synod transpiles the model's TypeScript.

${table(["model", "synod", "spin", "rumur"], rows)}`;
}

export function summaryText(results: readonly Result[]): string {
  const compared = results.filter((result) => figuresOf(result, "spin") !== undefined);
  const edited = compared.filter((result) => figuresOf(result, "from source") !== undefined);
  const parts = [compared.length > 0 ? searchText(compared) : [], edited.length > 0 ? editText(edited) : []];
  return parts.flat().join("\n\n");
}
