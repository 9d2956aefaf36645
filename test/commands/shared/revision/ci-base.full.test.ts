// In the clean checkout of a CI job, a failure is compared with the base of the pull request or push.
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { recipe, starterWorkflow } from "../../../ci/recipes.ts";
import { type Files, gitProject } from "../../../support/git-project.ts";
import { annotationIn, MODEL, RULES, withBug } from "./seats.ts";

const depthIn = (workflow: string): number => parse(workflow).jobs.check.steps[0].with["fetch-depth"];
const DEPTHS = {
  init: depthIn(starterWorkflow),
  shards: depthIn(recipe("github.yml")),
  report: parse(recipe("github.yml")).jobs.report.steps[0].with?.["fetch-depth"] ?? 1,
  gitlab: Number(parse(recipe("gitlab.yml")).check.variables.GIT_DEPTH),
};

/**
 * The branch `topic` has the bug in the first of its two commits, and `pull` merges it into `main`, which has gained
 * the files `later` in the meantime. An empty text deletes its file.
 */
function repository(later: Files = {}) {
  const { write, git, commit, clone } = gitProject({ "model.js": MODEL, "rules.js": RULES });
  const committed = (files: Record<string, string>) => {
    write(files);
    return git("rev-parse", commit());
  };
  const base = committed({});
  git("checkout", "--quiet", "-b", "topic");
  const first = committed({ "rules.js": withBug(RULES) });
  const last = committed({ "notes.md": "" });
  git("checkout", "--quiet", "-b", "pull", "main");
  for (const [path, text] of Object.entries(later)) if (text === "") git("rm", "--quiet", path);
  if (Object.keys(later).length > 0) committed(Object.fromEntries(Object.entries(later).filter(([, text]) => text)));
  const merge = (branch: string) =>
    git("-c", "user.name=Ada", "-c", "user.email=ada@example.com", "merge", "--quiet", "--no-ff", branch);
  merge("topic");

  function checkout(branch: string, depth: number, payload: object = {}) {
    const job = clone(`--depth=${depth}`, `--branch=${branch}`);
    job.git("checkout", "--quiet", "--detach");
    job.write({ "reports/event.json": JSON.stringify(payload) });
    const github = {
      GITHUB_ACTIONS: "true",
      GITHUB_SHA: job.git("rev-parse", "HEAD"),
      GITHUB_EVENT_PATH: join(job.folder, "reports/event.json"),
    };
    return { ...job, on: (event: string) => ({ ...github, GITHUB_EVENT_NAME: event }) };
  }
  return { base, first, last, checkout, git, committed, merge };
}

const CHECK = ["check", "model.js", "--workers", "1", "--reporter", "text,github"];
const NO_COMMIT = "0".repeat(40);

const HEADER = "// A remark.\n".repeat(12);
const onGitLab = (before: string) => ({ GITLAB_CI: "true", CI_PIPELINE_SOURCE: "push", CI_COMMIT_BEFORE_SHA: before });
const oneLine = (text: string) => text.replaceAll(/\s+/g, " ");

test("a pull request gets its annotation on the changed line", async () => {
  const { base, checkout } = repository();
  const alone = checkout("pull", DEPTHS.init);
  const { stdout } = await alone.synod(CHECK, alone.on("pull_request"));
  const hash = base.slice(0, 7);
  expect(stdout).toContain(`compared with the pull request's base (${hash})`);
  expect(stdout).toContain("to replay, first download reports/traces/ from this CI run's artifacts");
  const [, replay = ""] = /replay:\s+.*synod (replay .*)/.exec(stdout) ?? [];
  expect(replay).toContain(` --against ${hash}`);
  expect((await alone.synod(replay.split(" "))).stdout).toContain("❯ rules.js:3");
  expect(annotationIn(stdout)).toBe("rules.js:3");
});

test("a branch that is behind is annotated on its own line, even if another job merges the shards", async () => {
  const { git, checkout } = repository({ "rules.js": HEADER + RULES });
  const hash = git("rev-parse", "--short=7", "pull^");
  const [shard, report] = [checkout("pull", DEPTHS.shards), checkout("pull", DEPTHS.report)];
  await shard.synod(["check", "model.js", "--shard", "1/1"], shard.on("pull_request"));
  const results = join(shard.folder, "reports/shard-1-of-1.json");
  const merged = await report.synod(["merge", results, "--reporter", "text,github"], report.on("pull_request"));
  expect(merged.stdout).toContain("❯ rules.js:15");
  expect(annotationIn(merged.stdout)).toBe("rules.js:3");
  const [text, annotation] = merged.stdout.split("::error");
  expect(text).toContain(` --against ${hash}`);
  expect(annotation).toMatch(new RegExp(`%0Anow: .*%0Aat ${hash}: .*%0Areplay: .* --against ${hash}\n`));
});

test("a file that the base has renamed is annotated under its name in the branch", async () => {
  const model = MODEL.replace("rules.js", "limits.js");
  const { synod, on } = repository({ "rules.js": "", "limits.js": `//\n${RULES}`, "model.js": model }).checkout(
    "pull",
    2,
  );
  const { stdout } = await synod(CHECK, on("pull_request"));
  expect(stdout).toContain("❯ limits.js:4");
  expect(annotationIn(stdout)).toBe("rules.js:3");
});

test("a checkout below the workspace is annotated with the paths of the repository", async () => {
  const { synod, on, folder } = repository().checkout("pull", DEPTHS.init);
  const { stdout } = await synod(CHECK, { ...on("pull_request"), GITHUB_WORKSPACE: dirname(folder) });
  expect(annotationIn(stdout)).toBe("rules.js:3");
});

test("a merge queue is compared with its base, and annotated on the commit that it has made", async () => {
  const { git, checkout } = repository({ "rules.js": HEADER + RULES });
  const { synod, on } = checkout("pull", DEPTHS.init, { merge_group: { base_sha: git("rev-parse", "pull^") } });
  expect(annotationIn((await synod(CHECK, on("merge_group"))).stdout)).toBe("rules.js:15");
});

const HARMLESS = { "model.js": MODEL.replace("two seats", "a pair of seats") };

test("a branch that has merged its base is annotated on its own change", async () => {
  const { git, merge, checkout } = repository(HARMLESS);
  git("checkout", "--quiet", "topic");
  merge("pull^");
  const payload = { pull_request: { head: { sha: git("rev-parse", "topic") }, commits: 3 } };
  const { synod, on } = checkout("topic", DEPTHS.init, payload);
  expect(annotationIn((await synod(CHECK, on("pull_request"))).stdout)).toBe("rules.js:3");
});

test("a rebased branch is annotated on its own change, although its push has those of the base too", async () => {
  const { git, committed, last, checkout } = repository(HARMLESS);
  git("checkout", "--quiet", "-b", "rebased", "pull^");
  const commits = [{ id: git("rev-parse", "HEAD") }, { id: committed({ "rules.js": withBug(RULES) }) }];
  const { synod, on } = checkout("rebased", DEPTHS.init, { before: last, forced: true, commits });
  expect(annotationIn((await synod(CHECK, on("push"))).stdout)).toBe("rules.js:3");
});

test("a pull request whose branch is checked out is compared with the commit before that branch", async () => {
  const { last, checkout } = repository();
  const { synod, on } = checkout("topic", DEPTHS.init, { pull_request: { head: { sha: last }, commits: 2 } });
  const { stdout } = await synod(CHECK, { ...on("pull_request"), GITHUB_SHA: "1".repeat(40) });
  expect(annotationIn(stdout)).toBe("rules.js:3");
});

test.for(["ordinary", "new branch", "forced"] as const)("a push is compared with its predecessor: %s", async (kind) => {
  const { base, first, checkout } = repository();
  const before = { ordinary: base, "new branch": NO_COMMIT, forced: "1".repeat(40) }[kind];
  const commits = kind === "ordinary" ? [] : [{ id: first }];
  const { synod, on } = checkout("topic", DEPTHS.init, { before, forced: kind === "forced", commits });
  expect(annotationIn((await synod(CHECK, on("push"))).stdout)).toBe("rules.js:3");
});

test.for(["push", "merge_request_event"])("GitLab's base is used for a %s", async (source) => {
  const { base, checkout } = repository();
  const variable = source === "push" ? "CI_COMMIT_BEFORE_SHA" : "CI_MERGE_REQUEST_DIFF_BASE_SHA";
  const env = { GITLAB_CI: "true", CI_PIPELINE_SOURCE: source, CI_COMMIT_BEFORE_SHA: NO_COMMIT, [variable]: base };
  expect((await checkout("topic", DEPTHS.gitlab).synod(CHECK, env)).stdout).toContain("❯ rules.js:3");
});

test("a push that changes no code is compared with the commit before the last change", async () => {
  const { first, checkout } = repository();
  expect((await checkout("topic", DEPTHS.gitlab).synod(CHECK, onGitLab(first))).stdout).toContain("❯ rules.js:3");
});

test("a push that changes only a lock file is compared with its predecessor", async () => {
  const { git, committed, checkout } = repository();
  const before = git("rev-parse", "pull");
  committed({ "yarn.lock": "" });
  const { stdout } = await checkout("pull", DEPTHS.gitlab).synod(CHECK, onGitLab(before));
  expect(oneLine(stdout)).toContain("yarn.lock has changed since the commit before the push");
});

test("on GitLab, a push that has replaced a commit is compared with one that the shallow clone has", async () => {
  const { git, checkout } = repository();
  git("branch", "amended", "topic^");
  const job = checkout("amended", 2);
  expect(job.git("rev-parse", "--is-shallow-repository")).toBe("true");
  const { stdout } = await job.synod(CHECK, onGitLab("1".repeat(40)));
  expect(stdout).toContain("❯ rules.js:3");
  expect(stdout).not.toContain("GIT_DEPTH");
});

test.for([
  ["notes.md", "More notes.", "not compared with the base commit: no code has changed since"],
  ["other.js", "export {};", "no cause found in the changes since BASE: the model has not changed"],
  ["rules.js", HEADER + withBug(RULES), "this run fails at BASE too"],
] as const)("if an older bug fails a change of %s, the report says why it names no line", async ([path, text, why]) => {
  const { git, committed, checkout } = repository();
  const base = `the pull request's base (${git("rev-parse", "--short=7", "pull")})`;
  committed({ [path]: text });
  const { synod, on } = checkout("pull", DEPTHS.init);
  const [report = "", annotation] = (await synod(CHECK, on("pull_request"))).stdout.split("::error");
  expect(oneLine(report)).toContain(why.replace("BASE", base));
  expect(annotation).toContain(why.replace("BASE", base));
});

test("if the clone lacks the base, one line says how to fetch it", async () => {
  const { synod, on } = repository().checkout("pull", 1);
  const { code, stdout } = await synod([...CHECK, "--strict"], on("pull_request"));
  expect(code).toBe(1);
  expect(stdout).toContain("    to compare with the base commit, set fetch-depth: 0 for actions/checkout\n");
});

test("no other commit runs for an event that is unsafe with forks, or in another repository", async () => {
  const { synod, on } = repository().checkout("pull", DEPTHS.init);
  for (const env of [on("pull_request_target"), { ...on("pull_request"), GITHUB_SHA: "1".repeat(40) }]) {
    const { stdout } = await synod(CHECK, env);
    expect(oneLine(stdout)).toContain(`not compared with the base commit: this ${env.GITHUB_EVENT_NAME} job has none`);
    expect(stdout).not.toContain("is the cause");
    expect(annotationIn(stdout)).toBe("model.js:9");
  }
});
