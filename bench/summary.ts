/** The table at the top of reports/bench.md, which compares Synod with SPIN and rumur. */
import type { CheckerName } from "./checkers/checker.ts";
import { columnsOf, table } from "./markdown.ts";
import type { Result } from "./race.ts";
import { count, digits } from "./units.ts";

const figuresOf = ({ figures }: Result, name: CheckerName) => figures.find(({ checker }) => checker === name);

/** Formats the median CPU time of a checker, and the ratio of Synod's to it. */
function versus(result: Result, name: CheckerName, synod: CheckerName): string {
  const [own, other] = [synod, name].map((each) => figuresOf(result, each)?.cpu.median);
  if (other === undefined) return "";
  return own === undefined || name === synod ? digits(other) : `${digits(other)} (${digits(own / other)}x)`;
}

function searchText(results: readonly Result[]): string {
  const rows = results.map((result) => [
    result.row.name,
    count(result.row.distinct),
    versus(result, "synod", "synod"),
    versus(result, "spin", "synod"),
    versus(result, "rumur", "synod"),
    versus(result, "diagrams", "diagrams"),
  ]);
  return `## Summary

CPU seconds of the search on one thread. In parentheses is the time of Synod's explicit search as a multiple of the other
checker's.

${table(columnsOf("model", "states", "synod", "spin", "rumur", "diagrams"), rows)}`;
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
  return `## After an edit

Wall-clock seconds from a changed model to its verdict. SPIN and rumur generate and compile a verifier, which is timed
once, and Synod transpiles the model's TypeScript.

${table(columnsOf("model", "synod", "spin", "rumur"), rows)}`;
}

export function summaryText(results: readonly Result[]): string {
  const compared = results.filter((result) => figuresOf(result, "spin") !== undefined);
  const edited = compared.filter((result) => figuresOf(result, "from source") !== undefined);
  const parts = [compared.length > 0 ? searchText(compared) : [], edited.length > 0 ? editText(edited) : []];
  return parts.flat().join("\n\n");
}
