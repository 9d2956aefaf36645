// The commands that work with drawn parameters, and with the traces of their failures.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const file = join(import.meta.dirname, "../fixtures/tallies.ts");
const folder = temporaryFolder("draws");
const saving = temporaryFolder("saved-draws");
const throwing = temporaryFolder("throwing-draws");
const simulate = (options: string, where = folder) =>
  run(where, ["simulate", `${file}/drawn`, "--seed", "1", "--shrink-time", "10m", ...options.split(" ")]);

test("--draw replaces the values of a parameter, and --set pins one", async () => {
  const { code, stdout } = await simulate("--runs 24 --draw most=3..5 --set nodes=2 --verbose");
  expect(code).toBe(0);
  expect(stdout).toContain("with nodes=2 fault=none");
  expect(stdout).toContain("24 random choices of sizes among most=3..5 carries=false,true");
  expect(stdout).toMatch(/three +reached in at least \d+ runs/);
});

test.each([
  ["most=", "SYN004"],
  ["nodes=1..10", "SYN004"],
  ["most=1,2 --draw most=3", "SYN004"],
  ["most=1,2 --set most=3", "SYN004"],
  ["node=1,2", "SYN003"],
])("--draw %s is an error", async (draw, error) => {
  expect(await simulate(`--draw ${draw}`)).toMatchObject({ code: 2, stderr: expect.stringContaining(error) });
});

test("a check skips the configuration, and refuses it by name", async () => {
  expect((await run(folder, ["check", file])).stdout).toMatch(/1 skipped.*tallies\/drawn/);
  expect((await run(folder, ["check", `${file}/drawn`])).code).toBe(2);
  expect((await run(folder, ["costs", `${file}/drawn`])).stderr).toContain("costs needs fixed parameters");
});

test("--property accepts a property that only some draws have, and requires one of those", async () => {
  const options = "--property single --strict --set most=3";
  expect((await simulate(`${options} --runs 16`)).code).toBe(0);
  const rarely = `--draw carries=${"false,".repeat(15)}true`;
  const outputs = [];
  for (const seed of [1, 2, 3]) outputs.push((await simulate(`${options} ${rarely} --runs 1 --seed ${seed}`)).text);
  expect(outputs.join()).toContain("no random run had this property");
});

test("an exception shrinks with its parameters", async () => {
  const { code, text } = await simulate("--set fault=throws --save", throwing);
  expect(code).toBe(2);
  expect(text).toContain("with nodes=1 most=4 carries=false");
  const [name = ""] = readdirSync(join(throwing, "traces"));
  expect(JSON.parse(readFileSync(join(throwing, "traces", name), "utf8")).parameters).toMatchObject({
    nodes: 1,
    most: 4,
  });
});

test("the saved trace has the lowest values, and every command fails on it", async () => {
  const { stdout } = await simulate("--set fault=violates --save", saving);
  expect(stdout).toContain("with nodes=2 most=3 carries=true");
  expect(stdout).toContain("HTML report:");
  const [name = ""] = readdirSync(join(saving, "traces"));
  const trace = join(saving, "traces", name);
  expect(JSON.parse(readFileSync(trace, "utf8")).parameters).toMatchObject({ nodes: 2, most: 3, carries: true });
  for (const args of [
    ["replay", trace, file],
    ["shrink", trace, file],
    ["check", file],
    ["check", file, "--near", trace],
    ["check", `${file}/drawn`, "--set", "fault=violates", "--near", trace],
    // These runs are too short to find it again.
    ["simulate", `${file}/drawn`, "--set", "fault=violates", "--runs", "1", "--depth", "1"],
  ])
    expect((await run(saving, args)).code, args.join(" ")).toBe(1);
});

test("workers and merged shards make the same draws", async () => {
  const options = "--runs 600 --strategy uniform --reporter json";
  const drawsIn = ({ stdout }: { stdout: string }) => JSON.parse(stdout).models[0].draws;
  const alone = drawsIn(await simulate(`${options} --workers 1`));
  expect(alone.count).toBeGreaterThan(32);
  expect(drawsIn(await simulate(`${options} --workers 2`))).toEqual(alone);
  for (const part of [1, 2]) await simulate(`${options} --shard ${part}/2`);
  const shards = [1, 2].map((part) => `reports/simulate-shard-${part}-of-2.json`);
  expect(drawsIn(await run(folder, ["merge", ...shards, "--reporter", "json"]))).toEqual(alone);
});
