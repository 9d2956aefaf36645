/**
 * Renders simulation coverage as text: the states visited, the rate at which new ones appear, and the steps taken
 * in each phase.
 */

import { formatCompact, pluralise } from "../base/numbers.ts";
import type { CoverageResult, CurvePoint } from "../random/simulate/results/coverage.ts";
import {
  flowParts,
  measureWidest,
  renderBesideName,
  type TextLayout,
  toPrintable,
  wrapIndented,
} from "./parts/layout.ts";

export function renderCoverage(coverage: CoverageResult, layout: TextLayout): string[] {
  const { newPerThousandRuns, exercised, missing, curve } = coverage;
  const { style, width } = layout;
  const rate = `coverage: ${pluralise(newPerThousandRuns, "new state")} per 1,000 runs at the end`;
  const points = sampleCurve(curve).map(({ runs, states }) => `${formatCompact(runs)}: ${formatCompact(states)} `);
  // A sort is a kind of step. Each gets a row with the phases in which it was taken, and those in which it never was.
  const sorts = [...new Set(exercised.map(({ sort }) => sort))];
  const names = sorts.map((sort) => toPrintable(sort, 60));
  const column = measureWidest(names, Math.floor(width / 3));
  return [
    ...wrapIndented([rate], width),
    ...wrapIndented(flowParts(["states by number of runs:", ...points], "", width - 4), width, style.dim),
    ...sorts.flatMap((sort, at) => {
      const never = missing.filter((each) => each.sort === sort).map(({ phase }) => toPrintable(phase, 60));
      const taken = exercised.filter((each) => each.sort === sort);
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

/** The maximum number of points of the curve that are shown. */
const MAX_POINTS = 12;

/**
 * Picks up to `MAX_POINTS` points after the first run, evenly spaced on a logarithmic scale and always including
 * the last.
 */
function sampleCurve(curve: readonly CurvePoint[]): CurvePoint[] {
  const points = curve.filter(({ runs }) => runs > 0);
  const first = points[0];
  const last = points.at(-1);
  if (first === undefined || last === undefined || points.length <= MAX_POINTS) return points;
  const factor = (last.runs / first.runs) ** (1 / (MAX_POINTS - 1));
  const chosen = Array.from({ length: MAX_POINTS }, (_, mark) => {
    const runs = first.runs * factor ** mark;
    return points.find((point) => point.runs >= runs) ?? last;
  });
  return [...new Set([...chosen, last])];
}
