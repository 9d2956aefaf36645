/**
 * Draws how long faults last in the trace viewer's sequence diagram: a hatched lane (column) for a paused node, and a
 * shaded strip between the ends of a cut link.
 */

import type { StepPeriod } from "../page/run-page-data.ts";
import type { LayerProps } from "./layer.ts";

export function Outages({ run: { pauses, cuts, steps }, geometry, first, last }: LayerProps) {
  if (pauses.length + cuts.length === 0) return null;
  const isVisible = ({ since, until = steps.length }: StepPeriod) => since <= last && until >= first;
  const getVerticalExtent = ({ since, until }: StepPeriod) => {
    const y = geometry.getRowY(since);
    return { y, height: (until === undefined ? geometry.getRowTop(steps.length + 1) : geometry.getRowY(until)) - y };
  };
  return (
    <>
      <pattern id="hatching" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <line class="hatching" y2="7" />
      </pattern>
      {/* The group is translucent as a whole, so strips that overlap do not get darker. */}
      <g class="cuts">
        {cuts.filter(isVisible).map((cut) => (
          <rect
            key={`${cut.from} ${cut.to} ${cut.since}`}
            x={geometry.getLaneX(Math.min(cut.from, cut.to))}
            width={Math.abs(geometry.getLaneX(cut.to) - geometry.getLaneX(cut.from))}
            {...getVerticalExtent(cut)}
          />
        ))}
      </g>
      {pauses.filter(isVisible).map((pause) => (
        <rect
          key={pause.since}
          class="paused"
          x={geometry.getLaneX(pause.lane) - geometry.widths.lane / 2 + 4}
          width={geometry.widths.lane - 8}
          {...getVerticalExtent(pause)}
        />
      ))}
    </>
  );
}
