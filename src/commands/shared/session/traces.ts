/** Helpers for the trace files and HTML pages of failures in the `--out` folder. */

import { rmSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { toProjectPath } from "../../../base/paths.ts";
import { toPrintable } from "../../../base/printable.ts";
import { summariseError } from "../../../errors.ts";
import type { JobItem } from "../../../job/job-item.ts";
import { findDefiningFile } from "../../../job/saved/origin.ts";
import { instantiateDraw } from "../../../modelling/define/instances.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import { removeExceptions } from "../../../modelling/trace/catching-system.ts";
import { resolveTraceSubject } from "../../../modelling/trace/exception.ts";
import { type ReplayedStep, replay } from "../../../modelling/trace/replay.ts";
import { type Trace, writeAtomically } from "../../../modelling/trace/trace-file.ts";
import { sameValue } from "../../../modelling/values/value.ts";
import { explainException, explainFailure } from "../../../report/explanation.ts";
import { buildRunPageData, type RunPageInput } from "../../../report/page/build-run-page-data.ts";
import { renderRunPage } from "../../../report/page/page.ts";
import type { RunPageData } from "../../../report/page/run-page-data.ts";
import type { TraceOrigin } from "../../../report/trace/build-trace.ts";
import { getCachedReplay } from "../../../search/analysis/counterexample.ts";

/** Returns the files of the model and of its added properties and random parameters, as traces record them. */
export const createTraceOrigin = (folder: string, item: JobItem): TraceOrigin => ({
  file: item.file && toProjectPath(folder, item.file),
  with: item.with?.map((file) => toProjectPath(folder, file)),
  definedIn: item.outline ? findDefiningFile(item.outline, folder) : item.definedIn,
  drawn: item.drawn,
  addedNames: item.addedNames,
});

/** Returns the model in which a trace of a configuration takes place, with all of its properties. */
export function buildTraceModel({ build, whole = build, buildWith }: JobItem, { parameters }: Trace): Checkable {
  // `whole` ignores `--property`. The trace supplies the values of the parameters that are drawn at random.
  const model = instantiateDraw(whole(), parameters);
  // If other parameters differ too, as when shrinking has lowered them, the model is built anew.
  return buildWith === undefined || sameValue(model.parameters, parameters) ? model : buildWith(parameters);
}

/** A failure as a report explains it. `drawing` is the input for its HTML page, which is slower to build. */
export interface ExplainedFailure extends Pick<RunPageData, "explanation" | "source"> {
  readonly drawing: RunPageInput<unknown>;
}

/**
 * Replays a failure and builds its explanation. Returns undefined if the model throws, since an explanation runs more
 * of the model's code than a search does.
 */
export function explainTrace(
  build: () => Checkable,
  trace: Trace,
  steps: readonly ReplayedStep[],
  notes: Partial<Pick<RunPageData, "notes" | "stages">> = {},
): ExplainedFailure | undefined {
  try {
    const built = build();
    const { evidence } = trace;
    if (trace.verdict !== "violated") {
      const { model, property } = resolveTraceSubject(built, trace);
      const replayed = replay(model.system, trace.initial, steps);
      const run = { ...replayed, states: removeExceptions(replayed.states) };
      const drawing = { model: built, run, property, verdict: "threw", evidence, ...notes } as const;
      return { drawing, explanation: explainException(trace) };
    }
    // "trusting" turns off the purity audits, with which a violation has already been replayed. An exception (above)
    // keeps them, because an audit may be what has thrown it.
    const model = { ...built, system: built.system.fresh("trusting") };
    const { property } = resolveTraceSubject(model, trace);
    const known = getCachedReplay(steps);
    const run = known ?? replay(model.system, trace.initial, steps, trace.loop);
    const hasHistory = known !== undefined;
    const drawing = { model, run, hasHistory, property, verdict: "violated", evidence, ...notes } as const;
    return { drawing, explanation: explainFailure(model, run, property.name, evidence) };
  } catch {
    return undefined;
  }
}

export const toPagePath = (trace: string): string => trace.replace(/(\.json)?$/, ".html");

/** Removes the page that an earlier failure has left next to a trace. */
export function removePage(folder: string, path: string): void {
  const page = resolve(folder, toPagePath(path));
  if (statSync(page, { throwIfNoEntry: false })?.isFile()) rmSync(page, { force: true });
}

/** The page of a failure, before it is drawn. */
export interface PendingPage extends ExplainedFailure, Pick<RunPageData, "replay" | "check"> {
  /** The paths of the traces next to which it belongs. */
  readonly traces: readonly string[];
}

/** Draws a page and writes it. Throws SYN030 if that fails, but only warns if the model throws. */
export function savePage(
  folder: string,
  { drawing, traces, ...known }: PendingPage,
  warn: (line: string) => void,
): void {
  let html: string;
  try {
    html = renderRunPage({ ...buildRunPageData({ ...drawing, explanation: known.explanation }), ...known });
  } catch (thrown) {
    return warn(
      toPrintable(`warning: ${toPagePath(traces[0] ?? "")} cannot be created: ${summariseError(thrown)}`, 600),
    );
  }
  for (const trace of traces) writeAtomically(resolve(folder, toPagePath(trace)), html);
}
