/** Runs one row with every installed checker and records which checkers were skipped. */

import { howToInstall, isInstalled } from "../lib/tools.ts";
import type { Checker, CheckerName } from "./checkers/checker.ts";
import { CHECKERS } from "./checkers/index.ts";
import { type Figures, figuresOf } from "./figures.ts";
import { measure } from "./measure.ts";
import type { Row } from "./suite.ts";

export interface Result {
  readonly row: Row;
  /** Synod's figures come first. */
  readonly figures: readonly Figures[];
  readonly skipped: readonly Skipped[];
}

export interface Skipped {
  readonly checker: CheckerName;
  readonly why: string;
}

export async function raced(row: Row, runs: number): Promise<Result> {
  const invited = ["synod" as const, ...row.against].map((name) => CHECKERS[name]);
  const skipped = invited.flatMap(absence);
  const present = invited.filter(({ name }) => !skipped.some(({ checker }) => checker === name));
  return { row, figures: (await measure(row, present, runs)).map(figuresOf), skipped };
}

function absence({ name, needs }: Checker): Skipped[] {
  const missing = needs.filter((tool) => !isInstalled(tool));
  return missing.length === 0 ? [] : [{ checker: name, why: missing.map(howToInstall).join(", ") }];
}
