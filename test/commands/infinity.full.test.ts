// Infinite numbers survive traces, reports and shards, although JSON has none.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { bundled } from "../support/bundled.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { synod } from "../support/started.ts";

const folder = temporaryFolder("infinity", IN_REPOSITORY);
const DETAILS = '"details":{"best":{"#number":"-Infinity"}}';

let model: string;

beforeAll(async () => {
  model = await bundled(new URL("../fixtures/infinity.ts", import.meta.url), folder, [/^synod/]);
});

/** Runs a command that must find the violation, and returns its JSON report without indentation. */
async function readReport(...command: string[]): Promise<string> {
  const { code, stdout } = await synod(...command, "--reporter", "json", "--out", folder);
  expect(code).toBe(1);
  return JSON.stringify(JSON.parse(stdout));
}

test("a report has an infinite number, and its trace replays", async () => {
  expect(await readReport("check", model, "--workers", "1")).toContain(DETAILS);
  const replayed = await readReport("replay", join(folder, "traces/infinity.not-negative.json"), model);
  expect(replayed).toContain('"distance":{"#number":"-Infinity"}');
});

test("merging shards keeps an infinite number", async () => {
  const out = join(folder, "shards");
  for (const shard of ["1/2", "2/2"]) await synod("check", model, "--shard", shard, "--out", out);
  const shards = readdirSync(out).filter((name) => name.startsWith("shard-"));
  expect(await readReport("merge", ...shards.map((name) => join(out, name)))).toContain(DETAILS);
});
