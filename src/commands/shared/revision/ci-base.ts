/**
 * Finds the commit with which a CI job compares a failure. Its checkout has no changes since HEAD, so the base of the
 * pull request or push takes that place. A comparison runs the code of that commit, so events that give the code of a
 * fork the repository's permissions, such as `pull_request_target`, have no base.
 */
import { readFileSync } from "node:fs";
import { unlessThrown } from "../../../base/unless-thrown.ts";
import type { Terminal } from "../cli/terminal.ts";

/** The job of a pull request or a push. */
export interface CiJob {
  /**
   * Returns a name for the base of a checkout, given its commit. It is undefined for a commit that is not the job's,
   * which means another repository.
   */
  baseOf(head: string): string | undefined;
  /** The setting that makes the job fetch every commit. */
  readonly toFetch: string;
}

type Environment = Terminal["env"];

export function ciJobIn(env: Environment): CiJob | undefined {
  if (env.GITHUB_ACTIONS === "true" && ["pull_request", "push"].includes(env.GITHUB_EVENT_NAME ?? ""))
    return { baseOf: (head) => baseOnGitHub(env, head), toFetch: "fetch-depth: 0 for actions/checkout" };
  if (env.GITLAB_CI === "true" && ["merge_request_event", "push"].includes(env.CI_PIPELINE_SOURCE ?? ""))
    return { baseOf: (head) => baseOnGitLab(env, head), toFetch: "the variable GIT_DEPTH to 0" };
  return undefined;
}

/** The parts of GitHub's payload that matter here. */
interface Payload {
  readonly before?: unknown;
  readonly forced?: unknown;
  readonly commits?: readonly { readonly id?: unknown }[];
  readonly pull_request?: { readonly head?: { readonly sha?: unknown }; readonly commits?: unknown };
}

function baseOnGitHub(env: Environment, head: string): string | undefined {
  const payload: Payload = unlessThrown(() => JSON.parse(readFileSync(env.GITHUB_EVENT_PATH ?? "", "utf8"))) ?? {};
  const { before, forced, commits, pull_request: request } = payload;
  // Some workflows check out the branch of a pull request instead of its merge.
  if (request?.head?.sha === head) return `HEAD~${Number(request.commits) || 1}`;
  if (head !== (env.GITHUB_SHA ?? head)) return undefined;
  // The first parent of the merge is the base branch.
  if (env.GITHUB_EVENT_NAME === "pull_request") return "HEAD^";
  // A new branch has no earlier commit, and no clone has the one that a forced push has replaced.
  if (isCommit(before) && forced !== true) return before;
  const first = commits?.[0]?.id;
  return `${isCommit(first) ? first : "HEAD"}^`;
}

function baseOnGitLab(env: Environment, head: string): string | undefined {
  if (head !== (env.CI_COMMIT_SHA ?? head)) return undefined;
  // The first is set only for the pipeline of a merged result.
  const bases = [env.CI_MERGE_REQUEST_TARGET_BRANCH_SHA, env.CI_MERGE_REQUEST_DIFF_BASE_SHA, env.CI_COMMIT_BEFORE_SHA];
  return bases.find(isCommit) ?? "HEAD^";
}

/** A hash of zeros stands for no commit. */
const isCommit = (hash: unknown): hash is string => typeof hash === "string" && /^(?!0+$)[\da-f]{40,64}$/.test(hash);
