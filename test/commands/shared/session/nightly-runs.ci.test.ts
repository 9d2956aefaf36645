// Nightly runs: only the merged result decides on what depends on coverage, and searched configurations are skipped.
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const temp = temporaryFolder("nightly");
const MODEL = join(import.meta.dirname, "../../../fixtures/nightly.ts");
const LIMITS = { vacuous: "1", warns: "2", passes: "3", doubts: "4" };
const QUICK = ["--seed", "1", "--strategy", "uniform", "--workers", "1"];

afterEach(() => vi.unstubAllEnvs());

/** Runs one shard for each fate, and merges them without options. The last exit code is that of the merge. */
async function night(fates: readonly (keyof typeof LIMITS)[], ...options: readonly string[]) {
  const folder = mkdtempSync(join(temp, "night-"));
  const ran = [];
  for (const [at, fate] of fates.entries()) {
    vi.stubEnv("COUNTER_LIMIT", LIMITS[fate]);
    const shard = ["--runs", "272", "--shard", `${at + 1}/${fates.length}`];
    ran.push(await run(folder, ["simulate", `${MODEL}/drawn`, ...QUICK, ...shard, ...options]));
  }
  const files = fates.map((_, at) => `reports/simulate-shard-${at + 1}-of-${fates.length}.json`);
  ran.push(await run(folder, ["merge", ...files]));
  return { folder, codes: ran.map(({ code }) => code), texts: ran.map(({ stdout }) => stdout) };
}

test("a shard leaves vacuity to the merge", async () => {
  const { folder, codes, texts } = await night(["passes", "vacuous"], "--reporter", "text,junit");
  expect(codes).toEqual([0, 0, 0]);
  expect(texts[1]).toContain("this shard did not cover two; the verdict is left to synod merge");
  expect(readFileSync(join(folder, "reports/simulate.junit.xml"), "utf8")).not.toContain("<failure");
});

test("a vacuous merged result fails, and so does a lone shard", async () => {
  expect((await night(["vacuous", "vacuous"])).codes).toEqual([0, 0, 3]);
  expect((await night(["vacuous"])).codes).toEqual([3, 3]);
});

test("the --strict of a shard applies to the merged result", async () => {
  const { codes, texts } = await night(["warns", "passes"], "--strict");
  expect(codes).toEqual([0, 0, 0]);
  expect(texts[0]).toContain("--strict will apply to synod merge");
  expect((await night(["warns", "warns"], "--strict")).codes).toEqual([0, 0, 2]);
  expect((await night(["warns"], "--strict")).codes).toEqual([2, 2]);
});

test("a strict shard fails on a warning that no other shard can refute", async () => {
  expect((await night(["doubts", "passes"], "--strict")).codes).toEqual([2, 0, 2]);
});

test("a shard without runs says how many are needed", async () => {
  const last = (runs: string) => run(temp, ["simulate", `${MODEL}/small`, ...QUICK, "--runs", runs, "--shard", "4/4"]);
  const { code, stdout } = await last("100");
  const [, needed = ""] = /need --runs (\d+)/.exec(stdout) ?? [];
  expect([code, (await last(`${Number(needed) - 1}`)).code, (await last(needed)).code]).toEqual([3, 3, 0]);
});

test("--unsearched skips the configurations that a check searches, unless there are no others", async () => {
  const namesFor = async (...words: readonly string[]) => {
    const { stdout } = await run(temp, ["simulate", ...words, ...QUICK, "--runs", "1", "--reporter", "json"]);
    return JSON.parse(stdout).models.map(({ name }: { name: string }) => name);
  };
  expect(await namesFor(MODEL)).toEqual(["nightly/small", "nightly/drawn"]);
  // The unnamed configuration of this model is a seeded bug, which counts as named.
  expect(await namesFor(MODEL, "primary-backup", "--unsearched")).toEqual(["nightly/drawn", "primary-backup"]);
  expect(await namesFor(MODEL, "--unsearched", "--full")).toEqual(["nightly/large", "nightly/drawn"]);
  expect(await namesFor("primary-backup", "--unsearched")).toEqual(await namesFor("primary-backup"));
});
