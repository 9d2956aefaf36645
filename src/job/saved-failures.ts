/**
 * The failures in `traces/` that belong to no selected configuration, because they were found with `--set` or in a
 * configuration that a check skips. Each is replayed with the parameters that it records, and is a result of its own.
 */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { resultOfSaved } from "../analysis/conclusion.ts";
import { withStaleTraces } from "../analysis/stale-traces.ts";
import { Abandoned, pollingWith } from "../base/long-work.ts";
import { isAskedToEnd } from "../base/running.ts";
import { unlessThrown } from "../base/unless-thrown.ts";
import type { CheckOptions } from "../check/options.ts";
import { isEvaluating } from "../define/evaluate.ts";
import { setToIn } from "../define/instances.ts";
import type { Checkable, Model } from "../define/model.ts";
import { resolveParameters, type Settings } from "../define/parameters.ts";
import { exceededSince, type Limits, limitsFrom } from "../engine/limits.ts";
import { reasonOf, SynodError } from "../errors.ts";
import type { Answer, Checked } from "../report/run.ts";
import { namesToMarkIn, withPresentName } from "../trace/namesakes.ts";
import { namesOnlyIn, renamedParameters } from "../trace/renamed.ts";
import { baseOf, isAbout, type Retried, retriedOn, type SavedFailure } from "../trace/saved.ts";
import { type Chosen, type Entry, hasRuns, placeOf } from "./chosen.ts";
import { drawingOfTrace } from "./drawn-traces.ts";
import { withSurroundings } from "./near.ts";
import { narrowed } from "./only-properties.ts";
import type { JobOptions } from "./options.ts";

/**
 * Filters out the failures of models in other files, which may have the same name. A failure whose file no longer
 * exists is kept, since the model may have moved.
 */
export function savedOf(saved: readonly SavedFailure[], folder: string, { file }: Pick<Chosen, "file">) {
  if (file === undefined) return saved;
  const place = placeOf(folder, file);
  return saved.filter(
    ({ trace: { file: other } }) => other === undefined || other === place || !existsSync(resolve(folder, other)),
  );
}

/**
 * Returns whether `--property` includes a saved failure, given the name that its property has now. An added property
 * keeps its name even while it is missing, so that a forgotten `--with` is reported.
 */
export function isSelected({ trace }: SavedFailure, { properties }: JobOptions, presentName = trace.property): boolean {
  const name = trace.isOfAddedProperty ? trace.property : presentName;
  return properties.length === 0 || trace.verdict !== "violated" || properties.includes(name);
}

/** Replays the saved failures of a configuration. One that is not selected counts if it violates a property that is. */
export function retriedFor(
  chosen: Chosen,
  model: Checkable,
  own: readonly SavedFailure[],
  options: JobOptions,
): Retried[] {
  return selectedAmong(own, options, () => retriedOn(model, own, chosen.whole?.()));
}

/** Like `retriedFor`, but also replays the failures of the configuration's earlier draws, which it may not make now. */
export function retriedForRuns(chosen: Chosen, model: Checkable, own: readonly SavedFailure[], options: JobOptions) {
  const whole = chosen.whole?.();
  const replay = (saved: SavedFailure) => {
    const build = isAbout(saved.trace, model) ? undefined : chosen.builderOfOwn?.(saved.trace);
    return build === undefined ? retriedOn(model, [saved], whole) : retriedWith(build, saved, options);
  };
  return selectedAmong(own, options, () => own.flatMap(replay));
}

function retriedWith(build: () => Checkable, saved: SavedFailure, { properties }: JobOptions): Retried[] {
  const { path, trace } = saved;
  let whole: Checkable;
  try {
    whole = build();
  } catch (thrown) {
    return [{ path, property: trace.property, outcome: "lost", reason: reasonOf(thrown), missing: ACCEPTING_MODEL }];
  }
  const model = properties.length === 0 ? whole : narrowed(whole, properties);
  const retried = retriedOn(model, [{ path, trace: { ...trace, parameters: whole.parameters } }], whole);
  return retried.map((each) => (each.outcome === "fails" ? { ...each, ...setToIn(whole) } : each));
}

const ACCEPTING_MODEL = "a model that accepts its parameters";

function selectedAmong(own: readonly SavedFailure[], options: JobOptions, replay: () => Retried[]): Retried[] {
  const isAsked = ({ path, property }: Retried) =>
    own.some((each) => each.path === path && isSelected(each, options, property));
  return withinLimits(options.limits, replay).filter((each) => each.outcome === "fails" || isAsked(each));
}

/** Lets a limit end a long fault-free run of a replay, which leaves that saved failure undecided. */
function withinLimits(limits: Partial<Limits>, replay: () => Retried[]): Retried[] {
  const exceeded = exceededSince(performance.now(), limitsFrom(limits));
  const poll = () => {
    if (isEvaluating() && (isAskedToEnd() || exceeded())) throw new Abandoned();
  };
  return pollingWith(poll, replay);
}

/** Returns whether one of the configurations replays a saved failure. */
export function isReplayedBy(chosen: readonly Chosen[], saved: SavedFailure, folder: string): boolean {
  return chosen.some(({ name, file, outline, replays }) => {
    if (replays !== undefined) return replays.path === saved.path;
    // A configuration without an outline cannot be built, which is an error in any case.
    const isOwn = outline === undefined ? baseOf(name) === baseOf(saved.trace.model) : isAbout(saved.trace, outline);
    return isOwn && savedOf([saved], folder, { file }).length > 0;
  });
}

/**
 * Returns an entry for each saved failure of the models that no search replays. A failure of random runs gets one too,
 * because the runs near it are searched once it is gone. Those in `wanted` get one even if their model is missing.
 */
export function replaysFor(
  models: readonly Entry[],
  configurations: readonly Chosen[],
  {
    saved: all,
    folder,
    options,
  }: { readonly saved: readonly SavedFailure[]; readonly folder: string; readonly options: JobOptions },
  wanted: readonly SavedFailure[] = [],
): Chosen[] {
  const searches = configurations.filter((each) => !hasRuns(each));
  return all.flatMap((saved): Chosen | [] => {
    const { path, trace } = saved;
    const name = `${baseOf(trace.model)}/${path.replaceAll("\\", "/")}`;
    const isOwner = ({ model, file }: Entry) =>
      model.modelName === baseOf(trace.model) && savedOf([saved], folder, { file }).length > 0;
    const owner = models.find(isOwner);
    if (owner === undefined) return wanted.includes(saved) ? withoutModel(name, saved) : [];
    const { model, file } = owner;
    const defaults = defaultsOf(model);
    const renamed = renamedParameters(trace.parameters, defaults);
    // A parameter that is newer than the trace has its default, so a seeded bug does not stand in for the real one.
    const completed = withParameters(saved, defaults);
    const guessed = withParameters(saved, { ...defaults, ...renamed });
    // A wrong guess could turn on a bug, so it is used only if a configuration has these values.
    const isConfirmed = configurationsOf(model, guessed).length > 0;
    const isInDoubt = !isConfirmed && Object.entries(renamed).some(([each, value]) => defaults[each] !== value);
    const replays = isInDoubt ? saved : guessed;
    const recorded = isInDoubt ? completed : guessed;
    // A replay has the parameters of its trace, so it would say nothing about another variant.
    if (!agreesWith(options.set, model, recorded.trace)) return [];
    if (!isInDoubt && isReplayedBy(searches, guessed, folder)) return [];
    const about = [model.about, "a saved failure"] as const;
    const build = () => ({ ...builtFor(model, recorded, options.set), name });
    const files = options.with.length > 0 ? options.with : undefined;
    // The run may now violate another property than its own. If the model cannot be built, the replay reports that.
    const addedNames = unlessThrown(() => namesToMarkIn(build(), files)) ?? [];
    const added = { addedNames, ...(files && { with: files }) };
    const entry = { name, file, ...added, about, replays, build, drawn: trace.drawn };
    const present = namedForSelection(build, replays, options);
    if (isSelected(saved, options, present.trace.property))
      return { ...entry, replays: present, ...drawsBehind(model, trace, name, options.set) };
    const narrow = { ...entry, build: () => narrowed(build(), options.properties) };
    return failsUnderNewName(build, replays, options) ? narrow : [];
  });
}

function agreesWith(set: Settings, model: Model, { parameters }: Pick<Checkable, "parameters">): boolean {
  const wanted = resolveParameters(model.modelName, model.parameters, set);
  return Object.keys(set).every((name) => parameters[name] === wanted[name]);
}

/** Lets the search around a drawn failure go beyond the bounds of its trace. */
function drawsBehind(model: Model, trace: SavedFailure["trace"], name: string, set: Settings): Partial<Chosen> {
  return {
    buildWith: (values) => ({ ...model(values), name }),
    buildDraws() {
      const draws = drawingOfTrace(model, trace, set);
      return draws && { ...draws, name };
    },
  };
}

/** Gives a saved failure the present name of its property, if `--property` needs that before the replay. */
function namedForSelection(build: Chosen["build"], saved: SavedFailure, { properties }: JobOptions): SavedFailure {
  if (properties.length === 0) return saved;
  // If the model cannot be built, the replay reports that.
  const trace = unlessThrown(() => withPresentName(build(), saved.trace, properties)) ?? saved.trace;
  return { ...saved, trace };
}

/** Returns whether the property of a saved failure is gone, and its run violates one that `--property` names. */
function failsUnderNewName(build: Chosen["build"], saved: SavedFailure, { properties }: JobOptions): boolean {
  try {
    const whole = build();
    if (whole.properties.some(({ name }) => name === saved.trace.property)) return false;
    return retriedOn(narrowed(whole, properties), [saved]).some(({ outcome }) => outcome === "fails");
  } catch {
    // Nothing shows that this trace was asked for. A check without `--property` reports the error.
    return false;
  }
}

/** A failure whose model no longer exists must not be mistaken for fixed. */
function withoutModel(name: string, replays: SavedFailure): Chosen {
  const build = () => {
    throw new SynodError("unknownModel", "no configuration matches its model and parameters");
  };
  return { name, file: undefined, about: ["", "a saved failure"], replays, build };
}

/** Adds the parameters that a trace does not have. */
function withParameters({ path, trace }: SavedFailure, others: Checkable["parameters"]): SavedFailure {
  return { path, trace: { ...trace, parameters: { ...others, ...trace.parameters } } };
}

/** Returns the configurations that have the parameters of a trace. */
function configurationsOf(model: Model, { trace }: SavedFailure) {
  return model.configurations.filter(({ set, draw }) => {
    if (draw !== undefined) return false;
    const parameters = { ...defaultsOf(model), ...set } as Checkable["parameters"];
    return isAbout(trace, { name: model.modelName, parameters });
  });
}

/** A seeded bug is meant to fail, so a trace with its parameters is expected to, unless `set` turns the bug on. */
function builtFor(model: Model, saved: SavedFailure, set: Settings): Checkable {
  const { parameters, property } = saved.trace;
  const known = Object.entries(parameters).filter(([name]) => Object.hasOwn(model.parameters, name));
  const built = model(Object.fromEntries(known));
  const [expect] = configurationsOf(model, saved)
    .filter((each) => Object.keys(set).every((name) => each.set?.[name] === undefined))
    .flatMap((each) => each.expect ?? []);
  if (expect === undefined) return built;
  return { ...built, expect: built.properties.some(({ name }) => name === property) ? { violates: property } : expect };
}

const defaultsOf = ({ parameters }: Model) =>
  Object.fromEntries(Object.entries(parameters).map(([name, parameter]) => [name, parameter.default]));

/** Replays the saved failure of an entry, and searches the runs near it. Throws a ModelError for an exception. */
export async function replayed(chosen: Chosen, saved: SavedFailure, options: CheckOptions): Promise<Answer> {
  const { name, build } = chosen;
  const startedAt = performance.now();
  const { path, trace } = saved;
  const conclude = (model: Pick<Checkable, "parameters"> & Partial<Checkable>, retried: Retried) => ({
    result: resultOfSaved({ ...model, name }, retried, (performance.now() - startedAt) / 1000),
    gone: retried.outcome === "fails" ? [] : [retried],
  });
  const warned = ({ result, gone }: Pick<Checked, "result" | "gone">, model?: Checkable) => ({
    result: withStaleTraces(result, model, gone, [saved]),
    gone,
  });
  const known = { path, property: trace.property };
  const lost = (reason: string, missing: string): Retried => ({ ...known, outcome: "lost", reason, missing });
  try {
    const model = build();
    const [retried] = withinLimits(options, () => retriedOn(model, [saved]));
    // `retriedOn` leaves out a failure only if its parameters are in doubt.
    if (retried === undefined && !trace.wasFine) {
      const names = namesOnlyIn(trace.parameters, model.parameters).join(" and ");
      return warned(conclude(model, lost("the parameters of the model have changed", `the parameter ${names}`)), model);
    }
    const answer = conclude(model, retried ?? { ...known, outcome: "fixed" });
    return warned(await withSurroundings(answer, chosen, [saved], options), model);
  } catch (thrown) {
    if (!(thrown instanceof SynodError) || !["badParameter", "unknownModel"].includes(thrown.kind)) throw thrown;
    const model = `the model ${baseOf(trace.model)}${trace.file === undefined ? "" : ` in ${trace.file}`}`;
    const missing = thrown.kind === "unknownModel" ? model : ACCEPTING_MODEL;
    return warned(conclude({ parameters: trace.parameters }, lost(reasonOf(thrown), missing)));
  }
}
