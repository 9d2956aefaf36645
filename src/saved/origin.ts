/**
 * Decides which model has saved a trace. Its name is not enough, since two files may have models of one name, and a
 * model may have been renamed. Code is never loaded merely because a trace names its file.
 */

import { existsSync, realpathSync } from "node:fs";
import { relative, resolve } from "node:path";
import { definingSites, isOwnFile, shippedFile } from "../base/site.ts";
import { unlessThrown } from "../base/unless-thrown.ts";
import { baseOf } from "../define/configuration.ts";
import { loaded } from "../define/created.ts";
import type { Checkable } from "../define/model.ts";
import { withImports } from "../rewrite/source-files.ts";
import type { Trace } from "../trace/trace-file.ts";
import { namesOnlyIn, usesKnownNodes } from "./renamed.ts";

type Located = Pick<Checkable, "definedAt" | "addedAt">;

const listOwnFiles = (sites: Located["definedAt"]): string[] =>
  definingSites(sites)
    .map(({ file }) => file)
    .filter(isOwnFile);

/** Returns the user's files that have had a part in creating a model. The one that has started it comes last. */
const listDefiningFiles = ({ definedAt, addedAt }: Located): string[] => [
  ...listOwnFiles(definedAt),
  ...listOwnFiles(addedAt),
];

/** Returns the files by which a model is known: those that define it, and then those that are said to export it. */
export function listModelFiles(name: string, build: () => Located, exporting: readonly string[], folder: string) {
  const defining = unlessThrown(() => listDefiningFiles(build())) ?? [];
  const bundled = defining.length === 0 ? shippedFile(folder, name) : undefined;
  return [...defining, ...(bundled === undefined ? [] : [bundled]), ...exporting];
}

/** Returns what a trace of the model records as `definedIn`. */
export function findDefiningFile(model: Located, folder: string): string | undefined {
  const file = listDefiningFiles(model).at(-1);
  return file && relative(realPathOf(folder, "."), file).replaceAll("\\", "/");
}

/**
 * Returns whether a trace comes from another model than the one with the given `files`. If its own file is gone, the
 * model may have moved.
 */
export function isOfOtherFile(trace: Trace, files: readonly string[], folder: string): boolean {
  const origin = trace.definedIn ?? trace.file;
  if (origin === undefined || !existsSync(resolve(folder, origin))) return false;
  // Earlier releases recorded only the file on the command line, which may merely re-export the model.
  const imported = trace.definedIn === undefined ? withImports([resolve(folder, origin)], isOwnFile) : [];
  return ![trace.file, trace.definedIn, ...imported].some((file) => isAmong(file, files, folder));
}

/** Returns whether a model with the given `files` may have saved a trace that has another name. */
export function mayBeRenamed(trace: Trace, files: readonly string[], folder: string, build: () => Checkable): boolean {
  const { definedIn, file } = trace;
  const name = baseOf(trace.model);
  if (definedIn !== undefined && isAmong(definedIn, files, folder))
    return !isModelDefinedIn(realPathOf(folder, definedIn), name);
  if (isModelDefined(name)) return false;
  if (isAmong(file, files, folder)) return true;
  return !isOfOtherFile(trace, files, folder) && unlessThrown(() => fits(trace, build())) === true;
}

export const isModelDefined = (name: string): boolean => loaded.models.some((model) => model.name === name);

function isModelDefinedIn(file: string, name: string): boolean {
  return loaded.models.some((model) => model.name === name && listDefiningFiles(model).includes(file));
}

/** Without a file to go by, the model must at least have what the trace refers to. */
function fits(trace: Trace, { parameters, properties, skipped = [], system }: Checkable): boolean {
  const names = [...properties, ...skipped.map(({ property }) => property)].map(({ name }) => name);
  const hasProperty = trace.verdict === "step threw" || names.includes(trace.property);
  return hasProperty && namesOnlyIn(trace.parameters, parameters).length === 0 && usesKnownNodes(system, trace);
}

function isAmong(file: string | undefined, files: readonly string[], folder: string): boolean {
  return file !== undefined && files.some((each) => realPathOf(folder, each) === realPathOf(folder, file));
}

function realPathOf(folder: string, file: string): string {
  const path = resolve(folder, file);
  return unlessThrown(() => realpathSync(path)) ?? path;
}
