/**
 * Converts a trace that cannot be replayed into the data of its HTML page. A trace stores no states, so the page has
 * only the steps. Nor does it store when a message was sent, so each arrow starts in the step in which it ends.
 */

import { actsOn } from "../../modelling/define/event-kinds.ts";
import { listFollowUpSections } from "../../modelling/define/evidence.ts";
import { toEventColumns } from "../../modelling/trace/describe.ts";
import { applyLaneNames, listUsedLanes } from "../../modelling/trace/lanes.ts";
import type { ReplayedStep } from "../../modelling/trace/replay.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";
import { findAbstractSteps } from "../parts/abstract-steps.ts";
import { TOOL } from "../run.ts";
import { listLaneNames } from "../trace/mermaid.ts";
import { toRequestLane } from "./build-run-page-data.ts";
import { collectOutages } from "./periods.ts";
import type { MessageFlight, RunPageData, RunPageStep } from "./run-page-data.ts";

interface SavedPageInput {
  readonly trace: Trace;
  readonly steps: readonly ReplayedStep[];
  /** The message of the failure. */
  readonly message: string;
  /** Why the trace was not replayed. */
  readonly remark: string;
}

export function buildSavedPageData({ trace, steps, message, remark }: SavedPageInput): RunPageData {
  const { model, parameters, property, verdict = "violated", evidence, start, loop, wasFine } = trace;
  const lanes = listLaneNames(steps);
  const flights: MessageFlight[] = [];
  const pageSteps = steps.map((step, index): RunPageStep => {
    const event = applyLaneNames(step.shown, step.lanes);
    const columns = toEventColumns(event);
    const lane = event.kind === "action" || actsOn(event, "network") ? undefined : lanes.indexOf(event.node);
    if ("from" in event) {
      const { what, details } = columns;
      const [from, to] = [lanes.indexOf(event.from), lanes.indexOf(event.node)];
      const isReceived = event.kind === "deliver";
      flights.push({ from, to, what, details, sentIn: index + 1, goneIn: index + 1, isReceived });
    }
    return {
      kind: event.kind,
      lane,
      time: step.at,
      ...columns,
      changes: step.changed ?? [],
      recorded: [],
      history: [],
      touches: [],
      flight: "from" in event ? flights.length - 1 : undefined,
      isCause: false,
    };
  });
  const failure = verdict === "violated" ? "violated" : "threw";
  return {
    tool: TOOL,
    model,
    parameters,
    property,
    about: "",
    verdict: wasFine ? "unknown" : failure,
    evidence: [{ text: message }],
    start,
    notes: [remark],
    loop,
    lanes,
    requestLanes: listUsedLanes(steps).map((each) => toRequestLane(each, lanes)),
    steps: pageSteps,
    flights,
    ...collectOutages({ steps }, lanes),
    afterwards: listFollowUpSections(evidence?.details),
    abstractSteps: findAbstractSteps(evidence?.details),
    states: [[], ...steps.map(() => [])],
    parts: [],
    pool: [],
    tables: [],
    timers: [],
    unsynced: [],
    judgements: [],
    stages: [],
  };
}
