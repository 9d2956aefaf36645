/** The report format of Stryker's mutation-testing-elements (schema version 2), whose viewer shows the source. */
import { isDismissed, type MutantResult } from "../../mutate/result.ts";
import { present } from "../parts/layout.ts";
import { commandOf, explanationOf, resultsOf } from "./findings.ts";
import type { SourceRun } from "./run.ts";

export function strykerText(run: SourceRun): string {
  const mutants = resultsOf(run).map((result, id) => ({ file: result.file, mutant: mutantOf(result, id) }));
  const files = Object.entries(run.plan.sources).map(([file, source]) => {
    const language = file.endsWith("ts") ? "typescript" : "javascript";
    return [file, { language, source, mutants: mutants.flatMap((each) => (each.file === file ? each.mutant : [])) }];
  });
  const report = {
    schemaVersion: "2",
    // The format requires thresholds, by which the viewer colours the scores. These are Stryker's defaults.
    thresholds: { high: 80, low: 60 },
    framework: { name: "Synod" },
    files: Object.fromEntries(files),
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}

function mutantOf(result: MutantResult, id: number) {
  const { mutator, replacement, start, end, dismissed } = result;
  return {
    id: String(id),
    mutatorName: mutator,
    replacement,
    location: { start, end },
    status: statusOf(result),
    statusReason: isDismissed(result) ? dismissed : present(explanationOf(result), commandOf(result)).join(": "),
  };
}

function statusOf(result: MutantResult): string {
  if (isDismissed(result)) return "Ignored";
  if (result.status === "caught") return "Killed";
  // The viewer counts "Timeout" as detected, which an undecided mutant is not.
  if (result.status === "undecided") return "Pending";
  return result.status === "unexercised" && result.neverRuns ? "NoCoverage" : "Survived";
}
