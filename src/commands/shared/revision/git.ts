/**
 * Runs git. Its callers use only commands that never write to the repository: `git status` and `git diff`, for example,
 * would refresh the index.
 */
import { execFile } from "node:child_process";
import { createGitProcessOptions, GIT_SETTINGS } from "../../../base/git-process.ts";
import { CannotCompareError } from "./comparison-errors.ts";

export interface Revision {
  /** The real path of the working tree. */
  readonly root: string;
  /** The full hash. */
  readonly commit: string;
  /** The path of a submodule within the model's repository. */
  readonly submodule?: string;
}

interface GitRunOptions {
  readonly input?: string;
  readonly env?: NodeJS.ProcessEnv;
}

/** Returns git's output. If it fails, the error's message is git's own first line, and its cause is all of them. */
export function runGit(cwd: string, args: readonly string[], { input = "", env }: GitRunOptions = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    const { stdin } = execFile(
      "git",
      [...GIT_SETTINGS, ...args],
      createGitProcessOptions(cwd, env),
      (error, stdout, stderr) => {
        // If an optional filter fails, git prints an error, uses the unfiltered file and exits with 0.
        const [, complaint] = /^(?:fatal|error): (.*)/m.exec(stderr) ?? [];
        if (error === null && complaint === undefined) return resolve(stdout);
        const problem = error?.code === "ENOENT" ? "git is not installed" : (complaint ?? "git failed");
        reject(new Error(problem, { cause: stderr }));
      },
    );
    // If git exits without reading its input, the callback reports why.
    stdin?.on("error", () => undefined).end(input);
  });
}

/** Returns the first line of a command's output, or undefined if it fails. */
export const queryGit = (cwd: string, args: readonly string[]): Promise<string | undefined> =>
  runGit(cwd, args).then(
    (output) => output.split("\n")[0],
    () => undefined,
  );

/** Returns the hash of the commit that a name refers to, if the repository has it. */
export async function findCommit(root: string, name: string): Promise<string | undefined> {
  // Git would take a leading dash for an option, and a leading caret for an exclusion.
  return /^[-^]/.test(name) ? undefined : await queryGit(root, ["rev-parse", "--verify", `${name}^{commit}`]);
}

export const isShallow = async (root: string): Promise<boolean> =>
  (await queryGit(root, ["rev-parse", "--is-shallow-repository"])) === "true";

/** Returns the remote to fetch from, which is `origin` unless the repository has only others. */
export async function findRemote(root: string): Promise<string | undefined> {
  const remotes = (await runGit(root, ["remote"])).split("\n").slice(0, -1);
  return remotes.includes("origin") ? "origin" : remotes[0];
}

/** Returns a hint that names a git command for the user to run. */
export const formatFetchHint = (command: string, { submodule }: Pick<Revision, "submodule"> = {}): string =>
  `Run${submodule === undefined ? "" : ` in ${submodule}`}: git ${command}`;

/** Runs a command that reads a revision's files or directories, which a partial clone may not have. */
export function readRevision(revision: Revision, args: readonly string[], options?: GitRunOptions): Promise<string> {
  return runGit(revision.root, args, options).catch((failure: Error) => {
    if (!/lazy fetching disabled|promisor remote/.test(String(failure.cause))) throw failure;
    // Git has no command just for this. A diff fetches exactly the files that differ from the working tree.
    const hint = formatFetchHint(`diff --shortstat ${revision.commit}`, revision);
    throw new CannotCompareError("this partial clone has not fetched all of its files", hint);
  });
}

/** Runs a command whose records end with a null byte. */
export const readRecords = async (revision: Revision, args: readonly string[]) =>
  (await readRevision(revision, args)).split("\0").slice(0, -1);
