/** Finds the tsconfig that applies to a file, following project references as `tsc` and editors do. */
import { dirname, join, resolve, sep } from "node:path";
import { findFilesAbove } from "../files-above.ts";
import { tryOrUndefined } from "../try-or-undefined.ts";
import { loadTsconfigReader } from "./tools.ts";

function parseProject(path: string) {
  const { createFilesMatcher, createPathsMatcher, parseTsconfig } = loadTsconfigReader();
  const parsed = { path, config: parseTsconfig(path) };
  return { ...parsed, matchFile: createFilesMatcher(parsed), matchAlias: createPathsMatcher(parsed) };
}

type TsconfigProject = ReturnType<typeof parseProject>;

const projects = new Map<string, TsconfigProject>();

/**
 * Returns the closest tsconfig.json above a file, unless only one of its references includes the file. An installed
 * package has none. Throws if the closest one is broken.
 */
export function findTsconfig(file: string): TsconfigProject | undefined {
  const [closest] = findFilesAbove(dirname(file), "tsconfig.json");
  if (closest === undefined || isInstalled(file)) return undefined;
  const nearest = projects.getOrInsertComputed(closest, parseProject);
  const paths = new Set([closest]);
  // The set grows during iteration. Each project is visited once, even if the references form a cycle.
  for (const path of paths) {
    // A broken referenced project may be unrelated to this file.
    const project = tryOrUndefined(() => projects.getOrInsertComputed(path, parseProject));
    // Some projects declare aliases only in the root config, for tools that do not follow references.
    if (project?.matchFile(file)) return { ...project, matchAlias: project.matchAlias ?? nearest.matchAlias };
    // A reference may point to a config file or to its folder.
    for (const { path: target } of project?.config.references ?? [])
      paths.add(resolve(dirname(path), target.endsWith(".json") ? target : join(target, "tsconfig.json")));
  }
  return nearest;
}

export const isInstalled = (file: string): boolean => file.split(sep).includes("node_modules");
