/**
 * Draws the timers in the trace viewer's sequence diagram. Each run of a timer is a labelled bar beside its node's lane
 * (column), and the shape at the bottom shows how it ends. tracks.ts assigns overlapping bars to parallel tracks.
 */

import { toPrintable } from "../../base/printable.ts";
import type { TimerPeriod } from "../page/run-page-data.ts";
import type { LayerProps } from "./layer.ts";
import { LABEL_HEIGHT, MAX_NAME_LENGTH, type TimerBar, TRACK_SPACING } from "./tracks.ts";

/** The shape and the legend text of each end, in legend order. */
const ENDS = {
  "ran out": { about: "runs out", shape: <circle class="solid" r="3.5" /> },
  stopped: { about: "is stopped", shape: <path d="M-3.5 -3.5 3.5 3.5M3.5 -3.5 -3.5 3.5" /> },
  restarted: { about: "is restarted", shape: <circle r="3" /> },
  running: { about: "is still running", shape: <path class="solid" d="M-3 -3H3L0 3Z" /> },
} as const;

/** The gap between the end of a bar and the next bar in its track, or the bottom of the diagram. */
const GAP = 8;

export function Timers({ tracks: { bars, counts, labels }, geometry, first, last }: LayerProps) {
  const getTrackX = (lane: number, track: number) => geometry.getLaneRight(lane) + (track + 0.25) * TRACK_SPACING;
  /** Returns the y of a track's label in a row, if it has one there. The stack of labels is centred in the row. */
  const findLabelY = ({ lane, track }: TimerBar, row: number) => {
    const stack = labels[row]?.[lane] ?? [];
    const at = stack.findIndex((bar) => bar.track === track);
    return at < 0 ? undefined : geometry.getRowY(row) + (at - (stack.length - 1) / 2) * LABEL_HEIGHT;
  };
  /** A bar ends in the row that ends its timer, but above the label of a bar that begins there in the same track. */
  const getBarBottom = (bar: TimerBar) => {
    if (bar.until === undefined) return geometry.getRowTop(labels.length) - GAP;
    return Math.min(geometry.getRowY(bar.until), (findLabelY(bar, bar.until) ?? Number.POSITIVE_INFINITY) - GAP);
  };
  const labelled = labels
    .slice(first, last + 1)
    .flatMap((row, at) => row.flat().map((bar) => ({ bar, row: first + at })));
  return (
    <>
      {bars
        .filter(({ since, until = last }) => since <= last && until >= first)
        .map((bar) => (
          <TimerLine
            key={`${bar.lane} ${bar.track} ${bar.since}`}
            x={getTrackX(bar.lane, bar.track)}
            top={findLabelY(bar, bar.since) ?? 0}
            bottom={getBarBottom(bar)}
            end={bar.end}
          />
        ))}
      {labelled.map(({ bar, row }) => {
        // The labels are to the right of the lane's last track.
        const x = getTrackX(bar.lane, counts[bar.lane] ?? 0);
        const y = findLabelY(bar, row) ?? 0;
        return (
          <g key={`${bar.lane} ${bar.track} ${row}`} class={row === bar.since ? "timer-label" : "timer-label again"}>
            <line x1={getTrackX(bar.lane, bar.track)} x2={x - 2} y1={y} y2={y} />
            <text class="timer-name" x={x} y={y - 2}>
              {toPrintable(bar.name, MAX_NAME_LENGTH)}
            </text>
            <text x={x} y={y + 9}>
              {bar.shortDue}
            </text>
          </g>
        );
      })}
    </>
  );
}

interface TimerLineProps extends Pick<TimerPeriod, "end"> {
  readonly x: number;
  readonly top: number;
  readonly bottom: number;
}

function TimerLine({ x, top, bottom, end }: TimerLineProps) {
  return (
    <g class={`timer ${end.replace(" ", "-")}`}>
      <line x1={x} x2={x} y1={top} y2={bottom} />
      <g transform={`translate(${x} ${bottom})`}>{ENDS[end].shape}</g>
    </g>
  );
}

/** The legend entry for the ends that occur in a run. */
export function TimerLegend({ timers }: { readonly timers: readonly TimerPeriod[] }) {
  const ends = (Object.keys(ENDS) as TimerPeriod["end"][]).filter((end) => timers.some((timer) => timer.end === end));
  return ends.map((end, at) => (
    <li key={end}>
      <svg width="10" height="22" aria-hidden="true">
        <TimerLine x={5} top={2} bottom={16} end={end} />
      </svg>
      {at === 0 && "a timer "}
      {ENDS[end].about}
    </li>
  ));
}
