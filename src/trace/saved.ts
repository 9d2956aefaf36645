/**
 * Saved failures are traces from earlier runs. They are replayed before the search, since a limit may stop the search
 * before it finds them again.
 *
 * A trace that can no longer be replayed counts as fixed only if its property holds in an exhaustive search that has
 * budgets for its faults. A trace with drawn bounds is also replayed by `simulate` of its configuration, even after an
 * edit of `draw`.
 */

import { readdirSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { withText } from "../base/shell.ts";
import { cutOffIn } from "../define/continuations.ts";
import { canDraw } from "../define/draws.ts";
import type { Evidence } from "../define/evidence.ts";
import { fixedIn, instanceOf, setToIn } from "../define/instances.ts";
import type { Checkable } from "../define/model.ts";
import type { ParameterValue } from "../define/parameters.ts";
import { isEvaluable, isLiveness } from "../define/property.ts";
import { reasonOf, SynodError } from "../errors.ts";
import { canonicalText } from "../values/value.ts";
import { type FailingRun, reevaluate, subjectOf, withCurrentVerdict } from "./exception.ts";
import { KEPT, type Keeper, keepersFor, rebased } from "./kept.ts";
import { withPresentName } from "./namesakes.ts";
import { missingFromSystem, renamedParameters } from "./renamed.ts";
import type { Replay } from "./replay.ts";
import { readTrace, type Trace } from "./trace-file.ts";

export interface SavedFailure {
  /** The trace's path, relative to the working folder. So are the files that the trace names. */
  readonly path: string;
  readonly trace: Trace;
}

export type Retried = { readonly path: string; readonly property: string } & (
  | ({ readonly outcome: "fails"; readonly evidence: Evidence; readonly initial: number } & Omit<Replay, "states">)
  | { readonly outcome: "fixed"; readonly near?: Surroundings }
  /** The trace can no longer be replayed to the end, so its outcome is unknown. */
  | {
      readonly outcome: "lost";
      readonly reason: string;
      /** Something that the trace needs and that is no longer defined, such as `the property agreement`. */
      readonly missing?: string;
      /** Why a fault-free run from one of its states was cut off. Its bug may then well be there still. */
      readonly undecided?: string;
      readonly near?: Surroundings;
    }
);

/** The outcome of searching the runs near a saved failure that no complete search covers. */
export interface Surroundings {
  /** The highest level that was exhausted, or null if none was. */
  readonly level: number | null;
  readonly isVacuous: boolean;
}

/** Replaying more traces than this would take longer than the search. */
const MOST_TRACES = 1000;

/** The property of a trace in which an implementation departs from its model. Only `conforms` can run such a trace. */
export const CONFORMS = "conforms-to-model";

type OnError = (failure: unknown) => void;

/**
 * Reads the saved failures of the projects to which the working folder and the `files` of some models belong. Calls
 * `onError` for each file that is not a valid trace.
 */
export function savedIn(workingFolder: string, files: readonly string[], onError: OnError): SavedFailure[] {
  return tracesIn(workingFolder, files, onError).filter(({ trace }) => !isDeparture(trace));
}

/** Reads the departures of implementations in the same places. */
export function departuresIn(workingFolder: string, files: readonly string[], onError: OnError): SavedFailure[] {
  return tracesIn(workingFolder, files, onError).filter(({ trace }) => isDeparture(trace));
}

export const isDeparture = ({ property, evidence }: Trace): boolean =>
  property === CONFORMS && typeof evidence?.details?.role === "string";

function tracesIn(workingFolder: string, files: readonly string[], onError: OnError): SavedFailure[] {
  const keepers = keepersFor(workingFolder, files);
  const unlessForeign: OnError = (failure) => {
    if (!(failure instanceof SynodError) || !["traceFormat", "tooLarge"].includes(failure.kind)) onError(failure);
  };
  return keepers.flatMap((keeper) => keptBy(keeper, workingFolder, keeper.isUsual ? onError : unlessForeign));
}

function keptBy(keeper: Keeper, root: string, onError: OnError): SavedFailure[] {
  const folder = relative(root, join(keeper.folder, KEPT));
  let names: string[] = [];
  try {
    names = readdirSync(resolve(root, folder)).filter((name) => name.endsWith(".json"));
  } catch {
    // The folder does not exist.
  }
  if (names.length > MOST_TRACES) {
    const problem = `${folder} has more than ${MOST_TRACES} traces: only the first ${MOST_TRACES} are replayed`;
    onError(new SynodError("tooLarge", problem));
  }
  return names
    .sort()
    .slice(0, MOST_TRACES)
    .flatMap((name): SavedFailure[] => {
      const path = join(folder, name);
      try {
        return [{ path, trace: rebased(readTrace(resolve(root, path)), keeper.folder, root) }];
      } catch (failure) {
        onError(failure);
        return [];
      }
    });
}

/**
 * Replays the saved failures that match this model and its parameters. A trace that was saved without a failure is
 * included only if it fails now, and so is one that may have had another value for a renamed parameter. `whole` also
 * has the properties that the check leaves out. Throws a ModelError if a trace ends in an exception, as a search would.
 */
export function retriedOn<State>(model: Checkable<State>, saved: readonly SavedFailure[], whole = model): Retried[] {
  if (model.draws !== undefined) return saved.flatMap((each) => retriedOnInstance(model, each, whole));
  const checked = model.properties.map(({ name }) => name);
  const own = saved
    .filter(({ trace }) => isAbout(trace, model))
    .map(({ path, trace }) => ({ path, trace: withPresentName(whole, trace, checked) }));
  return own.flatMap((each): Retried | [] => {
    const { trace } = each;
    const retried = retry(model, each);
    if (retried.outcome === "fails") return retried;
    const known = [...model.properties, ...whole.properties].map(({ name }) => name);
    const lacksProperty = trace.verdict !== "step threw" && !known.includes(trace.property);
    const failure = otherFailure(model, each, lacksProperty);
    if (failure !== undefined) return failure;
    if (!isAbout({ ...trace, parameters: renamedParameters(trace.parameters, model.parameters) }, model)) return [];
    if (retried.outcome === "fixed") return trace.wasFine ? [] : retried;
    const missing = missingFor(model, trace, lacksProperty);
    return missing === undefined ? retried : { ...retried, missing };
  });
}

function retriedOnInstance<State>(model: Checkable<State>, saved: SavedFailure, whole: Checkable<State>): Retried[] {
  const { parameters } = saved.trace;
  if (!isAbout(saved.trace, model)) return [];
  const instance = instanceOf(model, parameters);
  const retried = retriedOn(instance, [saved], instanceOf(whole, parameters));
  return retried.map((each) => (each.outcome === "fails" ? { ...each, ...setToIn(instance) } : each));
}

/**
 * Checks a saved run against the other properties. Those about whole runs may need a search, and a seeded bug may
 * violate any, so in these cases it does so only if the run's own property may have been renamed.
 */
export function otherFailure<State>(
  model: Checkable<State>,
  { path, trace }: { path: string; trace: FailingRun },
  lacksProperty: boolean,
) {
  const verdict = lacksProperty ? trace.verdict : "violated";
  for (const property of model.properties) {
    const { name, kind } = property;
    if (name === trace.property && verdict === trace.verdict) continue;
    if (kind === "sometimes" && verdict === "violated") continue;
    if (!lacksProperty && (model.expect !== undefined || !isEvaluable(property))) continue;
    const loop = isLiveness(property) ? trace.loop : undefined;
    const retried = retry(model, { path, trace: { ...trace, property: name, verdict, loop } });
    if (retried.outcome === "fails") return retried;
  }
  return undefined;
}

/** A trace is not stale if it never failed, or if it is meant for a check with other properties. */
function missingFor<State>({ system, properties }: Checkable<State>, trace: Trace, lacksProperty: boolean) {
  if (trace.wasFine) return undefined;
  if (lacksProperty) return trace.with === undefined ? `the property ${trace.property}` : undefined;
  const isChecked = trace.verdict === "step threw" || properties.some(({ name }) => name === trace.property);
  return isChecked ? missingFromSystem(system, trace) : undefined;
}

/** Returns whether neither the replay of a trace nor the search near it could find its bug. */
export function guardsNothing(retried: Retried): boolean {
  if (retried.outcome !== "lost") return false;
  const { missing, near } = retried;
  const isExhausted = near !== undefined && near.level !== null;
  return near?.isVacuous === true || (missing !== undefined && !isExhausted);
}

/**
 * Whether a trace belongs to this model: the names match, and so do all the parameters they have in common. Drawn
 * parameters match if their values could be drawn.
 */
export function isAbout(
  { model: name, parameters }: Trace,
  model: Pick<Checkable, "name" | "parameters" | "draws">,
): boolean {
  const isSame = ([key, value]: [string, ParameterValue]) =>
    !Object.hasOwn(parameters, key) || canonicalText(parameters[key]) === canonicalText(value);
  return (
    baseOf(name) === baseOf(model.name) &&
    Object.entries(fixedIn(model).parameters).every(isSame) &&
    (model.draws === undefined || canDraw(model.draws, parameters))
  );
}

/** Strips the configuration from a model name. */
export const baseOf = (name: string): string => name.split("/")[0] ?? name;

/** Replays one failure. Throws a ModelError if it ends in an exception. */
export function retry<State>(model: Checkable<State>, { path, trace }: { path: string; trace: FailingRun }): Retried {
  const known = { path, property: trace.property };
  try {
    const current = withCurrentVerdict(model, trace);
    const { initial, run, evidence, exception } = reevaluate(model, subjectOf(model, current), current);
    if (exception !== undefined) throw exception;
    if (evidence === undefined) return { ...known, outcome: "fixed" };
    const { start, steps, loop, retimed } = run;
    return {
      ...known,
      outcome: "fails",
      evidence,
      initial,
      start,
      steps,
      loop,
      ...(retimed !== undefined && { retimed }),
    };
  } catch (failure) {
    const unknown = ["unknownProperty", "stepNotEnabled", "undecided"];
    if (!(failure instanceof SynodError && unknown.includes(failure.kind))) throw failure;
    const undecided = cutOffIn(failure);
    const reason = reasonOf(failure) + neededFor(trace, failure);
    return { ...known, outcome: "lost", reason, ...(undecided && { undecided }) };
  }
}

function neededFor(trace: FailingRun, { kind }: SynodError): string {
  return kind === "unknownProperty" && trace.with !== undefined ? `; it was saved using${withText(trace.with)}` : "";
}
