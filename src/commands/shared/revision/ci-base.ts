/**
 * Finds the base: the commit with which a CI job compares a failure, in order to name the change that caused it.
 * Locally that commit is HEAD, but a CI checkout has no changes since HEAD, so the base of the pull request or push is
 * used. A comparison runs the code of that commit. Events that give the code of a fork the repository's permissions,
 * such as `pull_request_target`, therefore have no base.
 */

import { readFileSync } from "node:fs";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import type { Terminal } from "../cli/terminal.ts";
import { isCode } from "./copy.ts";
import { findCommit, isShallow, type Revision, readRecords, readRevision } from "./git.ts";
import { isLockFile } from "./repository.ts";
import { type NamedRevision, resolveRevision } from "./revision-name.ts";

export interface CiJob {
  /** The host's name for what has started the job, such as `push`. */
  readonly event: string;
  /**
   * Returns a name for the base of a checkout, given its commit. It is undefined for a commit that is not the job's,
   * which means another repository, and for an event without a base.
   */
  findBaseName(head: string): string | undefined;
  /** Whether the base may be a commit that a forced push has replaced, which no depth would fetch. */
  readonly mayLoseBase: boolean;
  /** The setting that makes the job fetch every commit. */
  readonly fullFetchSetting: string;
}

type EnvironmentVariables = Terminal["env"];

export function detectCiJob(env: EnvironmentVariables): CiJob | undefined {
  const { GITHUB_EVENT_NAME: onGitHub, CI_PIPELINE_SOURCE: onGitLab } = env;
  if (env.GITHUB_ACTIONS === "true" && onGitHub)
    return {
      event: onGitHub,
      findBaseName: (head) => findGitHubBase(env, onGitHub, head),
      mayLoseBase: false,
      fullFetchSetting: "fetch-depth: 0 for actions/checkout",
    };
  if (env.GITLAB_CI === "true" && onGitLab)
    return {
      event: onGitLab,
      findBaseName: (head) => findGitLabBase(env, onGitLab, head),
      // Unlike GitHub, it does not say whether a push was forced.
      mayLoseBase: onGitLab === "push",
      fullFetchSetting: "the variable GIT_DEPTH to 0",
    };
  return undefined;
}

/** Thrown if the shallow clone of a CI job lacks its base. */
export class MissingBaseError extends Error {}

/** Describes the base to a reader who does not know its hash. */
const BASE_NAMES: Readonly<Record<string, string>> = {
  pull_request: "the pull request's base",
  merge_group: "the merge queue's base",
  merge_request_event: "the merge request's base",
  push: "the commit before the push",
};

/** Returns the revision that `--against` names, or else the base of the CI job, or else HEAD. */
export async function resolveBase(
  folder: string,
  against: string | undefined,
  env: EnvironmentVariables,
): Promise<NamedRevision> {
  const checkout = await resolveRevision(folder, against ?? "HEAD");
  const { root, commit: head } = checkout;
  const job = against === undefined ? detectCiJob(env) : undefined;
  const wanted = job?.findBaseName(head);
  if (job === undefined || wanted === undefined) return checkout;
  const found = await findCommit(root, wanted);
  const mayBeUnfetched = found === undefined && (await isShallow(root));
  // A complete clone lacks the base if a forced push has replaced it, or if this is the first commit. The previous
  // commit then stands in for it, but not if a deeper fetch is sure to bring the real base.
  const needsDeeperFetch = mayBeUnfetched && !job.mayLoseBase;
  const commit = needsDeeperFetch ? undefined : (found ?? (await findCommit(root, "HEAD^")));
  if (commit === undefined && mayBeUnfetched)
    throw new MissingBaseError(`to compare with the base commit, set ${job.fullFetchSetting}`);
  if (commit === undefined) return checkout;
  const earlier = job.event === "push" ? await findCommitBeforeCodeChange(checkout, commit) : commit;
  if (earlier !== commit) return { root, commit: earlier, name: "the commit before the last code change" };
  return { root, commit, name: (found && BASE_NAMES[job.event]) ?? "the previous commit" };
}

/** If a push changes no code, its failure comes from an earlier push. Returns the commit before the latest change. */
async function findCommitBeforeCodeChange(checkout: Revision, base: string): Promise<string> {
  const changesCode = async (since: string) => {
    const names = await readRecords(checkout, ["diff-tree", "-r", "--name-only", "-z", since, checkout.commit]);
    return names.some((name) => isCode(name) || isLockFile(name));
  };
  if (await changesCode(base)) return base;
  const ancestors = await readRevision(checkout, ["rev-list", "--first-parent", `--max-count=${MAX_ANCESTORS}`, base]);
  for (const commit of ancestors.trim().split("\n").slice(1)) if (await changesCode(commit)) return commit;
  return base;
}

/** How far to look back. Synod's CI templates fetch this many commits. */
const MAX_ANCESTORS = 50;

/** The parts of GitHub's payload that matter here. */
interface GitHubEventPayload {
  readonly before?: unknown;
  readonly forced?: unknown;
  readonly commits?: readonly { readonly id?: unknown }[];
  readonly merge_group?: { readonly base_sha?: unknown };
  readonly pull_request?: { readonly head?: { readonly sha?: unknown }; readonly commits?: unknown };
}

/** Returns a git name for the base of a GitHub Actions job, given the commit that is checked out. */
function findGitHubBase(env: EnvironmentVariables, event: string, head: string): string | undefined {
  if (!["pull_request", "merge_group", "push"].includes(event)) return undefined;
  const payload: GitHubEventPayload =
    tryOrUndefined(() => JSON.parse(readFileSync(env.GITHUB_EVENT_PATH ?? "", "utf8"))) ?? {};
  const { before, forced, commits, pull_request: request, merge_group: group } = payload;
  // Some workflows check out the branch of a pull request instead of its merge.
  if (request?.head?.sha === head) return `HEAD~${Number(request.commits) || 1}`;
  // Any other commit than the job's means that the model is in another repository.
  if (head !== (env.GITHUB_SHA ?? head)) return undefined;
  // A queue may rebase several commits instead of merging them.
  if (isCommit(group?.base_sha)) return group.base_sha;
  // For a pull request or a queue, the checkout is a merge, whose first parent is the base branch.
  if (event !== "push") return "HEAD^";
  if (isCommit(before) && forced !== true) return before;
  // A new branch has no earlier commit, and no clone has the one that a forced push has replaced. Use the parent of
  // the first commit of the push instead.
  const first = commits?.[0]?.id;
  return `${isCommit(first) ? first : "HEAD"}^`;
}

function findGitLabBase(env: EnvironmentVariables, event: string, head: string): string | undefined {
  if (!["merge_request_event", "push"].includes(event) || head !== (env.CI_COMMIT_SHA ?? head)) return undefined;
  // The first is set only for the pipeline of a merged result.
  const bases = [env.CI_MERGE_REQUEST_TARGET_BRANCH_SHA, env.CI_MERGE_REQUEST_DIFF_BASE_SHA, env.CI_COMMIT_BEFORE_SHA];
  return bases.find(isCommit) ?? "HEAD^";
}

/** Returns whether a value is a full commit hash. A hash of zeros stands for no commit. */
const isCommit = (hash: unknown): hash is string => typeof hash === "string" && /^(?!0+$)[\da-f]{40,64}$/.test(hash);
