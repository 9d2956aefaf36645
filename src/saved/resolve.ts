/** Assigns each saved failure to the selected models to which it may belong. */

import { baseOf } from "../define/configuration.ts";
import type { Checkable } from "../define/model.ts";
import type { Trace } from "../trace/trace-file.ts";
import type { SavedFailure } from "./load.ts";
import { isOfOtherFile, mayBeRenamed } from "./origin.ts";
import type { ReplayOutcome, Unreplayed } from "./outcome.ts";
import { namesOnlyIn } from "./renamed.ts";

export interface SelectedModel {
  readonly name: string;
  /** The model's file, if it was given on the command line. */
  readonly file: string | undefined;
  /** Returns the files that export or define it. This builds it, and reads source maps. */
  listFiles(): readonly string[];
  /** Builds it with those of the given values for which it has a parameter, as far as that is possible. */
  build(values: Trace["parameters"]): Checkable;
}

/** A saved failure of one selected model. It can be sent to another thread. */
export interface ResolvedFailure extends SavedFailure {
  /** The `file` of that model. */
  readonly modelFile: string | undefined;
  /** Set if another file's model has saved it. It may still show a bug here, but cannot be called fixed. */
  readonly isOfOtherFile?: true;
  /** Set if the job does not depend on its replay. */
  readonly isOptional?: true;
  /** Set if a search that is not selected will cover it, in case it cannot be replayed to its end. */
  readonly isLeftToSearch?: true;
  /** Set if it has a result of its own, so that random runs need not replay it. */
  readonly isReplayedApart?: true;
}

/** A saved failure that may belong to the selection, but that none of its models can replay. */
export interface OwnerlessFailure extends SavedFailure {
  readonly outcome: Unreplayed;
  /** The selected model to which it may belong, if there is one. */
  readonly suspect?: Pick<SelectedModel, "name" | "file">;
}

export interface ModelSelection {
  readonly folder: string;
  readonly models: readonly SelectedModel[];
  /**
   * A command answers for the saved failures of the whole `project`, for those with the `names` of its models, or only
   * for those of some `parts` of these models. So does a test, which may have the job of a `model` or one `assertion`.
   */
  readonly answersFor: "project" | "names" | "parts" | "model" | "assertion";
}

export interface Resolution {
  readonly owned: readonly ResolvedFailure[];
  readonly ownerless: readonly OwnerlessFailure[];
  /** Those that only a model of the same name in another file replays. */
  readonly ofOtherFiles: readonly SavedFailure[];
}

export function resolveOwners(all: readonly SavedFailure[], selection: ModelSelection): Resolution {
  const owned: ResolvedFailure[] = [];
  const ownerless: OwnerlessFailure[] = [];
  const ofOtherFiles: SavedFailure[] = [];
  for (const saved of all) {
    const namesakes = selection.models.filter(({ name }) => name === baseOf(saved.trace.model));
    const resolved = namesakes.flatMap((model) => resolveFor(model, saved, selection) ?? []);
    const [namesake] = namesakes;
    if (resolved.length > 0) owned.push(...resolved);
    else if (namesake === undefined) ownerless.push(...resolveUnknownName(saved, selection));
    else if (!answersForNames(selection)) ofOtherFiles.push(saved);
    else ownerless.push(addSuspect({ ...saved, outcome: { ...describeOtherFile(saved), hasNoModel: true } }, namesake));
  }
  return { owned, ownerless, ofOtherFiles };
}

const answersForNames = ({ answersFor }: ModelSelection): boolean => answersFor === "project" || answersFor === "names";

function resolveFor(model: SelectedModel, saved: SavedFailure, selection: ModelSelection): ResolvedFailure | undefined {
  const { folder, answersFor } = selection;
  const resolved = { ...saved, modelFile: model.file };
  const isSavedByName = saved.trace.file === undefined;
  const isSelectedByName = model.file === undefined && answersFor !== "model" && answersFor !== "assertion";
  // Within a project, a name is enough.
  if (isSavedByName && isSelectedByName) return resolved;
  if (!isOfOtherFile(saved.trace, model.listFiles(), folder)) return resolved;
  // If both name a file, they are known to be two models. Otherwise the trace is worth a try.
  if (!isSavedByName && !isSelectedByName && answersFor !== "assertion") return undefined;
  const isOptional = !isSavedByName && !answersForNames(selection);
  return { ...resolved, isOfOtherFile: true, ...(isOptional && { isOptional }) };
}

/** Returns an empty array if the trace is that of a model which is not selected. */
function resolveUnknownName(saved: SavedFailure, { models, folder, answersFor }: ModelSelection): OwnerlessFailure[] {
  const { trace } = saved;
  const ownerless = { ...saved, outcome: describeMissingModel(saved) };
  if (answersFor === "project") return [ownerless];
  const renamed = models.find((each) =>
    mayBeRenamed(trace, each.listFiles(), folder, () => each.build(trace.parameters)),
  );
  return renamed === undefined ? [] : [addSuspect(ownerless, renamed)];
}

function addSuspect(failure: OwnerlessFailure, { name, file }: SelectedModel): OwnerlessFailure {
  return { ...failure, suspect: { name, file } };
}

function describeMissingModel({ path, trace }: SavedFailure): Unreplayed {
  const file = trace.file ?? trace.definedIn;
  return {
    path,
    property: trace.property,
    outcome: "lost",
    reason: "no configuration matches its model and parameters",
    missing: `the model ${baseOf(trace.model)}${file === undefined ? "" : ` in ${file}`}`,
    remedy: 'If that was renamed or moved, update "model" or "file" in the trace. If it was removed, delete the trace',
    hasNoModel: true,
  };
}

/** Describes a trace that does not fail in the selected model, or was not tried there, and belongs to another file. */
function describeOtherFile({ path, trace }: SavedFailure): Unreplayed {
  const file = trace.file ?? trace.definedIn;
  return {
    path,
    property: trace.property,
    outcome: "lost",
    reason: `it belongs to the model of that name in ${file}`,
    isOfOtherFile: true,
    missing: `the model ${baseOf(trace.model)} in ${file}`,
    remedy: 'Check that file too. If its model has moved, update "file" in the trace',
  };
}

/** Marks the outcomes on which a job does not depend, and withdraws "fixed" from the traces of other files. */
export function qualifyOutcomes(
  outcomes: readonly ReplayOutcome[],
  saved: readonly ResolvedFailure[],
  configuration?: Pick<Checkable, "name" | "changed">,
): ReplayOutcome[] {
  return outcomes.map((replayed) => {
    const failure = saved.find(({ path }) => path === replayed.path);
    if (failure === undefined || replayed.outcome === "fails") return replayed;
    const qualified = failure.isOfOtherFile ? withdrawFixed(replayed, failure) : replayed;
    const isIncidental = configuration !== undefined && !isMeantFor(failure.trace, configuration);
    return isIncidental || needsNoReplay(failure, qualified) ? { ...qualified, isOptional: true } : qualified;
  });
}

/** A trace that was saved by name is the project's, whose own check answers for it once it has been tried here. */
function withdrawFixed(replayed: ReplayOutcome, failure: SavedFailure): ReplayOutcome {
  if (failure.trace.file !== undefined) return describeOtherFile(failure);
  return replayed.outcome === "fixed" ? { ...describeOtherFile(failure), isOptional: true } : replayed;
}

function needsNoReplay({ trace, isOptional, isLeftToSearch }: ResolvedFailure, replayed: ReplayOutcome): boolean {
  if (replayed.outcome !== "lost") return false;
  return isOptional === true || trace.wasFine === true || (isLeftToSearch === true && replayed.missing === undefined);
}

/** A trace is also tried with every value of a newer parameter, but it need not fit any except the default. */
const isMeantFor = (trace: Trace, { name, changed = {} }: Pick<Checkable, "name" | "changed">): boolean =>
  name === trace.model || namesOnlyIn(changed, trace.parameters).length === 0;
