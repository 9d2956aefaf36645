/** Resolves the options `near` and `external`, which confine a check to some of the external events. */

import { resolve } from "node:path";
import type { Event } from "../../define/event.ts";
import { externalEventsIn } from "../../define/external.ts";
import { type Checkable, propertyNamed } from "../../define/model.ts";
import { isEvaluable, type Property } from "../../define/property.ts";
import { SynodError } from "../../errors.ts";
import type { Events } from "../../trace/retrace.ts";
import { baseOf } from "../../trace/saved.ts";
import { faultOfEvent } from "../../trace/saved-events.ts";
import { readTrace, type Trace } from "../../trace/trace-file.ts";
import { isObject, whatIs } from "../../values/value.ts";
import { type Confining, MOST_EXTERNAL } from "../options.ts";

/** A failing run, and the file that it was read from, if any. */
export interface NearRun extends Events, Pick<Trace, "property" | "verdict"> {
  readonly path?: string;
  /** The name of the model that the run was found in, if it is known. */
  readonly model?: string;
}

export interface Scope {
  readonly near: NearRun | undefined;
  /** The external events of that run. */
  readonly events: readonly Event[];
  /** The number of events that may be added. If it is undefined, the check searches one level after another. */
  readonly level: number | undefined;
}

/**
 * Returns the scope that the options ask for, if any. `whole` has all of its properties, and `folder` is where a path
 * begins. Throws SYN006, the errors of `readTrace`, and SYN002 if the model lacks the property of the trace, since no
 * search could then confirm a fix.
 */
export function scopeFrom<State>(options: Confining, whole: Checkable<State>, folder = "."): Scope | undefined {
  const { near, external } = options;
  if (near === undefined && external === undefined) return undefined;
  if (external !== undefined && !(Number.isInteger(external) && external >= 0 && external <= MOST_EXTERNAL))
    throw new SynodError("badDefinition", `\`external\` must be a whole number from 0 to ${MOST_EXTERNAL}`);
  const run = near === undefined ? undefined : runFrom(near, folder);
  if (run !== undefined && run.verdict !== "step threw") propertyNamed(whole, run.property);
  return scopeOf(run, external);
}

export function scopeOf(near: NearRun | undefined, level: number | undefined): Scope {
  return { near, level, events: near?.steps.flatMap(({ event }) => externalEventsIn(event)) ?? [] };
}

function runFrom(near: unknown, folder: string): NearRun {
  if (typeof near === "string") return { ...readTrace(resolve(folder, near)), path: near };
  if (isRun(near)) return { verdict: "violated", ...near };
  throw new SynodError(
    "badDefinition",
    `\`near\` must be the path of a trace or a counterexample, not ${whatIs(near)}`,
  );
}

function isRun(run: unknown): run is Omit<NearRun, "verdict"> {
  if (!isObject(run) || typeof run.property !== "string" || !Number.isInteger(run.initial)) return false;
  const isStep = (step: unknown) => isObject(step) && Number.isInteger(step.choice) && !faultOfEvent(step.event);
  return Array.isArray(run.steps) && run.steps.every(isStep);
}

/** Throws SYN006 if a property was asked for by name that a confined search cannot decide. */
export function requireSafety<State>(named: readonly Property<State>[]): void {
  const open = named.find((property) => !isEvaluable(property));
  if (open === undefined) return;
  throw new SynodError("badDefinition", `${open.name} cannot be decided if the external events are limited`, {
    hint: "It depends on how runs go on, so check it with all events.",
  });
}

export function warningsAbout(scope: Scope | undefined, model: string): string[] {
  const other = scope?.near?.model;
  if (other === undefined || baseOf(other) === baseOf(model)) return [];
  return [`the trace was found in ${other}, which is another model`];
}
