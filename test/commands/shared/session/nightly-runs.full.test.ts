// What the merged result of nightly shards decides, and which configurations they skip.
import { afterEach, expect, test, vi } from "vitest";
import { run } from "../../../support/run-cli.ts";
import { MODEL, night, QUICK, temp } from "./nightly-shards.ts";

afterEach(() => vi.unstubAllEnvs());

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
