/** The progress that a task reports, in whichever thread it runs. */
import type { Progressing } from "../analysis/result.ts";
import type { Checkable } from "../define/model.ts";
import type { SimulationProgress } from "../simulate/simulate.ts";

export type Covered = Progressing | SimulationProgress;
export type OnProgress = (covered: Covered, seconds: number) => void;

/** Returns what to tell the user if a search has taken longer than its model expects. */
export function adviceOnOverrun({ searchLimit }: Pick<Checkable, "searchLimit">, elapsed: number): string | undefined {
  if (!searchLimit || elapsed < searchLimit.seconds) return undefined;
  return `this search is larger than it is meant to be; ${searchLimit.advice}`;
}
