/**
 * Reads from a git repository. It runs only commands that never write: `git status` and `git diff`, for example, would
 * refresh the index.
 */
import { execFile } from "node:child_process";
import { realpathSync } from "node:fs";
import { join } from "node:path";

export interface Revision {
  /** The real path of the working tree. */
  readonly root: string;
  /** The full hash. */
  readonly commit: string;
}

export interface TreeEntry {
  readonly kind: "file" | "link" | "submodule";
  readonly hash: string;
  readonly size: number;
  /** The path from the root, with forward slashes. */
  readonly path: string;
}

const ENVIRONMENT = {
  GIT_OPTIONAL_LOCKS: "0",
  // A partial clone would download missing objects into the repository. Older versions know only the second variable.
  GIT_NO_LAZY_FETCH: "1",
  GIT_ALLOW_PROTOCOL: "none",
  // Hooks set these for their own working directory, which is not necessarily the model's.
  GIT_DIR: undefined,
  GIT_WORK_TREE: undefined,
  GIT_INDEX_FILE: undefined,
};

/** The time limit of one command, in milliseconds. */
const TIMEOUT = 15_000;

/** Runs git. If it fails, the error's message is git's own first line, or `silent` if it printed nothing. */
function git(cwd: string, args: readonly string[], { input = "", silent = "git failed" } = {}): Promise<Buffer> {
  const env = { ...process.env, ...ENVIRONMENT };
  const settings = { cwd, env, encoding: "buffer", maxBuffer: Number.POSITIVE_INFINITY, timeout: TIMEOUT } as const;
  return new Promise((resolve, reject) => {
    // The file system monitor is a daemon that git would start and leave running.
    const { stdin } = execFile("git", ["-c", "core.fsmonitor=", ...args], settings, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout);
      const [line = ""] = stderr.toString().split("\n");
      reject(new Error(error.code === "ENOENT" ? "git is not installed" : line.replace(/^fatal: /, "") || silent));
    });
    // If git exits without reading its input, the callback reports why.
    stdin?.on("error", () => undefined).end(input);
  });
}

const recordsIn = (output: Buffer): string[] => output.toString().split("\0").slice(0, -1);

/** Resolves a revision in the repository that contains `folder`. */
export async function revisionAt(folder: string, name: string): Promise<Revision> {
  const top = await git(folder, ["rev-parse", "--show-toplevel"]).catch((failure: Error) => {
    throw failure.message.startsWith("not a git repository")
      ? new Error("the model is not in a git repository")
      : failure;
  });
  const root = realpathSync(top.toString().replace(/\n$/, ""));
  const silent = "the repository has no such commit";
  // Git would take a leading dash for an option, and a leading caret for an exclusion.
  if (/^[-^]/.test(name)) throw new Error(silent);
  const commit = await git(root, ["rev-parse", "--verify", "--quiet", `${name}^{commit}`], { silent });
  return { root, commit: commit.toString().trim() };
}

/** Returns the tracked files that may differ from the revision, including those that were only touched. */
export async function changedSince({ root, commit }: Revision): Promise<string[]> {
  const output = await git(root, ["diff-index", "--name-only", "--ignore-submodules", "-z", commit, "--"]);
  return recordsIn(output).map((path) => join(root, path));
}

const KINDS: Readonly<Record<string, TreeEntry["kind"]>> = { 120000: "link", 160000: "submodule" };

export async function treeOf({ root, commit }: Revision): Promise<TreeEntry[]> {
  return recordsIn(await git(root, ["ls-tree", "-r", "--long", "-z", commit])).map((record) => {
    const tab = record.indexOf("\t");
    const [mode = "", , hash = "", size] = record.slice(0, tab).split(/ +/);
    return { kind: KINDS[mode] ?? "file", hash, size: Number(size), path: record.slice(tab + 1) };
  });
}

/** Returns the contents of files and the targets of links, in the order given. */
export async function contentsOf({ root }: Revision, entries: readonly TreeEntry[]): Promise<Buffer[]> {
  const output = await git(root, ["cat-file", "--batch"], { input: entries.map(({ hash }) => `${hash}\n`).join("") });
  let end = -1;
  return entries.map(({ size }) => {
    // Each object has a header line before it and a newline after it.
    const start = output.indexOf("\n", end + 1) + 1;
    end = start + size;
    return output.subarray(start, end);
  });
}

/** Returns the ignored files of the working tree. A directory that is ignored as a whole is listed as one entry. */
export async function ignoredIn({ root }: Revision): Promise<string[]> {
  return recordsIn(await git(root, ["ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"]));
}
