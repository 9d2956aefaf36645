/**
 * Reads the model files that a project declares in package.json, as `"synod": { "models": "./models/index.ts" }` or as
 * an array of such files. Outside such a project, Synod's own package.json supplies the bundled models.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { findFilesAbove } from "../../../base/files-above.ts";
import { readJsonFile } from "../../../base/read-text.ts";
import { PACKAGE_ROOT } from "../../../base/site.ts";
import { createNoModelsError, summariseError } from "../../../errors.ts";
import { findNearestName } from "../../../modelling/define/names.ts";
import { isObject } from "../../../modelling/values/value.ts";
import { isFileArgument } from "../cli/model-argument.ts";

export type ModelManifest = { readonly path: string; readonly models: readonly string[] };

export const loadManifest = (folder: string): ModelManifest =>
  findProjectManifest(folder) ?? (findProjectManifest(PACKAGE_ROOT) as ModelManifest);

export const hasModels = (folder: string): boolean => findProjectManifest(folder) !== undefined;

/**
 * Returns the files that locate the projects of some models: a model's own file if it was given on the command line,
 * and otherwise the package.json that lists it.
 */
export function listProjectFiles(models: readonly { readonly file: string | undefined }[], folder: string): string[] {
  const findManifestPath = () => findProjectManifest(folder)?.path ?? [];
  return [...new Set(models.map(({ file }) => file))].flatMap((file) => file ?? findManifestPath());
}

/** Returns whether model names refer to the models that are bundled with Synod. */
export const usesBundledModels = (folder: string): boolean =>
  loadManifest(folder).path === join(PACKAGE_ROOT, "package.json");

/** Returns the nearest package.json at or above `folder` that declares models. */
function findProjectManifest(folder: string): ModelManifest | undefined {
  for (const path of findFilesAbove(resolve(folder), "package.json")) {
    const models = readListedModels(path);
    if (models !== undefined) return { path, models };
  }
  return undefined;
}

/**
 * Returns the files in `synod.models` of a package.json. Throws SYN005 if the field is malformed, because ignoring it
 * would silently check other models instead of the user's.
 */
function readListedModels(path: string): readonly string[] | undefined {
  const manifest = readJsonFile(path);
  if (!isObject(manifest)) return undefined;
  const createMalformedError = (problem: string) =>
    createNoModelsError(problem, 'Write "synod": { "models": "./models/index.ts" }, with your path.');
  const { synod } = manifest;
  if (synod === undefined) {
    const isMisspelled = ([key, value]: [string, unknown]) =>
      findNearestName(key.toLowerCase(), ["synod"]) !== undefined && isObject(value) && "models" in value;
    const [misspelled] = Object.entries(manifest).find(isMisspelled) ?? [];
    if (misspelled !== undefined)
      throw createMalformedError(`${path} has ${JSON.stringify(misspelled)} instead of "synod"`);
    return undefined;
  }
  if (!isObject(synod)) throw createMalformedError(`"synod" in ${path} is not an object`);
  const { models } = synod;
  const listed = [models].flat();
  if (listed.length > 0 && listed.every((each) => typeof each === "string")) return listed;
  if (models !== undefined)
    throw createNoModelsError(
      `"synod": { "models": … } in ${path} does not name files`,
      'It must be a path, such as "./models/index.ts", or an array of paths.',
    );
  const [other] = Object.keys(synod);
  if (other !== undefined)
    throw createMalformedError(`"synod" in ${path} has ${JSON.stringify(other)} but no "models"`);
  return undefined;
}

/** Returns the path of a file or package that a manifest lists. Throws SYN005 if there is no such package. */
export function resolveListedFile({ path }: ModelManifest, listed: string): string {
  const file = resolve(dirname(path), listed);
  if (isFileArgument(listed) && (/^[./\\]/.test(listed) || existsSync(file))) return file;
  try {
    return createRequire(path).resolve(listed);
  } catch (failure) {
    throw createNoModelsError(`cannot find ${listed}, named by ${path}: ${summariseError(failure)}`);
  }
}
