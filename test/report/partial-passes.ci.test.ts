// Every report distinguishes a pass that covers all runs from one that begins in a later state.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { check, defineModel, simulate } from "synod";
import "synod/vitest";
import { beforeAll, expect, test } from "vitest";
import { leaderElection } from "../../models/leader-election/index.ts";
import { settleBySearch } from "../../src/job/saved/coverage.ts";
import { fork } from "../fixtures/fork.ts";
import { temporaryFolder } from "../support/folder.ts";
import { type Ran, run } from "../support/run-cli.ts";

const folder = temporaryFolder("partial-passes");
const fixture = (name: string) => join(import.meta.dirname, "../fixtures", name);
const file = fixture("fork.ts");
const report = (name: string) => readFileSync(join(folder, "out", name), "utf8");

let ran: Ran;

beforeAll(async () => {
  ran = await run(folder, ["check", file, "--reporter", "text,json,junit,github,html", "--out", "out"]);
});

test("the text says where each pass begins, and the summary counts those passes separately", () => {
  expect(ran.code).toBe(0);
  expect(ran.stdout).toMatch(/✓ fork\/fixed +all states +\d+\n/);
  expect(ran.stdout).toMatch(/Restricted search.*\n✓ fork\/staged .*; from went-left +\d+\n/);
  expect(ran.stdout).toMatch(/✓ fork\/prepared .*; from the left branch +\d+\n/);
  expect(ran.stdout).toContain("\nPASS  no violation in 1 exhaustive search and 2 restricted searches");
  expect(ran.stdout).toContain("\n1 skipped (only for synod simulate): fork/large\n");
});

test("a model's line in the overview counts them separately", async () => {
  const { stdout } = await run(folder, ["check", file, fixture("lock.ts")]);
  expect(stdout).toMatch(/✓ fork\s+no violation in 1 exhaustive search and 2 restricted searches/);
});

test("a single result says which states were left out", async () => {
  const { stdout } = await run(folder, ["check", `${file}/staged`]);
  expect(stdout).toContain("only runs that continue from went-left were searched in full");
});

test("a search with a single stage, which may restrict the model, is not a plain pass", async () => {
  const { stdout } = await run(folder, ["check", `${file}/one-stage`]);
  expect(stdout).toContain("no violation from the start of its only stage");
});

test("a configuration that is selected by name is not reported as skipped", async () => {
  const { stdout } = await run(folder, ["check", file, `${file}/large`]);
  expect(stdout).toContain("1 failed: fork/large");
  expect(stdout).not.toContain("skipped");
});

test.each([
  ["fixed", "fixed"],
  ["one-stage", "lost"],
  ["prepared", "lost"],
])("after a pass of %s, a saved trace that no longer replays is %s", async (configuration, outcome) => {
  const lost = { path: "traces/old.json", property: "safe", outcome: "lost", reason: "a step is gone" } as const;
  const model = fork.configured(configuration);
  expect(settleBySearch(await check(model), model, [lost], [])).toMatchObject([{ outcome }]);
});

test("null means that there is no prepared state", async () => {
  const model = { ...fork.configured("fixed"), startsFrom: null as never };
  expect(await check(model)).not.toHaveProperty("startsFrom");
  expect(await simulate(model, { runs: 5, seed: 1 })).not.toHaveProperty("startsFrom");
});

test("a simulation names its prepared state", async () => {
  const { stdout } = await run(folder, ["simulate", `${file}/prepared`, "--runs", "20", "--seed", "1"]);
  expect(stdout).toContain("no failure in 20 runs from the left branch");
});

test("the title of the page is qualified", () => {
  expect(report("check.html")).toContain("<title>Synod: held, partly in a restricted search</title>");
});

test("JSON keeps its verdicts, and adds the prepared state and the skipped configurations", () => {
  expect(JSON.parse(report("check.json"))).toMatchObject({
    verdict: "held",
    models: [
      { verdict: "held" },
      { verdict: "held", stages: [{ reach: "went-left" }] },
      { verdict: "held", startsFrom: "the left branch" },
    ],
    notChecked: [],
    simulateOnly: ["fork/large"],
  });
});

test("JUnit qualifies the suite and each property that held", () => {
  const [, fixed, staged, prepared, large] = report("check.junit.xml").split("<testsuite ");
  expect(fixed).not.toContain("from");
  expect(staged).toContain('<property name="from" value="went-left"/>');
  expect(staged).toMatch(/name="safe".*\n *<system-out>held from went-left</);
  expect(prepared).toMatch(/name="\(search\)".*\n *<system-out>held from the left branch</);
  expect(large).toMatch(/^name="fork\/large".*<skipped>skipped: only for synod simulate</s);
});

test("the GitHub summary qualifies its title and its rows", () => {
  const summary = report("check.summary.md").replaceAll("\\", "");
  expect(summary).toMatch(/^## ✓ .*: held \(2 configurations in a restricted search\) in /);
  expect(summary).toMatch(/fork\/staged.* \| .*held from went-left/);
  expect(summary).toMatch(/fork\/large.* \| skipped: only for synod simulate/);
});

test("the page gives them a status of their own", () => {
  const [, data = ""] = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(report("check.html")) ?? [];
  expect(JSON.parse(data).check).toMatchObject({
    configurations: [
      { status: "held", words: "held" },
      { status: "partial", words: "held from went-left", extent: " from went-left" },
      { status: "partial", words: "held from the left branch" },
    ],
    simulateOnly: ["fork/large"],
  });
});

test.each([
  ["staged", "went-left"],
  ["prepared", "the left branch"],
])("the matchers say where the search of fork/%s began", async (name, from) => {
  const model = fork.configured(name);
  await expect(expect(model).not.toHold()).rejects.toThrow(`fork/${name} holds from ${from}\n`);
  await expect(expect(model).toViolate("safe")).rejects.toThrow(new RegExp(`in any of \\d+ states from ${from}\n`));
  await expect(expect(model).toHaveStates(99)).rejects.toThrow(new RegExp(`\\) from ${from}$`));
});

test.each([true, "", " "])("%j is refused as the name of a prepared state", (startsFrom) => {
  const { system, properties } = fork();
  const build = () => ({ system, properties, startsFrom: startsFrom as string });
  expect(() => defineModel({ name: "odd", about: "", build })()).toThrow(/startsFrom/);
});

test("the bundled models declare their prepared states, which depend on the parameters", () => {
  expect(leaderElection({ gone: "1" }).startsFrom).toBe("the crash of server 1");
  expect(leaderElection().startsFrom).toBeUndefined();
});
