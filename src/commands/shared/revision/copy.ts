/**
 * Copies a git revision to a temporary directory, so that its model can be loaded and compared with the current one. In
 * the copy, imports resolve as they did in the working tree. What git does not store, such as installed packages and
 * generated code, is linked to the working tree. Changed files are written as `git checkout` would write them, so the
 * revision's filters run, and Git LFS may download an old version.
 *
 * For example, `/home/me/app/lock.ts` is copied to `COPY/home/me/app/lock.ts`.
 */

import { constants, cpSync, existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from "node:fs";
import { basename, dirname, join, parse } from "node:path";
import { isWithin } from "../../../base/paths.ts";
import { isInstalled, PACKAGE_ROOT } from "../../../base/site.ts";
import { checkOut, isPresent, listUntrackedFiles, type Repository, type StoredFile } from "./repository.ts";

/** Whether a file can be imported, or determines how imports are resolved. */
export const isCode = (path: string): boolean => /\.(?:[mc]?[jt]s|[jt]sx|json)$/.test(path);

/** Returns the place of a file in the copy. Its whole path is kept, because Node also looks above the repository. */
export const toPathInCopy = (copy: string, path: string): string => join(copy, path.slice(parse(path).root.length));

/** Returns the directories that contain the files, directly or not. */
export function collectAncestorFolders(paths: readonly string[]): ReadonlySet<string> {
  const folders = new Set(paths.map((path) => dirname(path)));
  // The set grows during iteration.
  for (const folder of folders) folders.add(dirname(folder));
  return folders;
}

/**
 * Copies the files in `folders`, which must include every directory with a change. The directories next to them are
 * linked, so that a model finds the same data there. The first repository contains the others.
 *
 * - `paths`: the revision's files, as paths in the working tree.
 * - `revisionFolders`: all directories above those files, up to the root of the file system.
 * - `copied`: those of them that are in `folders`, and so become real directories in the copy.
 * - `outdated`: the files that the working tree cannot supply, so git must write them.
 * - `ignored`: what git ignores in the working tree, such as generated code.
 * - `linkable`: the candidates for links to the working tree.
 */
export async function copyRevision(repositories: readonly Repository[], folders: ReadonlySet<string>, copy: string) {
  const [{ root }] = repositories as [Repository];
  const paths = repositories.flatMap(({ files }) => files.filter(isCopyable).map(({ path }) => path));
  const revisionFolders = [...collectAncestorFolders(paths)];
  const copied = new Set(revisionFolders.filter((folder) => folders.has(folder)));
  for (const folder of copied) mkdirSync(toPathInCopy(copy, folder), { recursive: true });

  // `skipped` has the tracked files that a sparse checkout leaves out.
  const outdated = new Set(repositories.flatMap(({ changed, skipped }) => [...changed, ...skipped]));
  // Unchanged files come from the working tree, where they have passed through git's filters already.
  const isCurrent = (path: string) => !outdated.has(path) && isPresent(path);
  for (const path of paths)
    if (copied.has(dirname(path)) && isCurrent(path))
      cpSync(path, toPathInCopy(copy, path), { verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE });

  const ignored = await listUntrackedFiles(repositories, "ignored");
  // Node and the loader also read the configuration files in the directories above the repository.
  const outerConfigFiles = revisionFolders
    .filter((folder) => !isWithin(folder, root))
    .flatMap((folder) => [join(folder, "package.json"), join(folder, "tsconfig.json")]);
  // Links are made only in the copied directories, so that nothing is written through one. The list includes
  // the copied directories themselves. They exist already, so `tryLink` fails on them, and ignores the failure.
  const linkable = [...revisionFolders, ...ignored, ...outerConfigFiles];
  for (const path of linkable)
    if (copied.has(dirname(path)) && basename(path) !== "node_modules" && existsSync(path))
      tryLink(path, toPathInCopy(copy, path));
  for (const folder of copied) linkPackages(join(folder, "node_modules"), copy);
  // The copy imports the Synod that is running.
  tryLink(PACKAGE_ROOT, join(copy, "node_modules", "synod"));

  // Git writes the changed files. This comes last, because a filter may run a script of the project. If a link is in
  // the way, git replaces it instead of following it.
  for (const [at, repository] of repositories.entries()) {
    const files = repository.files.filter(
      (file) => isCopyable(file) && copied.has(dirname(file.path)) && !isCurrent(file.path),
    );
    await checkOut(repository, files, toPathInCopy(copy, repository.root), `${copy}.${at}.index`);
  }
}

/** Returns whether a file may be copied. Packages are linked even if tracked, and no path may lead out of the copy. */
const isCopyable = ({ name }: StoredFile) =>
  !name.split(/[\\/]/).some((part) => part === "node_modules" || part === "..");

/** Links the installed packages except Synod. A workspace package is linked to its own version in the copy. */
function linkPackages(installed: string, copy: string): void {
  if (!existsSync(installed)) return;
  for (const name of readdirSync(installed)) {
    const path = join(installed, name);
    if (path.endsWith(join("node_modules", "synod")) || !existsSync(path)) continue;
    if (name.startsWith("@")) linkPackages(path, copy);
    else {
      const real = realpathSync(path);
      const isWorkspace = !isInstalled(real) && existsSync(toPathInCopy(copy, real));
      tryLink(isWorkspace ? toPathInCopy(copy, real) : real, toPathInCopy(copy, path));
    }
  }
}

function tryLink(target: string, path: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    // On Windows, only junctions can be created without privileges. Other systems ignore the type.
    symlinkSync(target, path, "junction");
  } catch {
    // Usually the revision has its own file there. Otherwise, loading fails if the model needs this one.
  }
}
