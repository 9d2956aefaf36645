/**
 * The failures in `traces/` that belong to no selected configuration, because they were found with `--set` or in a
 * configuration that a check skips. Each is replayed with the parameters that it records, and is a result of its own.
 */
import { performance } from "node:perf_hooks";
import { resultOfSaved } from "../analysis/conclusion.ts";
import type { CheckOptions } from "../check/options.ts";
import type { Checkable, Model } from "../define/model.ts";
import { reasonOf, SynodError } from "../errors.ts";
import type { Answer } from "../report/run.ts";
import { baseOf, isAbout, KEPT, type Retried, retriedOn, type SavedFailure, savedIn } from "../trace/saved.ts";
import { withSurroundings } from "./near.ts";
import type { Options } from "./options.ts";
import type { Chosen, Entry } from "./selection.ts";
import { savedOf } from "./traces.ts";

/** Returns the saved failures that the options ask for. Calls `onError` for each file that is not a valid trace. */
export function savedFor(folder: string, { properties }: Options, onError: (thrown: unknown) => void): SavedFailure[] {
  return savedIn(folder, KEPT, onError).filter(
    ({ trace }) => properties.length === 0 || trace.verdict !== "violated" || properties.includes(trace.property),
  );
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

/** Returns an entry for each saved failure of the models that none of the configurations replays. */
export function replaysFor(
  models: readonly Entry[],
  chosen: readonly Chosen[],
  folder: string,
  options: Options,
): Chosen[] {
  // The session reports the files that cannot be read.
  return savedFor(folder, options, () => {}).flatMap((saved) => {
    const { path, trace } = saved;
    const isOwner = ({ model, file }: Entry) =>
      model.modelName === baseOf(trace.model) && savedOf([saved], folder, { file }).length > 0;
    const owner = models.find(isOwner);
    if (owner === undefined) return [];
    const { model, file } = owner;
    // A parameter that is newer than the trace has its default, so a seeded bug does not stand in for the real one.
    const completed = { ...saved, trace: { ...trace, parameters: { ...defaultsOf(model), ...trace.parameters } } };
    if (isReplayedBy(chosen, completed, folder)) return [];
    const name = `${model.modelName}/${path.replaceAll("\\", "/")}`;
    const about = [model.about, "a saved failure"] as const;
    const added = options.with.length > 0 && { with: options.with };
    return [{ name, file, ...added, about, replays: saved, build: () => ({ ...builtFor(model, completed), name }) }];
  });
}

/** A seeded bug is meant to fail, so a trace with its parameters is expected to. */
function builtFor(model: Model, { trace }: SavedFailure): Checkable {
  const known = Object.entries(trace.parameters).filter(([name]) => Object.hasOwn(model.parameters, name));
  const built = model(Object.fromEntries(known));
  const isSeeded = model.configurations.some(({ set, expect }) => {
    const values = { ...defaultsOf(model), ...set } as Checkable["parameters"];
    return expect !== undefined && isAbout(trace, { name: model.modelName, parameters: values });
  });
  return isSeeded ? { ...built, expect: { violates: trace.property } } : built;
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
  const known = { path, property: trace.property };
  try {
    const model = build();
    const answer = conclude(model, retriedOn(model, [saved])[0] ?? { ...known, outcome: "fixed" });
    return await withSurroundings(answer, chosen, [saved], options);
  } catch (thrown) {
    // The model no longer accepts the value of a parameter.
    if (!(thrown instanceof SynodError) || thrown.kind !== "badParameter") throw thrown;
    return conclude({ parameters: trace.parameters }, { ...known, outcome: "lost", reason: reasonOf(thrown) });
  }
}
