// A saved failure that no longer fails guards the runs near it, unless a complete search covers them.
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const fixture = join(import.meta.dirname, "../fixtures/votes.ts");

/** Returns a project whose saved failure has the parameters of a fix, as if the code had changed since. */
async function projectWith(saves: string, action = "campaign"): Promise<string> {
  const folder = temporaryFolder(`surroundings-${saves}`);
  writeFileSync(join(folder, "votes.ts"), `export * from ${JSON.stringify(fixture)};\n`);
  await run(folder, ["check", "votes.ts", "--save"]);
  const path = join(folder, "traces", readdirSync(join(folder, "traces"))[0] ?? "");
  const trace = JSON.parse(readFileSync(path, "utf8"));
  writeFileSync(path, JSON.stringify({ ...trace, parameters: { ...trace.parameters, saves, action } }));
  return folder;
}

const incomplete = await projectWith("own-vote");
const complete = await projectWith("every-vote");
const SIMULATE = ["simulate", "votes.ts", "--set", "saves=every-vote", "--seed", "1", "--runs", "64"];

test("a violation near a saved failure fails a check that does not reach it", async () => {
  const { code, stdout } = await run(incomplete, ["check", "votes.ts", "--set", "saves=own-vote", "--max-depth", "2"]);
  expect(stdout).toMatch(/found near traces\/votes\.one-leader\.\w+\.json, which itself no longer fails/);
  expect(code).toBe(1);
});

test("a saved failure with parameters of its own is guarded too", async () => {
  const { stdout } = await run(incomplete, ["check", "votes.ts", "--reporter", "json"]);
  expect(JSON.parse(stdout).models[1]).toMatchObject({ verdict: "violated", parameters: { saves: "own-vote" } });
});

test("a pass near a saved failure is noted, and passes --strict", async () => {
  const { code, stdout } = await run(complete, [...SIMULATE, "--strict"]);
  expect(stdout.replace(/\s+/g, " ")).toMatch(
    /near it, which is no proof for more runs: synod check votes.ts --near traces/,
  );
  expect(code).toBe(0);
});

test("a fix that stops the protocol leaves a trace that tests nothing", async () => {
  const { stdout } = await run(await projectWith("nothing", "disabled"), ["check", "votes.ts", "--reporter", "json"]);
  expect(JSON.parse(stdout).models[1].namedWarnings).toMatchObject([{ name: "stale-trace" }]);
});

test("--near gives one verdict on a trace that is also a saved failure", async () => {
  const [name] = readdirSync(join(complete, "traces"));
  const { code, stdout } = await run(complete, ["check", "votes.ts", "--near", `./traces/${name}`, "--runs", "64"]);
  expect(stdout).toMatch(/no failure in [\d,]+ runs near/);
  expect(stdout).not.toContain("no longer");
  expect(code).toBe(0);
});

test("--save keeps the trace of --near if it still fails", async () => {
  const folder = await projectWith("nothing");
  rmSync(join(folder, "traces"), { recursive: true });
  await run(folder, ["check", "votes.ts", "--near", "reports/traces/votes.one-leader.json", "--save"]);
  expect(readdirSync(join(folder, "traces"))).toHaveLength(1);
});

test("a complete search leaves nothing to guard", async () => {
  const { code, stdout } = await run(complete, ["check", "votes.ts", "--set", "saves=every-vote"]);
  expect(stdout).toContain("no longer violates");
  expect(stdout).not.toContain("near");
  expect(code).toBe(0);
});
