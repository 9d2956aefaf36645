// `synod merge --partial`: a failure counts even if other shards were stopped or never started, but a pass does not.
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const temp = temporaryFolder("partial-merge");

const HUNTED = join(import.meta.dirname, "../../../fixtures/hunted.ts");
const RUNS = ["--seed", "1", "--runs", "1024", "--depth", "5"];

afterEach(() => vi.unstubAllEnvs());

/** A `stopped` shard gets the signal before its first configuration, and a `halfway` shard after it. */
type Fate = "passes" | "fails" | "vacuous" | "stopped" | "halfway" | "missing";

/** Runs one shard for each fate, and returns a function that merges their files. */
async function hunt(fates: readonly Fate[], models: readonly string[] = [HUNTED]) {
  const folder = mkdtempSync(join(temp, "hunt-"));
  const files: string[] = [];
  for (const [at, fate] of fates.entries()) {
    if (fate === "missing") continue;
    const part = String(at + 1);
    vi.stubEnv("SLURM_ARRAY_TASK_ID", part);
    vi.stubEnv("FAULTY_SHARD", fate === "fails" ? part : "");
    vi.stubEnv("VACUOUS_SHARD", fate === "vacuous" ? part : "");
    const stop = new AbortController();
    if (fate === "stopped") stop.abort("SIGTERM");
    const onText = () => fate === "halfway" && stop.abort("SIGTERM");
    const args = ["simulate", ...models, ...RUNS, "--shard", `${part}/${fates.length}`, "--out", "shards"];
    await run(folder, args, { signal: stop.signal, onText });
    files.push(`shards/simulate-shard-${part}-of-${fates.length}.json`);
  }
  vi.unstubAllEnvs();
  const merge = async (...options: readonly string[]) => {
    const ran = await run(folder, ["merge", ...files, "--reporter", "text,json,junit", ...options]);
    return { ...ran, report: (name: string) => readFileSync(join(folder, "reports", name), "utf8") };
  };
  return { folder, merge };
}

test.each<[Fate, Fate, Fate]>([
  ["stopped", "fails", "stopped"],
  ["missing", "fails", "missing"],
  ["passes", "fails", "missing"],
  ["vacuous", "fails", "stopped"],
])("reports the failure with a trace that replays: %s, %s, %s", async (...fates) => {
  const { folder, merge } = await hunt(fates);
  const { code, stdout, report } = await merge("--partial");
  expect(code).toBe(1);
  expect(stdout).toContain("the counter is at 3");
  expect(JSON.parse(report("simulate.json"))).toMatchObject({ verdict: "violated", notSimulated: [] });
  expect(report("simulate.junit.xml")).toContain('<failure type="violated"');
  const replayed = await run(folder, ["replay", "reports/traces/hunted.below-three.random.json", HUNTED]);
  expect(replayed).toMatchObject({ code: 1, stdout: expect.stringContaining("the counter is at 3") });
});

test.each<[Fate, Fate, Fate]>([
  ["passes", "passes", "missing"],
  ["passes", "passes", "stopped"],
  ["missing", "passes", "missing"],
  ["vacuous", "missing", "missing"],
])("is inconclusive without a failure: %s, %s, %s", async (...fates) => {
  const { code, stdout, report } = await (await hunt(fates)).merge("--partial");
  expect(code).toBe(3);
  expect(stdout).toContain("not all runs were completed");
  const models = [{ verdict: "inconclusive" }];
  expect(JSON.parse(report("simulate.json"))).toMatchObject({ verdict: "inconclusive", models });
});

test("is inconclusive if every shard was stopped before its first run", async () => {
  const { code, report } = await (await hunt(["stopped", "stopped"])).merge("--partial");
  expect(code).toBe(3);
  expect(JSON.parse(report("simulate.json"))).toMatchObject({ verdict: "inconclusive", notSimulated: ["hunted"] });
});

test("passes if every shard finished, even if one of them is vacuous", async () => {
  const { merge } = await hunt(["passes", "vacuous", "passes"]);
  expect(await merge("--partial")).toMatchObject({ code: 0, stderr: "" });
});

test("reports a failure in a configuration that the stopped shards did not reach", async () => {
  const lock = join(import.meta.dirname, "../../../fixtures/lock.ts");
  const { code, stdout } = await (await hunt(["halfway", "fails"], [lock, HUNTED])).merge("--partial");
  expect(code).toBe(1);
  expect(stdout).toContain("the counter is at 3");
});

test("names the shards that did not finish", async () => {
  const { stderr } = await (await hunt(["stopped", "fails", "missing", "missing"])).merge("--partial");
  expect(stderr).toBe("warning: not all shards finished (stopped: 1/4; missing: 3/4, 4/4)\n");
});

test("without --partial, a missing shard is an error and a stopped shard is an interruption", async () => {
  expect((await (await hunt(["missing", "fails"])).merge()).code).toBe(2);
  expect((await (await hunt(["stopped", "fails"])).merge()).code).toBe(130);
});

test("still rejects a duplicated shard", async () => {
  const { merge } = await hunt(["fails", "missing"]);
  const { code, stderr } = await merge("--partial", "shards/simulate-shard-1-of-2.json");
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("are both shard 1/2") });
});

test("rejects the shards of a check", async () => {
  await run(temp, ["check", HUNTED, "--shard", "1/2"]);
  const { code, stderr } = await run(temp, ["merge", "reports/shard-1-of-2.json", "--partial"]);
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("only to shards of synod simulate") });
});
