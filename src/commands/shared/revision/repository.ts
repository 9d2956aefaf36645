/** Lists the files of a revision and of its submodules, finds those that have changed since, and checks them out. */

import { existsSync, lstatSync } from "node:fs";
import { basename, dirname, join, posix, relative, resolve } from "node:path";
import { isWithin } from "../../../base/paths.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { CannotCompareError } from "./comparison-errors.ts";
import {
  findCommit,
  findRemote,
  formatFetchHint,
  queryGit,
  type Revision,
  readRecords,
  readRevision,
  runGit,
} from "./git.ts";

export interface StoredFile {
  /** Git's file mode, which also distinguishes links and submodules. */
  readonly mode: string;
  readonly hash: string;
  /** The path from the root of its repository, with forward slashes. */
  readonly name: string;
  /** Its absolute path in the working tree, where it may no longer exist. */
  readonly path: string;
}

/** The model's repository, or one of its submodules. All paths are absolute. */
export interface Repository extends Revision {
  readonly files: readonly StoredFile[];
  /** The tracked files that may differ from the revision, including those that were only touched. */
  readonly changed: readonly string[];
  /** The tracked files that a sparse checkout leaves out. */
  readonly skipped: readonly string[];
}

const SUBMODULE_MODE = "160000";

export const listStoredPaths = (repositories: readonly Repository[]): string[] =>
  repositories.flatMap(({ files }) => files.map(({ path }) => path));

/** Unlike `existsSync`, this is also true of a link that leads nowhere. */
export const isPresent = (path: string): boolean => tryOrUndefined(() => lstatSync(path)) !== undefined;

/** Returns the repository, followed by the submodules that are checked out, each at the commit that it records. */
export async function readRepositories(revision: Revision): Promise<Repository[]> {
  const { root, commit } = revision;
  const entries = (await readRecords(revision, ["ls-tree", "-r", "-z", commit])).map((record): StoredFile => {
    const tab = record.indexOf("\t");
    const [mode = "", , hash = ""] = record.slice(0, tab).split(" ");
    const name = record.slice(tab + 1);
    return { mode, hash, name, path: join(root, name) };
  });
  const files = entries.filter(({ mode }) => mode !== SUBMODULE_MODE);
  const all: Repository[] = [{ ...revision, files, ...(await listChangedFiles(revision)) }];
  for (const entry of entries)
    if (entry.mode === SUBMODULE_MODE && existsSync(join(entry.path, ".git")))
      all.push(...(await readRepositories(await resolveSubmodule(revision, entry))));
  return all;
}

async function resolveSubmodule(parent: Revision, { name, path: root, hash: commit }: StoredFile): Promise<Revision> {
  const revision = { root, commit, submodule: posix.join(parent.submodule ?? "", name) };
  if ((await findCommit(root, commit)) !== undefined) return revision;
  const remote = await findRemote(root);
  const problem = `the submodule ${revision.submodule} lacks the commit that the revision records`;
  throw new CannotCompareError(problem, remote && formatFetchHint(`fetch ${remote} ${commit}`, revision));
}

async function listChangedFiles(revision: Revision): Promise<Pick<Repository, "changed" | "skipped">> {
  const toPath = (name: string) => join(revision.root, name);
  const differing = await readRecords(revision, [
    "diff-index",
    "--name-only",
    "--ignore-submodules",
    "-z",
    revision.commit,
    "--",
  ]);
  // Git does not look at a file that is marked as skip-worktree (S) or as assume-unchanged (a lower-case letter).
  const marked = (await readRecords(revision, ["ls-files", "-v", "-z"])).filter((record) => /^[Sa-z]/.test(record));
  const overlooked = marked.map((record) => toPath(record.slice(2)));
  return {
    changed: [...differing.map(toPath), ...overlooked.filter(isPresent)],
    skipped: overlooked.filter((path) => !isPresent(path)),
  };
}

/** Returns the files that are outside a sparse checkout, and whose contents a partial clone has not fetched. */
export async function listUnfetchedFiles({ root, commit, files, skipped }: Repository): Promise<StoredFile[]> {
  if (skipped.length === 0) return [];
  const objects = await runGit(root, ["rev-list", "--objects", "--no-walk", "--missing=print", commit]);
  const missing = new Set(objects.match(/(?<=^\?)\w+/gm));
  const outside = new Set(skipped);
  // A file that has been deleted since the revision is not in the index, so only its directory shows where it belongs.
  return files.filter(({ hash, path }) => missing.has(hash) && (outside.has(path) || !existsSync(dirname(path))));
}

/** Returns the files that git does not track. A directory without tracked files is listed as one entry. */
export async function listUntrackedFiles(revisions: readonly Revision[], which: "ignored" | "new"): Promise<string[]> {
  const args = ["ls-files", "--others", "--exclude-standard", "--directory", "-z"];
  if (which === "ignored") args.push("--ignored");
  const paths: string[] = [];
  for (const revision of revisions)
    for (const name of await readRecords(revision, args)) paths.push(resolve(revision.root, name));
  return paths;
}

/**
 * Writes files into `folder` as a checkout would, with the line endings and filters of the revision's attributes.
 * `index` is an unused path, which takes the place of the repository's index.
 */
export async function checkOut(revision: Revision, files: readonly StoredFile[], folder: string, index: string) {
  if (files.length === 0) return;
  const gitFolder = (await runGit(revision.root, ["rev-parse", "--absolute-git-dir"])).replace(/\n$/, "");
  const env = { GIT_DIR: gitFolder, GIT_WORK_TREE: folder, GIT_INDEX_FILE: index };
  // A split index would be stored in the repository, and writing any index runs a hook.
  const settings = ["core.splitIndex=false", "core.sparseCheckout=false", `core.hooksPath=${index}.hooks`];
  const options = ["-C", folder, ...settings.flatMap((setting) => ["-c", setting])];
  const input = files.map(({ mode, hash, name }) => `${mode} ${hash}\t${name}\0`).join("");
  await readRevision(revision, [...options, "update-index", "-z", "--index-info"], { env, input });
  await readRevision(revision, [...options, "checkout-index", "--all", "--force"], { env });
}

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
