/**
 * Decides which model has saved a trace. The model's name is not enough, since two files may have same-named models,
 * and a model may have been renamed or moved. So a trace also records the `file` that was given on the command line,
 * and the file in which the model was defined (`definedIn`). This file compares them with today's files and their
 * imports. Code is never loaded merely because a trace names its file.
 */

import { existsSync, realpathSync } from "node:fs";
import { resolve } from "node:path";
import { exclude, includesName, listNames } from "../../base/lists.ts";
import { toProjectPath } from "../../base/paths.ts";
import { collectWithImports, DEFINES_MODEL, readSourceText } from "../../base/rewrite/source-files.ts";
import { findBundledModelFile, isProjectFile, listDefiningSites } from "../../base/site.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { stripConfiguration } from "../../modelling/define/configuration.ts";
import { loadedDefinitions } from "../../modelling/define/created-properties.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";
import { listProjectModelFiles } from "./folders.ts";
import { listExtraKeys, usesKnownNodes } from "./renamed.ts";

type ModelSites = Pick<Checkable, "definedAt" | "addedAt">;

const listOwnFiles = (sites: ModelSites["definedAt"]): string[] =>
  listDefiningSites(sites)
    .map(({ file }) => file)
    .filter(isProjectFile);

/** Returns the user's files on the call stacks that created a model. The outermost caller comes last. */
const listDefiningFiles = ({ definedAt, addedAt }: ModelSites): string[] => [
  ...listOwnFiles(definedAt),
  ...listOwnFiles(addedAt),
];

/** The files by which a model is known. */
export interface ModelFiles {
  /** The user's files that have created the model, or else the file of a bundled model. The outermost comes last. */
  readonly defining: readonly string[];
  /** The files that the command line or package.json names. They may export other models too. */
  readonly exporting: readonly string[];
}

export function findModelFiles(name: string, build: () => ModelSites, exporting: readonly string[], folder: string) {
  const defining = tryOrUndefined(() => listDefiningFiles(build())) ?? [];
  const bundled = defining.length === 0 ? findBundledModelFile(folder, name) : undefined;
  return { defining: bundled === undefined ? defining : [bundled], exporting } satisfies ModelFiles;
}

/** Returns what a trace of the model records as `definedIn`. */
export function findDefiningFile(model: ModelSites, folder: string): string | undefined {
  const file = listDefiningFiles(model).at(-1);
  return file && toProjectPath(resolveRealPath(folder, "."), file);
}

/**
 * Returns whether a trace comes from another model than the one with the given `files`. If its own file is gone, the
 * model may have moved.
 */
export function isOfOtherFile(trace: Trace, { defining, exporting }: ModelFiles, folder: string): boolean {
  const origin = trace.definedIn ?? trace.file;
  if (origin === undefined || !existsSync(resolve(folder, origin))) return false;
  if (isAmong(origin, defining, folder) || isAmong(trace.file, [...defining, ...exporting], folder)) return false;
  // The trace names another file that still exists. It may yet be this model's trace, in two cases. First, this model
  // imports that file, which no longer defines a model of that name. (Being imported, it has been loaded, so its models
  // are known.)
  const ownPaths = defining.map((file) => resolveRealPath(folder, file));
  const isImportedByModel =
    isAmong(origin, collectWithImports(ownPaths, isProjectFile), folder) &&
    !DEFINES_MODEL.test(readSourceText(resolve(folder, origin)));
  if (isImportedByModel && !isModelDefinedBy(origin, stripConfiguration(trace.model), folder)) return false;
  // Second, the model has moved, and the old file passes it on. Follow the imports of files that define no model. With
  // `definedIn`, they must re-export. Without it, the trace is from an earlier release, which recorded only the file on
  // the command line, so any import counts.
  const passesModelOn = (file: string) =>
    !DEFINES_MODEL.test(readSourceText(file)) &&
    (trace.definedIn === undefined || RE_EXPORTS.test(readSourceText(file)));
  const reached = collectWithImports([resolve(folder, origin)], isProjectFile, passesModelOn);
  return !reached.some((file) => isAmong(file, defining.slice(-1), folder));
}

const RE_EXPORTS = /\bexport\s[^;=(]*\bfrom\b/;

/** Returns whether a model with the given `files` may have saved a trace that has another name. */
export function mayBeRenamed(trace: Trace, files: ModelFiles, folder: string, build: () => Checkable): boolean {
  const { definedIn, file } = trace;
  const name = stripConfiguration(trace.model);
  // The trace comes from a file of this model. It was renamed unless that file still defines the old name.
  if (definedIn !== undefined && isAmong(definedIn, files.defining, folder))
    return !isModelDefinedBy(definedIn, name, folder);
  if (mayExistElsewhere(name, files, folder) || isOfOtherFile(trace, files, folder)) return false;
  // No other model claims the trace, so go by its file, or else by whether its contents fit this model.
  return (
    isAmong(file, [...files.defining, ...files.exporting], folder) ||
    tryOrUndefined(() => fitsModel(trace, build())) === true
  );
}

function isModelDefinedBy(file: string, name: string, folder: string): boolean {
  return loadedDefinitions.models.some(
    (model) => model.name === name && isAmong(file, listDefiningFiles(model), folder),
  );
}

/**
 * Returns whether the project may have another model with this name. A test loads only some of the project's models, so
 * this also looks for the name in the source of the others.
 */
function mayExistElsewhere(name: string, { defining }: ModelFiles, folder: string): boolean {
  if (includesName(loadedDefinitions.models, name)) return true;
  const ownPaths = defining.map((file) => resolveRealPath(folder, file));
  if (!ownPaths.some(isProjectFile)) return findBundledModelFile(folder, name) !== undefined;
  const others = exclude(collectWithImports(ownPaths.flatMap(listProjectModelFiles), isProjectFile), ownPaths);
  return others.some((file) => ['"', "'", "`"].some((quote) => readSourceText(file).includes(quote + name + quote)));
}

/** Returns whether a model has the property, the parameters and the nodes that a trace refers to. */
function fitsModel(trace: Trace, { parameters, properties, skipped = [], system }: Checkable): boolean {
  const names = listNames([...properties, ...skipped.map(({ property }) => property)]);
  const hasProperty = trace.verdict === "step threw" || names.includes(trace.property);
  return hasProperty && listExtraKeys(trace.parameters, parameters).length === 0 && usesKnownNodes(system, trace);
}

function isAmong(file: string | undefined, files: readonly string[], folder: string): boolean {
  return file !== undefined && files.some((each) => resolveRealPath(folder, each) === resolveRealPath(folder, file));
}

function resolveRealPath(folder: string, file: string): string {
  const path = resolve(folder, file);
  return tryOrUndefined(() => realpathSync(path)) ?? path;
}
