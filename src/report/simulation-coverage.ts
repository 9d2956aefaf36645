/**
 * Renders simulation coverage as text: the rate at which new states appear, and the steps taken in each phase.
 */

import { formatCompact, pluralise } from "../base/numbers.ts";
import type { CoverageResult } from "../random/simulate/results/coverage.ts";
import {
  flowParts,
  measureWidest,
  renderBesideName,
  type TextLayout,
  toPrintable,
  wrapIndented,
} from "./parts/layout.ts";

export function renderCoverage(coverage: CoverageResult, layout: TextLayout): string[] {
  const { newPerThousandRuns, exercised, missing } = coverage;
  const { width } = layout;
  const rate = `coverage: ${pluralise(newPerThousandRuns, "new state")} per 1,000 runs at the end`;
  // A sort is a kind of step. Each gets a row with the phases in which it was taken, and those in which it never was.
  const bySort = [...Map.groupBy(exercised, ({ sort }) => sort)];
  const names = bySort.map(([sort]) => toPrintable(sort, 60));
  const column = measureWidest(names, Math.floor(width / 3));
  return [
    ...wrapIndented([rate], width),
    ...bySort.flatMap(([sort, taken], at) => {
      const never = missing.filter((each) => each.sort === sort).map(({ phase }) => toPrintable(phase, 60));

      const phases = taken.map(({ phase, times }) => `${toPrintable(phase, 60)} ${formatCompact(times)}`.trim());
      if (never.length > 0) phases.push(`never ${never.join(" or ")}`);
      return renderBesideName(
        names[at] ?? "",
        flowParts(phases, ",", Math.max(20, width - column - 6)),
        column,
        layout,
      );
    }),
  ];
}
