/**
 * Finds the `traces/` folders, which hold a project's saved failures. They belong to the project, so a check finds the
 * same ones from any working folder: a subfolder, or the root of a monorepo.
 */

import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { findFilesAbove } from "../../base/files-above.ts";
import { isWithin, toProjectPath } from "../../base/paths.ts";
import { readJsonFile } from "../../base/read-text.ts";
import { isInstalled } from "../../base/site.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";

/** The name of the folder for failures that are kept as regression tests. */
export const SAVED_FOLDER = "traces";

/** Returns the name of a saved failure in the label of a warning, which must not depend on the working folder. */
export function formatTraceLabel(path: string): string {
  const parts = path.split(/[\\/]/);
  return parts.slice(parts.lastIndexOf(SAVED_FOLDER)).join("/");
}

/**
 * Returns the root of the project around `start`. That is the folder of the nearest package.json, unless only an outer
 * one lists models within that folder (in `synod.models`), as when the inner one merely sets an option for them.
 * Returns `start` if there is no package.json.
 */
function findProjectRoot(start: string): string {
  const [nearest, ...outer] = findFilesAbove(start, "package.json");
  if (nearest === undefined) return start;
  const listsOwnModels = (manifest: string) =>
    readListedModels(manifest).some((file) => isWithin(file, dirname(nearest)));
  return dirname([nearest, ...outer].find(listsOwnModels) ?? nearest);
}

/** Returns the model files that the project of a file lists. */
export const listProjectModelFiles = (file: string): string[] =>
  readListedModels(join(findProjectRoot(dirname(file)), "package.json"));

function readListedModels(manifest: string): string[] {
  try {
    const { synod } = readJsonFile(manifest) as { readonly synod?: { readonly models?: string | string[] } };
    return [synod?.models ?? []].flat().map((file) => resolve(dirname(manifest), file));
  } catch {
    // Loading the models reports a malformed file, if it matters.
    return [];
  }
}

/** Returns a folder and its ancestors, up to the root of its project. */
function listFoldersUpToProject(start: string, project = findProjectRoot(start)): string[] {
  return start === project ? [start] : [start, ...listFoldersUpToProject(dirname(start), project)];
}

/** A folder that may contain `traces/`. */
export interface TraceHome {
  readonly folder: string;
  /** Whether Synod saves traces here. Elsewhere, a folder of that name may well hold something else. */
  readonly isExpected: boolean;
}

/**
 * Returns the folders in which to look for `traces/`: the working folder, the folders of `files`, and their ancestors
 * within the project. `files` define or test the models. Those of an installed package are ignored.
 */
export function findTraceHomes(workingFolder: string, files: readonly string[]): TraceHome[] {
  const ownFiles = files.map((file) => resolve(workingFolder, file)).filter((file) => !isInstalled(file));
  const starts = [
    resolve(workingFolder),
    ...ownFiles.map(dirname).filter((folder) => hasManifest(findProjectRoot(folder))),
  ];
  const isExpected = (folder: string) =>
    folder === starts[0] || readListedModels(join(folder, "package.json")).length > 0;
  const folders = new Set(starts.flatMap((start) => listFoldersUpToProject(start)));
  // `reports` is the default output folder. Its traces are those of every recent failure, which nobody has chosen to
  // keep.
  const homes = [...folders].filter((folder) => isExpected(folder) || basename(folder) !== "reports");
  return homes.map((folder) => ({ folder, isExpected: isExpected(folder) }));
}

/**
 * Returns the folder in whose `traces/` to save a failure, so that later checks of its model find it from elsewhere
 * too. A model from an unrelated project is left alone.
 */
export function findFolderForSaving(workingFolder: string, modelFile: string | undefined): string {
  const here = resolve(workingFolder);
  const file = modelFile && resolve(here, modelFile);
  if (file === undefined || isInstalled(file)) return findProjectRoot(here);
  const project = findProjectRoot(dirname(file));
  const isRelated = isWithin(here, project) || (isWithin(project, here) && hasManifest(here));
  if (!isRelated || !hasManifest(project)) return here;
  // Checks look in every folder between the model and its project, so any of those will do.
  const isAlwaysSearched = listFoldersUpToProject(dirname(file)).includes(here);
  return isAlwaysSearched ? here : project;
}

const hasManifest = (folder: string): boolean => existsSync(join(folder, "package.json"));

/** Makes the paths in a trace, which are relative to the folder `from` that contains `traces/`, relative to `to`. */
export function rebaseTrace(trace: Trace, from: string, to: string): Trace {
  if (resolve(from) === resolve(to)) return trace;
  const rebase = (file: string) => toProjectPath(to, resolve(from, file));
  const { file, definedIn } = trace;
  return {
    ...trace,
    file: file && rebase(file),
    definedIn: definedIn && rebase(definedIn),
    with: trace.with?.map(rebase),
  };
}
