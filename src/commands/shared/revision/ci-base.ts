/**
 * Finds the commit with which a CI job compares a failure. Its checkout has no changes since HEAD, so the base of the
 * pull request or push takes that place. A comparison runs the code of that commit, so events that give the code of a
 * fork the repository's permissions, such as `pull_request_target`, have no base.
 */
import { readFileSync } from "node:fs";
import { unlessThrown } from "../../../base/unless-thrown.ts";
import type { Terminal } from "../cli/terminal.ts";

export interface CiBase {
  /** A name that git resolves. */
  readonly revision: string;
  /** The commit that the job has checked out, if that is known. It tells the project from other repositories. */
  readonly head: string | undefined;
  /** The setting that makes the job fetch every commit. */
  readonly toFetch: string;
}

type Environment = Terminal["env"];

export function ciBaseIn(env: Environment): CiBase | undefined {
  if (env.GITHUB_ACTIONS === "true") {
    const revision = baseOnGitHub(env);
    return revision ? { revision, head: env.GITHUB_SHA, toFetch: "fetch-depth: 0 for actions/checkout" } : undefined;
  }
  const revision = env.GITLAB_CI === "true" && baseOnGitLab(env);
  return revision ? { revision, head: env.CI_COMMIT_SHA, toFetch: "the variable GIT_DEPTH to 0" } : undefined;
}

/** The part of GitHub's payload for a push that matters here. */
interface Push {
  readonly before?: unknown;
  readonly forced?: unknown;
  readonly commits?: readonly { readonly id?: unknown }[];
}

function baseOnGitHub({ GITHUB_EVENT_NAME: event, GITHUB_EVENT_PATH: path = "" }: Environment): string | undefined {
  // The checkout is a merge, whose first parent is the base branch.
  if (event === "pull_request") return "HEAD^";
  if (event !== "push") return undefined;
  const { before, forced, commits }: Push = unlessThrown(() => JSON.parse(readFileSync(path, "utf8"))) ?? {};
  // A new branch has no earlier commit, and no clone has the one that a forced push has replaced.
  if (isCommit(before) && forced !== true) return before;
  const first = commits?.[0]?.id;
  return `${isCommit(first) ? first : "HEAD"}^`;
}

function baseOnGitLab(env: Environment): string | undefined {
  const { CI_PIPELINE_SOURCE: source, CI_COMMIT_BEFORE_SHA: before } = env;
  // The pipeline of a merged result has the first of these.
  if (source === "merge_request_event")
    return [env.CI_MERGE_REQUEST_TARGET_BRANCH_SHA, env.CI_MERGE_REQUEST_DIFF_BASE_SHA].find(isCommit);
  if (source !== "push") return undefined;
  return isCommit(before) ? before : "HEAD^";
}

/** A hash of zeros stands for no commit. */
const isCommit = (hash: unknown): hash is string => typeof hash === "string" && /^(?!0+$)[\da-f]{40,64}$/.test(hash);
