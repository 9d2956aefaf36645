/**
 * The trace viewer's minimap of a long run. It scales the diagram's coloured bands (the values of one field of each
 * node) and violation bars to fit one column. Clicking or dragging selects a step.
 */

import { useMemo } from "preact/hooks";
import type { ValueBand } from "./bands.ts";
import { listViolatedProperties, listViolatedSpans } from "./landmarks.ts";
import { MAX_SHORT_RUN_STATES } from "./layout.ts";
import { type SelectedStepProps, useRunView } from "./run-view.tsx";

interface MinimapProps extends SelectedStepProps {
  readonly bands: readonly ValueBand[];
}

/** The widths of a lane and of a violation bar. */
const LANE_WIDTH = 12;
const BAR_WIDTH = 5;
/** The minimum height of a mark, as a fraction of the total height. */
const MIN_HEIGHT_SHARE = 1 / 250;

export function Minimap({ bands, at: selected }: MinimapProps) {
  const { run, select } = useRunView();
  // The SVG is one unit high per state, and is stretched to fit.
  const stateCount = run.states.length;
  const barsLeft = run.lanes.length * LANE_WIDTH;
  const width = barsLeft + listViolatedProperties(run).length * BAR_WIDTH;
  const minHeight = stateCount * MIN_HEIGHT_SHARE;
  const staticLayer = useMemo(
    () => (
      <>
        {bands.map(({ lane, first, last, tint, colour }) => {
          // Darker bands are also drawn wider.
          const bandWidth = 1.5 + 8 * tint;
          const x = (lane + 0.5) * LANE_WIDTH - bandWidth / 2;
          const height = Math.max(minHeight, last - first + 1);
          return (
            <rect
              key={`${lane} ${first}`}
              class={tint > 0 ? "value" : ""}
              style={colour}
              fill-opacity={tint > 0 ? 0.3 + tint * 0.7 : 1}
              x={x}
              y={first}
              width={bandWidth}
              height={height}
            />
          );
        })}
        {listViolatedSpans(run).map(({ column, first, last }) => (
          <rect
            key={`${column} ${first}`}
            class="bar"
            x={barsLeft + column * BAR_WIDTH + 1}
            y={first}
            width="3"
            height={Math.max(minHeight, last - first + 1)}
          />
        ))}
      </>
    ),
    [run, bands],
  );
  if (stateCount <= MAX_SHORT_RUN_STATES) return null;
  const selectAtPointer = ({ buttons, clientY, currentTarget }: PointerEvent) => {
    const { top, height } = (currentTarget as Element).getBoundingClientRect();
    if (buttons > 0) select(Math.floor(((clientY - top) / height) * stateCount));
  };
  return (
    <svg
      class="overview"
      viewBox={`0 0 ${width} ${stateCount}`}
      preserveAspectRatio="none"
      style={{ width: `${width}px` }}
      aria-hidden="true"
      onPointerDown={selectAtPointer}
      onPointerMove={selectAtPointer}
    >
      {staticLayer}
      <rect class="here" y={selected} width={width} height={Math.max(2 * minHeight, 1)} />
    </svg>
  );
}
