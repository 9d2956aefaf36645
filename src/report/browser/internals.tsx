/**
 * The rows of the trace viewer's state table that show what a node has besides its fields: its running timers, and its
 * writes that are not yet synced to disk. A node is identified by its lane, which is its column in the diagram.
 */

import { lastsAfter, type RunPageData } from "../page/run-page-data.ts";
import { type SelectedStepProps, useRunView } from "./run-view.tsx";
import { BoldText, ShortText } from "./value.tsx";

export interface InternalRowsProps extends SelectedStepProps {
  /** The lane of the node in each column. */
  readonly lanes: readonly number[];
}

const isAnyIn = (all: readonly { readonly lane: number }[], lanes: readonly number[]) =>
  all.some(({ lane }) => lanes.includes(lane));

export function hasInternals({ timers, unsynced }: RunPageData, lanes: readonly number[]): boolean {
  return isAnyIn(timers, lanes) || isAnyIn(unsynced, lanes);
}

/** Renders both rows. A row is present either at every step of a run or at none, so that the layout does not shift. */
export function InternalRows({ at, lanes }: InternalRowsProps) {
  const { timers, unsynced } = useRunView().run;

  return (
    <>
      {isAnyIn(timers, lanes) && (
        <tr class="timers">
          <th scope="row">timers</th>
          {lanes.map((lane) => (
            <td key={lane}>
              {timers
                .filter((timer) => timer.lane === lane && lastsAfter(timer, at))
                .map(({ name, due, since }) => (
                  <div key={name}>
                    <BoldText text={name} limit={40} /> {since > 0 && <small>(step&nbsp;{since})</small>}
                    <small class="due">{due}</small>
                  </div>
                ))}
            </td>
          ))}
        </tr>
      )}
      {isAnyIn(unsynced, lanes) && (
        <tr class="unsynced">
          <th scope="row">not synced</th>
          {lanes.map((lane) => (
            <td key={lane}>
              <ShortText
                text={
                  unsynced.find((writes) => writes.lane === lane && lastsAfter(writes, at))?.fields.join(", ") ?? ""
                }
                limit={200}
              />
            </td>
          ))}
        </tr>
      )}
    </>
  );
}
