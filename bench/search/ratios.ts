/**
 * The ratio of Synod's CPU time to that of each other checker, per row. Because the runs are interleaved on one
 * machine, ratios depend far less on its speed and load than absolute times do.
 */
import type { CheckerName } from "./checkers/checker.ts";
import { isMeasurable } from "./figures.ts";
import type { Result } from "./race.ts";

/** Keyed by `<row>: synod/<checker>`. */
export type Ratios = Readonly<Record<string, number>>;

/** A ratio to one of these would rise when it gets faster, and look like a regression. */
const ALSO_SYNOD: readonly CheckerName[] = ["plain", "diagrams", "from source"];

export function ratiosOf(results: readonly Result[]): Ratios {
  return Object.fromEntries(
    results.flatMap(({ row, figures: [synod, ...others] }) =>
      others
        .filter(({ checker, cpu }) => !ALSO_SYNOD.includes(checker) && isMeasurable(cpu))
        .map(({ checker, cpu }) => [`${row.name}: synod/${checker}`, rounded((synod?.cpu.median ?? 0) / cpu.median)]),
    ),
  );
}

function rounded(ratio: number): number {
  return Number(ratio.toPrecision(3));
}
