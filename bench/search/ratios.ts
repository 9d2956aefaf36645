/**
 * The ratio of Synod's CPU time to that of each other checker, per row. Because the runs are interleaved on one
 * machine, ratios depend far less on its speed and load than absolute times do.
 */
import { isMeasurable } from "./figures.ts";
import type { Result } from "./race.ts";

/** Keyed by `<row>: synod/<checker>`. */
export type Ratios = Readonly<Record<string, number>>;

export function ratiosOf(results: readonly Result[]): Ratios {
  return Object.fromEntries(
    results.flatMap(({ row, figures: [synod, ...others] }) =>
      others
        .filter(({ cpu }) => isMeasurable(cpu))
        .map(({ checker, cpu }) => [`${row.name}: synod/${checker}`, rounded((synod?.cpu.median ?? 0) / cpu.median)]),
    ),
  );
}

function rounded(ratio: number): number {
  return Number(ratio.toPrecision(3));
}
