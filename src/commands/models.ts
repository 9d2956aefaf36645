/**
 * Finds and loads models. A project declares them in package.json, as `"synod": { "models": "./models/index.ts" }` or
 * as an array of such files. Outside such a project, Synod's own package.json supplies the bundled models. Model files
 * can also be passed on the command line.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import Module, { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { whileLoading } from "../base/running.ts";
import { textIn } from "../base/text-in.ts";
import { isModel, type Model } from "../define/model.ts";
import { nameGivenTwice, nearest, suggestion } from "../define/names.ts";
import { PACKAGE, shippedFile } from "../define/site.ts";
import { isObject } from "../define/value.ts";
import { reasonOf, SynodError } from "../errors.ts";
import { baseOf } from "../trace/saved.ts";
import { tsconfigOf } from "./tsconfig.ts";

/** A parsed command-line argument: an optional model file, and an optional model or configuration name. */
export type Word = { readonly file?: string | undefined; readonly name?: string | undefined };

/** Whether an argument is a file path, judging by its extension or its prefix. */
export const isFile = (word: string): boolean => /\.[mc]?[jt]s$|^\.{0,2}[\\/]|^\.{1,2}$|^[a-z]:[\\/]/i.test(word);

/** Splits an argument into a file and a name. `lease.ts/forgets` contains both, unless that path exists on disk. */
export function partsOf(folder: string, word: string): Word {
  const [, file = "", name = ""] = /^(.+\.[mc]?[jt]s)[\\/](.+)$/i.exec(word) ?? [];
  const isInFile = file !== "" && !existsSync(resolve(folder, word));
  if (isInFile && statSync(resolve(folder, file), { throwIfNoEntry: false })?.isFile()) return { file, name };
  return isFile(word) ? { file: word } : { name: word };
}

/**
 * Loads the models from a file, from the project containing `folder`, or from Synod itself. If a bundled model is
 * named, as in `raft/duel`, only that model is loaded, because loading them all would take a tenth of the time of a
 * small check.
 */
export async function loadModels(folder: string, { file, name = "" }: Word): Promise<readonly Model[]> {
  if (file !== undefined) return await exportedModels(resolve(folder, file), file, "");
  const manifest = manifestFor(folder);
  const single = usesBundledModels(folder) ? shippedFile(folder, baseOf(name)) : undefined;
  if (single) return await modelsListed(manifest, single, resolve(folder, single));
  const models: Model[] = [];
  for (const listed of manifest.models) models.push(...(await modelsListed(manifest, listed)));
  return withDistinctNames([...new Set(models)], `the files named by ${manifest.path} export`);
}

function modelsListed(manifest: Manifest, listed: string, path = locationOf(manifest, listed)): Promise<Model[]> {
  const origin = `, named by ${manifest.path}`;
  return exportedModels(path, `${listed}${origin},`, origin);
}

const OWN_HINT = " These models are bundled with Synod. To use your own, pass its file, such as ./protocols/lease.ts.";

/** Looks up the model for a name such as `raft/duel`. Throws SYN001 if it is unknown. */
export function modelNamed(models: readonly Model[], folder: string, { file, name = "" }: Word): Model {
  const model = models.find(({ modelName }) => modelName === baseOf(name));
  if (model !== undefined) return model;
  const known = models.map(({ modelName }) => modelName);
  const isOwn = file !== undefined || hasModels(folder) || nearest(name, known) !== undefined;
  const usual = `${suggestion(name, known)} \`synod list\` lists them all.${isOwn ? "" : OWN_HINT}`;
  // Only suggest the bundled model. Falling back to it could hide that the project's own model has gone missing.
  const shipped = file === undefined && shippedFile(folder, baseOf(name));
  const listing = `add "synod/models/${baseOf(name)}" to the array "synod.models" in package.json`;
  const hint = shipped ? `${usual} To use the bundled model, ${listing}, or pass its file: ${shipped}` : usual;
  throw new SynodError("unknownModel", `unknown model ${name}`, { hint });
}

export const hasModels = (folder: string): boolean => projectManifest(folder) !== undefined;

/** Returns whether model names refer to the models that are bundled with Synod. */
export const usesBundledModels = (folder: string): boolean =>
  manifestFor(folder).path === join(PACKAGE, "package.json");

/** Returns the paths of the files in which a model is looked up. */
export function filesOfModels(folder: string, { file }: Word): readonly string[] {
  if (file !== undefined) return [resolve(folder, file)];
  const manifest = manifestFor(folder);
  return manifest.models.map((listed) => locationOf(manifest, listed));
}

/** Returns the path of the file that exports a model that has been loaded. */
export async function fileOfModel(folder: string, { file, name = "" }: Word): Promise<string> {
  const files = filesOfModels(folder, { file });
  for (const path of files.slice(0, -1))
    if ((await exportedModels(path, path, "")).some(({ modelName }) => modelName === baseOf(name))) return path;
  return files.at(-1) as string;
}

type Manifest = { readonly path: string; readonly models: readonly string[] };

const manifestFor = (folder: string) => projectManifest(folder) ?? (projectManifest(PACKAGE) as Manifest);

/** Returns the nearest package.json at or above `folder` that declares models. */
function projectManifest(folder: string): Manifest | undefined {
  for (const path of filesAbove(resolve(folder), "package.json")) {
    const models = modelsNamedBy(path);
    if (models !== undefined) return { path, models };
  }
  return undefined;
}

/** Throws SYN005 if the field is malformed. Ignoring it would silently check other models instead of the user's. */
function modelsNamedBy(path: string): readonly string[] | undefined {
  const manifest = jsonIn(path);
  if (!isObject(manifest)) return undefined;
  const malformed = (problem: string) =>
    new SynodError("noModels", problem, { hint: 'Write "synod": { "models": "./models/index.ts" }, with your path.' });
  const { synod } = manifest;
  if (synod === undefined) {
    const isMisspelled = ([key, value]: [string, unknown]) =>
      nearest(key.toLowerCase(), ["synod"]) !== undefined && isObject(value) && "models" in value;
    const [misspelled] = Object.entries(manifest).find(isMisspelled) ?? [];
    if (misspelled !== undefined) throw malformed(`${path} has ${JSON.stringify(misspelled)} instead of "synod"`);
    return undefined;
  }
  if (!isObject(synod)) throw malformed(`"synod" in ${path} is not an object`);
  const { models } = synod;
  const listed = [models].flat();
  if (listed.length > 0 && listed.every((each) => typeof each === "string")) return listed;
  if (models !== undefined)
    throw new SynodError("noModels", `"synod": { "models": … } in ${path} does not name files`, {
      hint: 'It must be a path, such as "./models/index.ts", or an array of paths.',
    });
  const [other] = Object.keys(synod);
  if (other !== undefined) throw malformed(`"synod" in ${path} has ${JSON.stringify(other)} but no "models"`);
  return undefined;
}

/** Yields every file or folder with this name in `folder` and its ancestors, nearest first. */
export function* filesAbove(folder: string, name: string): Generator<string> {
  if (existsSync(join(folder, name))) yield join(folder, name);
  if (dirname(folder) !== folder) yield* filesAbove(dirname(folder), name);
}

/** Parses a JSON file, or text already read from it. Throws SYN024 on failure. */
export function jsonIn(path: string, text = textIn(path)): unknown {
  try {
    return JSON.parse(text);
  } catch (failure) {
    throw new SynodError("cannotRead", `cannot read ${path}: ${reasonOf(failure)}`);
  }
}

function locationOf({ path }: Manifest, listed: string): string {
  const file = resolve(dirname(path), listed);
  if (isFile(listed) && (/^[./\\]/.test(listed) || existsSync(file))) return file;
  try {
    return createRequire(path).resolve(listed);
  } catch (failure) {
    throw new SynodError("noModels", `cannot find ${listed}, named by ${path}: ${reasonOf(failure)}`);
  }
}

/**
 * Returns the distinct models that a module exports, directly or in arrays. `subject` and `origin` appear in error
 * messages.
 */
async function exportedModels(path: string, subject: string, origin: string): Promise<Model[]> {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory())
    throw new SynodError("noModels", `${path} is a folder${origin}`, {
      hint: "Pass the file that exports the models.",
    });
  const models = [...new Set((await exportsOf(path, path, origin)).flat().filter(isModel))];
  if (models.length === 0)
    throw new SynodError("noModels", `${subject} exports no models`, { hint: "Export the result of defineModel." });
  return withDistinctNames(models, `${path} exports`);
}

/** Throws SYN006 if two models have the same name. `exporter` begins the message. */
function withDistinctNames(models: Model[], exporter: string): Model[] {
  const twice = nameGivenTwice(models.map(({ modelName }) => modelName));
  if (twice === undefined) return models;
  throw new SynodError("badDefinition", `${exporter} two models called ${twice}`, { hint: "Rename one of them." });
}

/** Returns a module's exported values. Throws SYN005, with `name` and `origin` in the message. */
export async function exportsOf(path: string, name: string, origin = ""): Promise<unknown[]> {
  return Object.values(await moduleExports(path, name, origin));
}

/** Like `exportsOf`, but keeps the names of the exports. */
export async function moduleExports(path: string, name: string, origin: string): Promise<Record<string, unknown>> {
  if (!existsSync(path)) throw new SynodError("noModels", `there is no file ${path}${origin}`);
  return await loadModule(path).catch((failure: unknown) => {
    if (failure instanceof SynodError) throw failure;
    throw new SynodError("noModels", `cannot load ${name}: ${reasonOf(failure)}`, { cause: failure });
  });
}

/** Returns a predicate that checks whether a value has all of the given methods. */
export const withMethods =
  (...names: readonly string[]) =>
  (value: unknown): boolean =>
    isObject(value) && names.every((name) => typeof value[name] === "function");

const require = createRequire(import.meta.url);

/** Loads a TypeScript or JavaScript module, in either ESM or CommonJS format, and returns its exports. */
export const loadModule = (path: string): Promise<Record<string, unknown>> => whileLoading(path, () => moduleAt(path));

async function moduleAt(path: string): Promise<Record<string, unknown>> {
  // When Synod runs from source, a loader is already registered.
  const needsLoader = /\.[mc]?ts$/.test(path) && !import.meta.url.endsWith(".ts");
  try {
    if (needsLoader) {
      await shareThisCopy();
      const [nearestTsconfig] = filesAbove(dirname(path), "tsconfig.json");
      await registerTypeScript(nearestTsconfig && (await tsconfigOf(path, nearestTsconfig)));
    }
    // On Node 20, a CommonJS module compiled from TypeScript cannot require ES modules if it was loaded with `import`.
    const module = path.endsWith(".cts") ? { default: require(path) } : await import(pathToFileURL(path).href);
    // `import` detects only some named exports of a CommonJS module, but the default export contains them all.
    return isObject(module.default) ? { ...module, ...module.default } : module;
  } catch (failure) {
    const cause = needsLoader ? misreadByTsx(path) : undefined;
    throw cause === undefined ? failure : new Error(cause, { cause: failure });
  }
}

/** The tsconfig.json that tsx is currently using, and a function that unregisters tsx. */
let registered: { readonly tsconfig: string | undefined; readonly end: () => Promise<void> } | undefined;

/**
 * Registers tsx with the given tsconfig.json, so that its `paths` apply to imports. By default tsx would use the one in
 * the working folder.
 */
async function registerTypeScript(tsconfig: string | undefined): Promise<void> {
  if (registered !== undefined && registered.tsconfig === tsconfig) return;
  await registered?.end();
  const { TSX_TSCONFIG_PATH: chosen } = process.env;
  const followed = chosen ?? tsconfig;
  // Register both loaders, since the project's package.json determines the module format of a .ts file.
  const commonJs = await import("tsx/cjs/api");
  const esModules = await import("tsx/esm/api");
  // The CommonJS loader can only be configured through the environment.
  if (followed !== undefined) process.env.TSX_TSCONFIG_PATH = followed;
  const endCommonJs = commonJs.register();
  if (chosen === undefined) delete process.env.TSX_TSCONFIG_PATH;
  const endEsModules = esModules.register(followed === undefined ? {} : { tsconfig: followed });
  const end = () => {
    endCommonJs();
    return endEsModules();
  };
  registered = { tsconfig, end };
}

/** Detects problems for which tsx reports a misleading error, and returns the real cause. */
function misreadByTsx(path: string): string | undefined {
  if (path.includes("?")) return "TypeScript cannot be loaded from a path with a question mark";
  const [manifest] = filesAbove(dirname(path), "package.json");
  const hasMark = manifest !== undefined && readFileSync(manifest, "utf8").startsWith("\ufeff");
  return hasMark ? `${manifest} begins with a byte-order mark: save it without one` : undefined;
}

/**
 * Adds the running copy of Synod to the `require` cache. Otherwise TypeScript compiled to CommonJS would load a second
 * copy, which would not recognise the models of the first.
 */
async function shareThisCopy(): Promise<void> {
  const entry = require.resolve("synod");
  // The build lists the files that the entry imports.
  const chunks: readonly string[] = JSON.parse(textIn(join(dirname(entry), "chunks.json")));
  const imported = chunks.map((name) => join(dirname(entry), name));
  for (const filename of [entry, ...imported]) {
    const exports = await import(pathToFileURL(filename).href);
    require.cache[filename] = Object.assign(new Module(filename), { filename, exports, loaded: true });
  }
}
