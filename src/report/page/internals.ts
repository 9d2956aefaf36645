/**
 * Finds the ranges of steps during which timers run and writes are not yet synced to disk, so that the page of a run
 * can draw them. No state shows either. `lanes` names the columns of the page's diagram, one for each node.
 */
import type { Replay } from "../../modelling/trace/replay.ts";
import { formatDueTime } from "../../modelling/trace/timers.ts";
import type { TimerPeriod, UnsyncedWrites } from "./run-page-data.ts";

export function collectTimers({ steps }: Replay, lanes: readonly string[]): TimerPeriod[] {
  // A span is listed both in the step that starts it and in the step that ends it, so take it only from the former. A
  // timer that runs from the initial state (step 0) is listed in step 1.
  const spans = steps.flatMap(({ timers = [] }, at) =>
    timers.filter(({ startedIn }) => Math.max(1, startedIn) === at + 1),
  );
  return spans.map((span) => {
    const [earliest, latest] = span.due;
    return {
      lane: lanes.indexOf(span.node),
      name: span.timer,
      since: span.startedIn,
      ...(span.endedIn !== undefined && { until: span.endedIn }),
      end: span.end ?? "running",
      due: formatDueTime(span),
      shortDue: `due ${earliest === latest ? "" : "≥"}${earliest}`,
    };
  });
}

export function collectUnsyncedWrites({ steps }: Replay, lanes: readonly string[]): UnsyncedWrites[] {
  const ended: UnsyncedWrites[] = [];
  const open = new Map<number, UnsyncedWrites>();
  for (const [at, { event, unsynced: fields }] of steps.entries()) {
    if (fields === undefined || !("node" in event)) continue;
    const lane = lanes.indexOf(event.node);
    const earlier = open.get(lane);
    if (earlier !== undefined) ended.push({ ...earlier, until: at + 1 });
    if (fields.length === 0) open.delete(lane);
    else open.set(lane, { lane, fields, since: at + 1 });
  }
  return [...ended, ...open.values()];
}
