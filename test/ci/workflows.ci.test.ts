// Checks that CI servers will accept the example workflows.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseDocument } from "yaml";
import { recipe, starterWorkflow } from "./recipes.ts";

const root = join(import.meta.dirname, "../..");

const github = recipe("github.yml");
const nightly = recipe("github-nightly.yml");
const gitlab = recipe("gitlab.yml");

/** Returns the errors that GitHub's parser finds in each workflow. */
function githubFaults(...workflows: readonly string[]): unknown {
  const args = ["--import", "tsx", join(import.meta.dirname, "workflow-faults.ts")];
  const input = JSON.stringify(workflows);
  const { stdout, stderr } = spawnSync(process.execPath, args, { input, encoding: "utf8", cwd: root });
  return JSON.parse(stdout || JSON.stringify(stderr));
}

/** Parses strictly, so a duplicate key is an error. */
function yamlFaults(text: string): string[] {
  const { errors, warnings } = parseDocument(text, { strict: true, uniqueKeys: true });
  return [...errors, ...warnings].map(({ message }) => message);
}

test("GitHub's parser accepts the workflows and rejects invalid keys and expressions", () => {
  for (const workflow of [github, starterWorkflow]) expect(workflow).toContain("synod check");
  const broken = github.replace("fail-fast:", "fail-fats:").replace("matrix.shard }}/", "matrx.shard }}/");
  expect(githubFaults(github, nightly, starterWorkflow, broken)).toEqual([
    [],
    [],
    [],
    [
      expect.stringContaining("Unexpected value 'fail-fats'"),
      expect.stringContaining("Unrecognized named-value: 'matrx'"),
    ],
  ]);
});

test("the workflows run in a merge queue, and only once for a commit of a pull request", () => {
  for (const workflow of [github, starterWorkflow])
    expect(parseDocument(workflow).toJS().on).toEqual({
      push: { branches: expect.arrayContaining(["main"]) },
      pull_request: null,
      merge_group: null,
    });
});

test.each([
  ["GitHub", github, /timeout-minutes: (\d+)/, 60],
  ["GitHub, nightly", nightly, /timeout-minutes: (\d+)/, 60],
  ["synod init", starterWorkflow, /timeout-minutes: (\d+)/, 60],
  ["GitLab", gitlab, /timeout: (\d+)h/, 3600],
  ["Kubernetes", recipe("kubernetes/synod-check.yaml"), /activeDeadlineSeconds: (\d+)/, 1],
  ["Slurm", recipe("slurm/synod.sbatch"), /--time=(\d+):00:00/, 3600],
])("the time limit of the check is shorter than the job timeout: %s", (_server, text, limit, unit) => {
  const [, minutes, each] =
    /timeout (\d+)m node_modules\/\.bin\/synod (?:check|simulate) --time (\d+)m/.exec(text) ?? [];
  expect(60 * Number(minutes)).toBeLessThan(unit * Number(limit.exec(text)?.[1]));
  expect(Number(each)).toBeLessThan(Number(minutes));
});

test.each([
  ["Kubernetes", recipe("kubernetes/synod-hunt.yaml"), /activeDeadlineSeconds: (\d+)/, 1],
  ["Slurm", recipe("slurm/hunt.sbatch"), /--time=(\d+):00:00/, 3600],
])("a hunt ends before the job timeout, which would make it inconclusive: %s", (_server, text, limit, unit) => {
  const [, minutes] = /synod simulate .*--time (\d+)m/.exec(text) ?? [];
  expect(60 * Number(minutes)).toBeLessThan(unit * Number(limit.exec(text)?.[1]));
});

/** The GitLab keywords that we use: https://docs.gitlab.com/ci/yaml/ */
const KEYWORDS = {
  global: ["stages", "workflow", "default"],
  default: ["image", "cache", "before_script"],
  job: ["cache", "stage", "parallel", "timeout", "variables", "script", "artifacts", "when"],
  artifacts: ["when", "paths", "expire_in", "reports"],
};

interface Job {
  readonly stage: string;
  readonly script: readonly string[];
  readonly artifacts: Record<string, unknown>;
}

test("the GitLab pipeline uses each keyword at the right level", () => {
  expect(yamlFaults(gitlab)).toEqual([]);
  const { stages, workflow, default: common, ...jobs } = parseDocument(gitlab).toJS();
  expect(workflow.rules[0]).toEqual({ if: '$CI_PIPELINE_SOURCE == "merge_request_event"' });
  expect(KEYWORDS.default).toEqual(expect.arrayContaining(Object.keys(common)));
  for (const job of Object.values<Job>(jobs)) {
    expect(KEYWORDS.job).toEqual(expect.arrayContaining(Object.keys(job)));
    expect(KEYWORDS.artifacts).toEqual(expect.arrayContaining(Object.keys(job.artifacts)));
    expect(stages).toContain(job.stage);
    expect(job.script.every((line) => typeof line === "string")).toBe(true);
  }
});

test("strict parsing detects a duplicate key", () => {
  expect(yamlFaults(`${gitlab}\nstages: [check]\n`)).not.toEqual([]);
});
