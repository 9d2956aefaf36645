/** Finds out whether the model's dependencies have changed since a revision. */

import { basename, dirname, relative } from "node:path";
import { isWithin } from "../../../base/paths.ts";
import { queryGit } from "./git.ts";
import type { Repository } from "./repository.ts";

const LOCK_FILES = ["package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock", "bun.lockb"];

export const isLockFile = (path: string): boolean => LOCK_FILES.includes(basename(path));

/** Returns the path within its repository of a changed lock file beside or above `entry`, the model's file. */
export async function findChangedLockFile(repositories: readonly Repository[], entry: string) {
  const isOfModel = (path: string) => isLockFile(path) && isWithin(entry, dirname(path));
  for (const { root, changed, files } of repositories)
    for (const path of changed.filter(isOfModel)) {
      // An installation touches the file even if it changes nothing.
      const hash = await queryGit(root, ["hash-object", "--", path]);
      if (hash !== files.find((file) => file.path === path)?.hash) return relative(root, path);
    }
  return undefined;
}
