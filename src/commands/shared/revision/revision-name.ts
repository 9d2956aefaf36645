/**
 * Resolves the name that `--against` is given. CI systems make clones with few commits and no local branches, so a
 * branch is also looked up on the remote, and a missing commit comes with the command that fetches it.
 */
import { realpathSync } from "node:fs";
import { CannotCompareError } from "./comparison-errors.ts";
import { findCommit, findRemote, formatFetchHint, isShallow, queryGit, type Revision, runGit } from "./git.ts";

export interface NamedRevision extends Revision {
  /** The name as it was understood, such as `origin/main` for `main`, or a description of the base of a CI job. */
  readonly name: string;
}

/** What reports call a revision. */
export interface RevisionLabels {
  /** Its name and its hash, such as `HEAD (1a2b3c4)`. */
  readonly label: string;
  /** Its name if that is short, and otherwise its hash. */
  readonly shortLabel: string;
  /** The hash for `--against`, since a name may mean another commit on another machine. Undefined for `HEAD`. */
  readonly against: string | undefined;
}

/** The least number of digits of a commit's hash that reports show. */
const MIN_HASH_DIGITS = 7;
const MAX_SHORT_LABEL_LENGTH = 12;

export async function createRevisionLabels({ root, commit, name }: NamedRevision): Promise<RevisionLabels> {
  const hash = (await queryGit(root, ["rev-parse", `--short=${MIN_HASH_DIGITS}`, commit])) ?? commit;
  const isHash = commit.startsWith(name) && name.length >= MIN_HASH_DIGITS;
  return {
    label: isHash ? hash : `${name} (${hash})`,
    shortLabel: isHash || name.length > MAX_SHORT_LABEL_LENGTH ? hash : name,
    against: name === "HEAD" ? undefined : hash,
  };
}

/** Resolves a revision in the repository that contains `folder`. `A...B` is the merge base, as in `git checkout`. */
export async function resolveRevision(folder: string, name: string): Promise<NamedRevision> {
  const root = await findRepositoryRoot(folder);
  const [, left, right] = /^(.*?)\.\.\.(.*)$/.exec(name) ?? [];
  if (left !== undefined)
    return await findMergeBase(await resolveCommit(root, left || "HEAD"), await resolveCommit(root, right || "HEAD"));
  if (!name.includes("..")) return await resolveCommit(root, name);
  throw new CannotCompareError(
    "it is a range of commits",
    `Name one commit, or write ${name.replace("..", "...")} for the merge base.`,
  );
}

async function findRepositoryRoot(folder: string): Promise<string> {
  const top = await runGit(folder, ["rev-parse", "--show-toplevel"]).catch((failure: Error) => {
    throw failure.message.startsWith("not a git repository")
      ? new Error("the model is not in a git repository")
      : failure;
  });
  return realpathSync(top.replace(/\n$/, ""));
}

async function resolveCommit(root: string, name: string): Promise<NamedRevision> {
  const commit = await findCommit(root, name);
  if (commit !== undefined) return { root, commit, name };
  // The branch, tag or hash without a suffix such as `~3`, `^` or `@{1}`.
  const start = name.replace(/(?:[~^]|@\{).*/, "");
  // If `main` exists but `main~3` does not, then `origin/main~3` would be another commit than the one meant.
  if ((await findCommit(root, start)) !== undefined) throw await createMissingCommitError(root, "such commit");
  const remote = await findRemote(root);
  const tracking = `${remote}/${name}`;
  const fetched = remote === undefined ? undefined : await findCommit(root, tracking);
  if (fetched === undefined) throw await createMissingCommitError(root, "such commit", start);
  return { root, commit: fetched, name: tracking };
}

async function findMergeBase(left: NamedRevision, right: NamedRevision): Promise<NamedRevision> {
  const { root } = left;
  const commit = await queryGit(root, ["merge-base", left.commit, right.commit]);
  if (commit === undefined) throw await createMissingCommitError(root, "merge base of the two commits");
  return { root, commit, name: `${left.name}...${right.name}` };
}

/** Describes a commit that the repository lacks. `start` is the branch, tag or hash, if that is missing as well. */
async function createMissingCommitError(root: string, what: string, start?: string): Promise<CannotCompareError> {
  const isShallowClone = await isShallow(root);
  const problem = `${isShallowClone ? "this shallow clone" : "the repository"} has no ${what}`;
  const remote = await findRemote(root);
  const mayBeOnRemote = isShallowClone || start !== undefined;
  if (remote === undefined || !mayBeOnRemote) return new CannotCompareError(problem);
  const words = ["fetch", ...(isShallowClone ? ["--unshallow"] : []), remote, ...buildRefspecs(start ?? "", remote)];
  return new CannotCompareError(problem, formatFetchHint(words.join(" ")));
}

/**
 * Returns the arguments with which `git fetch` gets a branch, tag or hash. A clone of a single branch fetches another
 * one only if it is named, together with the place to store it.
 */
function buildRefspecs(start: string, remote: string): string[] {
  const isHash = /^[\da-f]{7,}$/.test(start);
  // A remote does not accept an abbreviated hash.
  if (isHash) return start.length >= 40 ? [start] : [];
  const branch = start.replace(/^refs\/(?:heads|remotes)\//, "");
  const name = branch.startsWith(`${remote}/`) ? branch.slice(remote.length + 1) : branch;
  const place = name.startsWith("refs/") ? name : `refs/remotes/${remote}/${name}`;
  // The user may paste the command into a shell, so a name with special characters is left out.
  return /^\w[\w./@+-]*$/.test(name) ? [`${name}:${place}`] : [];
}
