/** Selects configurations according to the command-line arguments and options. */

import { relative, resolve } from "node:path";
import { quoted, withText } from "../../../base/shell.ts";
import { drawing } from "../../../define/draws.ts";
import { addedTo, type Checkable, type Model, withWarnings } from "../../../define/model.ts";
import { suggestion } from "../../../define/names.ts";
import { ineffectiveAmong } from "../../../define/needs.ts";
import { resolveParameters, type Settings } from "../../../define/parameters.ts";
import { SynodError } from "../../../errors.ts";
import { sampledInstancesOf } from "../../../simulate/draws/sequence.ts";
import { baseOf, type SavedFailure } from "../../../trace/saved.ts";
import { readTrace, type Trace } from "../../../trace/trace-file.ts";
import { partsOf, type Word } from "../cli/model-argument.ts";
import type { Options } from "../cli/options.ts";
import { additionsIn, leftOutOf, nothingAdded, withAdditions } from "./additions.ts";
import { drawFor, drawingOf, drawingOfTrace, drawnOriginOf, valuesOfOwnTrace } from "./drawn-traces.ts";
import { loadModels, modelNamed } from "./models.ts";
import { settingThatAdds } from "./other-settings.ts";

export interface Chosen {
  readonly name: string;
  /** Builds the model. Errors thrown by its definition propagate. */
  readonly build: () => Checkable;
  /** Builds the model with all of its properties. Set only if `build` keeps a subset. */
  readonly whole?: () => Checkable;
  /**
   * Metadata that is available without rebuilding the model. Absent if the definition throws; the search reports that
   * error.
   */
  readonly outline?: Pick<Checkable, "name" | "parameters" | "definedAt" | "addedAt" | "draws">;
  /** The model's file, if it was given on the command line. */
  readonly file: string | undefined;
  /** The files whose properties were added with `--with`, if any. */
  readonly with?: readonly string[] | undefined;
  /** The descriptions of the model and of the configuration. */
  readonly about?: readonly [model: string, configuration: string];
  /** The command-line arguments that select only this configuration. */
  readonly words?: string;
  /** Returns a change of one parameter that adds a missing property, if there is one. */
  readonly settingFor?: (property: string) => Options["set"] | undefined;
  /** Set if this is not a configuration to search, but a saved failure to replay. */
  readonly replays?: SavedFailure;
  /** Set if `synod check` makes so many random runs instead of a search. */
  readonly runs?: number | undefined;
  /** What its traces record about its draws. */
  readonly drawn?: Trace["drawn"];
  /** Builds the model with the given values of all parameters, and with all of its properties. */
  readonly buildWith?: (values: Settings) => Checkable;
  /** If a trace was found in its draws, returns the function that builds the model in which to replay it. */
  readonly builderOfOwn?: (trace: Trace) => (() => Checkable) | undefined;
  /** If it has the parameters of a trace that was drawn, builds the model that makes such draws. */
  readonly buildDraws?: () => Checkable | undefined;
}

/**
 * A model and, optionally, one of its configurations. Omitting the configuration means all of them, or the user's own
 * parameters.
 */
export interface Entry extends Pick<Word, "file"> {
  readonly model: Model;
  readonly configuration?: string;
  /** The warnings about the files of `--with`. */
  readonly warnings?: readonly string[];
}

export const nameOf = ({ model, configuration = "" }: Entry): string =>
  configuration === "" ? model.modelName : `${model.modelName}/${configuration}`;

/** Returns the command-line argument that selects only this entry. */
export function selectorOf(entry: Entry): string {
  const own = entry.configuration === "" ? `${entry.model.modelName}/` : nameOf(entry);
  return entry.file === undefined ? own : `${entry.file}/${own}`;
}

export const build = ({ model, configuration, warnings = [] }: Entry, set: Options["set"]): Checkable =>
  withWarnings(configuration === undefined ? model(set) : model.configured(configuration, set), warnings);

/** Like `build`, but also draws the parameters of `--draw`. They replace what the configuration has for them. */
function buildDrawing(entry: Entry, set: Options["set"], draw: Options["draw"]): Checkable {
  if (Object.keys(draw).length === 0) return build(entry, set);
  const pinned = Object.keys(draw).find((name) => Object.hasOwn(set, name));
  if (pinned !== undefined) throw new SynodError("badParameter", `${pinned} is given to both --set and --draw`);
  const own = configurationOf(entry);
  const configuration = { ...own, draw: { ...own?.draw, ...draw } };
  return drawing(nameOf(entry), entry.model.parameters, configuration, set, (values) => build(entry, values));
}

const configurationOf = ({ model, configuration }: Entry) =>
  model.configurations.find(({ name }) => name === configuration);

/** Resolves the command-line arguments, defaulting to all models. Throws SYN001 or SYN005. */
export async function entriesFor(
  folder: string,
  options: Pick<Options, "words" | "with"> & Partial<Pick<Options, "set">>,
): Promise<readonly Entry[]> {
  const entries = await entriesNamed(folder, options.words);
  if (options.with.length === 0) return entries;
  if (options.words.length === 0 && entries.length > 1)
    throw new SynodError("badParameter", "--with needs the name of a model, because each model has its own view", {
      hint: `Example: synod check ${entries[0]?.model.modelName}${withText(options.with)}`,
    });
  const additions = await additionsIn(folder, options.with);
  // Entries are compared by the identity of their models.
  const extended = new Map(entries.map(({ model }) => [model, withAdditions(model, additions)]));
  return entries.map((entry) => {
    const warnings = [...additions.warnings, ...leftOutOf(entry.model, additions, options.set)];
    return { ...entry, model: extended.get(entry.model) as Model, warnings };
  });
}

async function entriesNamed(folder: string, words: readonly string[]): Promise<readonly Entry[]> {
  const found: Entry[] = [];
  for (const { file, name } of words.length === 0 ? [{}] : words.map((word) => partsOf(folder, word))) {
    const models = await loadModels(folder, { file, name });
    if (name === undefined) found.push(...models.map((model) => ({ model, file })));
    else found.push(entryNamed(models, folder, file, file === undefined ? name : wholeName(models, name)));
  }
  return found;
}

/** Returns the distinct models of the entries, omitting those without configurations. */
export const modelsIn = (entries: readonly Entry[]): readonly Model[] =>
  [...new Set(entries.map(({ model }) => model))].filter(({ configurations }) => configurations.length > 0);

/** `raft/` selects the unnamed configuration, whereas `raft` selects all of them. */
function entryNamed(models: readonly Model[], folder: string, file: string | undefined, name: string): Entry {
  const model = modelNamed(models, folder, { file, name });
  const [, configuration, more] = name.split("/");
  if (configuration === undefined) return { model, file };
  const known = model.configurations.map((each) => each.name);
  if (more === undefined && known.includes(configuration)) return { model, file, configuration };
  const names = known.map((each) => nameOf({ model, configuration: each }));
  throw new SynodError(
    "unknownModel",
    `${model.modelName} has no configuration ${configuration || "with an empty name"}`,
    {
      hint: `${suggestion(name, names)} \`synod list ${file ?? model.modelName}\` lists them all.`,
    },
  );
}

/** Returns the full name of a configuration. The model name may be omitted if the file exports only one model. */
function wholeName([first, other]: readonly Model[], part: string): string {
  return other !== undefined || baseOf(part) === first?.modelName ? part : `${first?.modelName}/${part}`;
}

/**
 * What configurations are selected for. Unless they are named explicitly, `search` skips those that are for simulation
 * only, `check` does so unless they declare their runs, and `simulate` skips seeded bugs.
 */
export type Purpose = "search" | "check" | "simulate";

export const hasRuns = ({ runs }: Chosen): boolean => runs !== undefined;

/** Returns the selected configurations. Throws SYN001 to SYN005. */
export async function choose(folder: string, options: Options, purpose: Purpose) {
  return (await selectionOf(folder, options, purpose)).chosen;
}

/** Like `choose`, but also returns the models that are selected as a whole, and their `simulateOnly` configurations. */
export async function selectionOf(folder: string, options: Options, purpose: Purpose) {
  const { words, set, draw, full, properties } = options;
  if (options.near !== undefined)
    return { chosen: await chosenNear(folder, options, options.near), simulateOnly: [], models: [] };
  const hasSettings = Object.keys({ ...set, ...draw }).length > 0;
  const named = await entriesFor(folder, options);
  if (words.length === 0 && hasSettings && named.length > 1) throw modelNeededFor(options, named);
  const isWholeModel = ({ configuration }: Entry) => configuration === undefined && !hasSettings;
  const makesRuns = purpose === "check" && !asksForSearch(options);
  const all = named.flatMap((entry): Entry[] => {
    if (!isWholeModel(entry)) return [entry];
    const { modelName, configurations } = entry.model;
    const isNamed = (name: string) => words.includes(`${modelName}/${name}`) || (!name && words.includes(modelName));
    return configurations
      .filter((each) => full || !each.full)
      .filter(({ name, expect, simulateOnly, runs }) =>
        purpose === "simulate"
          ? expect === undefined || isNamed(name)
          : !simulateOnly || (makesRuns && runs !== undefined),
      )
      .map(({ name }) => ({ ...entry, configuration: name }));
  });
  const entries = all.filter((each, at) => all.findIndex((other) => isSameEntry(each, other)) === at);
  const chosen = entries.map((each) => ({
    ...chosenFrom(each, nameAmong(entries, each, folder), options),
    runs: makesRuns ? runsOf(each, options) : undefined,
  }));
  const skipped = simulateOnlyIn(named.filter(isWholeModel), entries);
  const simulateOnly = [...new Set(skipped.map((each) => nameAmong(entries, each, folder)))];
  if (options.with.length > 0 && chosen.length > 0 && chosen.every(addsNothing)) throw nothingAdded();
  if (chosen.length > 0)
    return {
      chosen: properties.length === 0 ? chosen : withOnly(chosen, properties),
      simulateOnly,
      howToInclude: howToInclude(skipped, options),
      models: named.filter(isWholeModel),
    };
  const problem =
    purpose !== "simulate"
      ? "there is nothing to check: all configurations need --full or are for simulation only"
      : "there is nothing to simulate: all configurations need --full or have a seeded bug";
  const onRuns = asksForSearch(options) ? " With --engine or --external, declared runs are left out." : "";
  throw new SynodError("noModels", problem, {
    hint: `Name a configuration; \`synod list <model>\` lists them all.${onRuns}`,
  });
}

/** Returns whether the options ask for a particular kind of search, which declared runs are not. */
const asksForSearch = ({ limits, external }: Options): boolean => (limits.engine ?? external) !== undefined;

/** A configuration whose draws are all pinned with `--set` is searched, unless an option is about its runs. */
function runsOf(entry: Entry, { set, limits }: Options): number | undefined {
  const { runs, draw = {} } = configurationOf(entry) ?? {};
  const drawn = Object.keys(draw);
  const isPinned = drawn.length > 0 && drawn.every((name) => Object.hasOwn(set, name));
  const isSearched = isPinned && (limits.runs ?? limits.seed ?? limits.depth) === undefined;
  return runs === undefined || isSearched ? undefined : (limits.runs ?? runs);
}

/**
 * Selects the models for `--near`. The default is the trace's own, and one without a configuration gets the parameters
 * of the trace, as in `synod replay`.
 */
async function chosenNear(folder: string, options: Options, path: string): Promise<Chosen[]> {
  const { words, properties } = options;
  const trace = readTrace(resolve(folder, path));
  if (words.length === 0) requireModelOf(trace, await loadModels(folder, { name: trace.model }), "before --near");
  const named = await entriesFor(folder, { ...options, words: words.length > 0 ? words : [baseOf(trace.model)] });
  const isOwn = ({ model }: Entry) => model.modelName === baseOf(trace.model);
  // A file may export other models too.
  const isAsked = (entry: Entry) => isOwn(entry) || named.length === words.length || !named.some(isOwn);
  const entries = named.filter(isAsked);
  const chosen = entries.map((entry) => {
    const hasNameOfTrace = entry.configuration === undefined && isOwn(entry) && entries.length === 1;
    return chosenForTrace(entry, hasNameOfTrace ? trace.model : nameAmong(entries, entry, folder), trace, options);
  });
  return properties.length === 0 ? chosen : withOnly(chosen, properties);
}

/** A configuration that is named takes only the values that it draws from the trace. */
function chosenForTrace(entry: Entry, name: string, trace: Trace, options: Options): Chosen {
  const { model } = entry;
  const own = configurationOf(entry);
  const usual = resolveParameters(name, model.parameters, { ...own?.set } as Settings);
  const draw = drawFor(model, own, trace);
  const drawn = Object.keys(draw).map((each) => [each, trace.parameters[each] ?? usual[each]]);
  const values = own === undefined ? changedIn(trace, model) : Object.fromEntries(drawn);
  const chosen = chosenFrom(entry, name, options, values);
  const draws =
    own === undefined ? drawingOfTrace(model, trace, options.set) : drawingOf(model, { ...own, draw }, options.set);
  if (draws === undefined) return chosen;
  const buildDraws = () => ({ ...draws, name });
  return { ...chosen, buildDraws, drawn: drawnOriginOf(model, buildDraws(), trace.drawn?.overrides ?? {}) };
}

/** Throws SYN001 if a trace's model is in a file of its own, which is never loaded merely because a trace names it. */
export function requireModelOf({ model, file }: Trace, models: readonly Model[], where: string): void {
  if (file === undefined || models.some(({ modelName }) => modelName === baseOf(model))) return;
  throw new SynodError("unknownModel", `the project has no model ${model}, which was in ${file}`, {
    hint: `Pass that file ${where}.`,
  });
}

/** Returns the parameters of a trace that the model has, and that differ from its defaults. */
function changedIn(trace: Trace, { parameters }: Model): Options["set"] {
  const isChanged = ([name, value]: [string, unknown]) =>
    Object.hasOwn(parameters, name) && parameters[name]?.default !== value;
  return Object.fromEntries(Object.entries(trace.parameters).filter(isChanged));
}

/** The example names a model that has the parameters, if there is one. */
function modelNeededFor({ set, draw }: Options, entries: readonly Entry[]): SynodError {
  const fitting = entries.find(({ model }) =>
    Object.keys({ ...set, ...draw }).every((name) => name in model.parameters),
  );
  const [flag, command] = Object.keys(draw).length > 0 ? ["--draw", "simulate"] : ["--set", "check"];
  return new SynodError("badParameter", `${flag} needs the name of a model, because there are several`, {
    hint: `Example: synod ${command} ${fitting?.model.modelName ?? "<model>"}${settingsText(set)}${drawText(draw)}`,
  });
}

export const drawText = (draw: Options["draw"]): string =>
  Object.entries(draw)
    .map(
      ([name, values = []]) =>
        ` --draw ${quoted(`${name}=${"min" in values ? `${values.min}..${values.max}` : values}`)}`,
    )
    .join("");

export const settingsText = (set: Options["set"]): string =>
  Object.entries(set)
    .map(([parameter, value]) => ` --set ${quoted(`${parameter}=${value}`)}`)
    .join("");

/** A configuration whose definition throws has no outline, and reports that error later. */
const addsNothing = ({ outline, build }: Chosen): boolean => outline !== undefined && addedTo(build()).length === 0;

const isSameEntry = (a: Entry, b: Entry): boolean => a.model === b.model && a.configuration === b.configuration;

/** Returns the models' `simulateOnly` configurations that are not among the selected ones. */
function simulateOnlyIn(models: readonly Entry[], selected: readonly Entry[]): readonly Entry[] {
  const marked = models.flatMap((entry) =>
    entry.model.configurations
      .filter((each) => each.simulateOnly)
      .map(({ name }) => ({ ...entry, configuration: name })),
  );
  return marked.filter((each) => !selected.some((other) => isSameEntry(each, other)));
}

function howToInclude(skipped: readonly Entry[], { full, limits, external }: Options): string {
  const configurations = skipped.map(configurationOf);
  const changes = [
    configurations.some((each) => each?.runs === undefined) && "declare `runs` in the configuration",
    configurations.some((each) => each?.full) && !full && "add --full",
    limits.engine !== undefined && "leave out --engine",
    external !== undefined && "leave out --external",
  ];
  return changes.filter((each) => each !== false).join(" and ");
}

/** Finds the configuration that another thread selected. */
export function sameAmong(chosen: readonly Chosen[], wanted: Pick<Chosen, "name" | "file"> | undefined): Chosen {
  const found = chosen.find(({ name, file }) => name === wanted?.name && file === wanted.file);
  if (found === undefined) throw new Error("this thread selected different configurations from the command thread");
  return found;
}

/**
 * Builds the model once up front to catch invalid parameters. Each search rebuilds it, because a model retains its
 * caches. `ofTrace` has values that the user has not chosen, which get no warning.
 */
function chosenFrom(entry: Entry, name: string, options: Options, ofTrace: Settings = {}): Chosen {
  const { model, file } = entry;
  const { draw } = options;
  const set = { ...ofTrace, ...options.set };
  const about = [model.about, configurationOf(entry)?.about ?? ""] as const;
  const words = `${selectorOf(entry)}${settingsText(set)}${drawText(draw)}${withText(options.with)}`;
  const added = options.with.length > 0 && { with: options.with };
  const settingFor = (property: string) =>
    settingThatAdds(property, model.parameters, (change) => build(entry, { ...set, ...change }));
  const buildWith = (values: Settings) => ({ ...build(entry, values), name });
  const chosen = {
    name,
    file,
    ...added,
    about,
    words,
    settingFor,
    buildWith,
    builderOfOwn(trace: Trace) {
      const values = valuesOfOwnTrace(model, configurationOf(entry), set, trace);
      return values && (() => buildWith(values));
    },
    build() {
      const built = { ...buildDrawing(entry, set, draw), name };
      return withWarnings(built, ineffectiveAmong({ ...options.set, ...draw }, model.parameters, built));
    },
  };
  try {
    const built = chosen.build();
    const { parameters, definedAt, addedAt, draws } = built;
    const outline = { name, parameters, definedAt, addedAt, ...(draws && { draws }) };
    return { ...chosen, outline, drawn: drawnOriginOf(model, built, draw) };
  } catch (failure) {
    if (failure instanceof SynodError && (failure.kind === "badParameter" || failure.kind === "unknownOption"))
      throw failure;
    return chosen;
  }
}

/**
 * Returns the entry's name, qualified by its file (`counter/left.ts`) if another file has a model with the same name.
 */
function nameAmong(entries: readonly Entry[], entry: Entry, folder: string): string {
  const { model, file } = entry;
  const isAmbiguous = entries.some((each) => each.model !== model && each.model.modelName === model.modelName);
  return isAmbiguous && file !== undefined ? `${nameOf(entry)}/${placeOf(folder, file)}` : nameOf(entry);
}

/** Returns a file's path relative to the project folder, with forward slashes. */
export function placeOf(folder: string, file: string): string {
  return relative(folder, resolve(folder, file)).replaceAll("\\", "/");
}

/** Groups configurations by model. Models with the same name are qualified by their files. */
export function groupsOf(chosen: readonly Chosen[], folder: string) {
  const isSame = (a: Chosen, b: Chosen) => baseOf(a.name) === baseOf(b.name) && a.file === b.file;
  const firsts = chosen.filter((each, at) => chosen.findIndex((other) => isSame(other, each)) === at);
  return firsts.map((first) => {
    const model = baseOf(first.name);
    const isAmbiguous = firsts.some((other) => other !== first && baseOf(other.name) === model);
    const place = isAmbiguous && first.file !== undefined ? `/${placeOf(folder, first.file)}` : "";
    return { model: model + place, members: chosen.filter((each) => isSame(each, first)) };
  });
}

/** Keeps the named properties and all witnesses, which guard against vacuity. Throws SYN002 for an unknown name. */
function withOnly(chosen: readonly Chosen[], names: readonly string[]): Chosen[] {
  const hasSearch = !chosen.every(hasRuns);
  // Random runs cannot check a `possible` property, so it is left to the searches.
  const checkedBy = (each: Chosen) =>
    propertiesOf(each.build()).filter(({ kind }) => kind !== "possible" || !hasRuns(each) || !hasSearch);
  const all = chosen.map((each) => checkedBy(each).map(({ name }) => name));
  const known = [...new Set(all.flat())];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new SynodError("unknownProperty", `the selected models have no property ${unknown}`, {
      hint: settingHint(chosen, unknown) ?? suggestion(unknown, known),
    });
  return chosen
    .filter((_, at) => all[at]?.some((name) => names.includes(name)))
    .map((each) => ({ ...each, build: () => narrowed(each.build(), names), whole: each.build }));
}

/** With drawn parameters, returns the properties of several instances, since they may differ. */
function propertiesOf(model: Checkable): Checkable["properties"] {
  if (model.draws === undefined) return model.properties;
  return sampledInstancesOf(model).flatMap(({ properties }) => properties);
}

/** Tries only the first configuration, because a model is built once for each value of each parameter. */
function settingHint([first]: readonly Chosen[], property: string): string | undefined {
  const setting = first?.settingFor?.(property);
  return first && setting && `${first.name} has it with${settingsText(setting)}.`;
}

/** Keeps the named properties, and drops the expected violation if its property is not among them. */
export function narrowed({ expect, ...model }: Checkable, names: readonly string[]): Checkable {
  const properties = model.properties.filter(({ name, kind }) => names.includes(name) || kind === "sometimes");
  const { draws } = model;
  // Another draw may have further properties.
  const ofDraws = draws && {
    draws: {
      ...draws,
      required: propertiesOf(model).filter(({ name }) => names.includes(name)),
      build: (values: Options["set"]) => narrowed(draws.build(values), names),
    },
  };
  return { ...model, ...ofDraws, properties, ...(expect && names.includes(expect.violates) && { expect }) };
}
