/** Helpers for the trace files and HTML pages of failures in the `--out` folder. */

import { rmSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { replayBehind } from "../../../analysis/counterexample.ts";
import { instanceOf } from "../../../define/instances.ts";
import type { Checkable } from "../../../define/model.ts";
import { type Chosen, placeOf } from "../../../job/chosen.ts";
import { pageOf } from "../../../report/page/page.ts";
import type { Picture } from "../../../report/page/picture.ts";
import { pictureOf } from "../../../report/page/picture-of.ts";
import { subjectOf } from "../../../trace/exception.ts";
import { type ReplayedStep, replay } from "../../../trace/replay.ts";
import { withoutExceptions } from "../../../trace/throwing.ts";
import { type Files, type Trace, writeWhole } from "../../../trace/trace-file.ts";
import { sameValue } from "../../../values/value.ts";

/** Returns the files of the model and of its added properties, and its draws, as traces record them. */
export const originOf = (folder: string, chosen: Chosen): Files & Pick<Trace, "drawn"> => ({
  file: chosen.file && placeOf(folder, chosen.file),
  with: chosen.with?.map((file) => placeOf(folder, file)),
  drawn: chosen.drawn,
});

/** Returns the model in which a trace of a configuration takes place, with all of its properties. */
export function modelOfTrace({ build, whole = build, buildWith }: Chosen, { parameters }: Trace): Checkable {
  const model = instanceOf(whole(), parameters);
  return buildWith === undefined || sameValue(model.parameters, parameters) ? model : buildWith(parameters);
}

/**
 * Returns the page data for a failure, or undefined if the model throws. Building a page runs more of the model's code
 * than a search does.
 */
export function pictureOfTrace(
  build: () => Checkable,
  trace: Trace,
  steps: readonly ReplayedStep[],
  notes: Partial<Pick<Picture, "notes" | "stages">> = {},
): Picture | undefined {
  try {
    const built = build();
    const verdict = trace.verdict === "violated" ? "violated" : "threw";
    // A violation has already been replayed with the audits, whereas an exception may come from one of them.
    const whole = verdict === "violated" ? { ...built, system: built.system.fresh("trusting") } : built;
    const { model, property } = subjectOf(whole, trace);
    const drawing = { model: whole, property, verdict, evidence: trace.evidence, ...notes } as const;
    const known = verdict === "violated" ? replayBehind(steps) : undefined;
    if (known !== undefined) return pictureOf({ ...drawing, run: known, hasHistory: true });
    const run = replay(model.system, trace.initial, steps, trace.loop);
    return pictureOf({ ...drawing, run: { ...run, states: withoutExceptions(run.states) } });
  } catch {
    return undefined;
  }
}

const pagePathOf = (trace: string): string => trace.replace(/(\.json)?$/, ".html");

/** Removes the page that an earlier failure has left next to a trace. */
export function removePage(folder: string, path: string): void {
  const page = resolve(folder, pagePathOf(path));
  if (statSync(page, { throwIfNoEntry: false })?.isFile()) rmSync(page, { force: true });
}

/** Writes a run's HTML page next to its trace and returns the page's path. Throws SYN030 on failure. */
export function savePage(folder: string, path: string, picture: Picture): string {
  const page = pagePathOf(path);
  writeWhole(resolve(folder, page), pageOf(picture));
  return page;
}
