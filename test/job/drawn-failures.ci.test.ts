// A failure from a drawn configuration stays a failure of that configuration, in every command, option and matcher.
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { Ajv2020 } from "ajv/dist/2020.js";
import { check } from "synod";
import "synod/vitest";
import { beforeAll, describe, expect, test } from "vitest";
import schema from "../../schemas/report.schema.json" with { type: "json" };
import { COMMAND_NAMES, listOptions } from "../../src/commands/shared/cli/options.ts";
import * as matchers from "../../src/testing/matchers.ts";
import { retries } from "../fixtures/half-fix.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const MODEL = join(import.meta.dirname, "../fixtures/half-fix.ts");
const root = temporaryFolder("drawn-failures");
const newFolder = () => mkdtempSync(join(root, "case-"));
const jsonIn = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

/** A shrunk trace, and the same run with generous bounds. */
const SHRUNK = join(root, "shrunk.json");
const LARGE = join(root, "large.json");
const ADDED = join(root, "added.ts");
const FILES: Record<string, string> = { MODEL, SHRUNK, LARGE, ADDED };

function synod(line: string, folder = newFolder()) {
  const args = line.split(" ").map((word) => word.replace(/^[A-Z]+/, (name) => FILES[name] ?? name));
  return run(folder, args, { lines: () => Readable.from([]) });
}

const SIMULATE = "simulate MODEL/drawn --seed 1 --shrink-time 10m";
const NEAR = "check MODEL --near SHRUNK";
const HALF = `${NEAR} --set repair=half`;
const LOWEST = "requests=1 timeouts=1";
const LARGER = "requests=2 timeouts=1";

async function savedBy(line: string) {
  const folder = newFolder();
  await synod(`${line} --save`, folder);
  return jsonIn(folder, "traces", readdirSync(join(folder, "traces"))[0] ?? "");
}

beforeAll(async () => {
  const { file: _, ...trace } = await savedBy(SIMULATE);
  writeFileSync(SHRUNK, JSON.stringify(trace));
  writeFileSync(LARGE, JSON.stringify({ ...trace, parameters: { repair: "none", requests: 4, timeouts: 6 } }));
  writeFileSync(ADDED, 'import { always } from "synod";\nexport const added = always("added", () => undefined);');
});

/** The commands of a row run in one directory. The exit code and the output are those of the last. */
const ROWS: readonly (readonly [commands: string, code: number, output: string])[] = [
  ["list MODEL", 0, "drawn"],
  ["check MODEL --full", 0, "1 skipped"],
  ["simulate MODEL --unsearched --seed 1 --shrink-time 10m", 1, LOWEST],
  ["check MODEL/drawn", 2, "needs fixed parameters"],
  ["check MODEL/drawn --set requests=1 --set timeouts=1", 1, LOWEST],
  [NEAR, 1, "still fails"],
  [HALF, 1, LARGER],
  ["check MODEL/drawn --near SHRUNK --set repair=half", 1, LARGER],
  [`${HALF} --engine explicit --reduce`, 1, LARGER],
  [`${HALF} --max-states 1k --max-depth 99 --max-memory 20G --time 10m`, 1, LARGER],
  [`${HALF} --bail --property once --with ADDED --workers 2 --no-statistics`, 1, LARGER],
  [`${HALF} --reporter text,html,junit,github,costs`, 1, "HTML report:"],
  [`${HALF} --save; check MODEL`, 1, LARGER],
  [`${HALF} --shard 1/1; merge reports/shard-1-of-1.json`, 1, LARGER],
  [`${HALF} --set requests=1 --set timeouts=1`, 0, "no proof"],
  [`${NEAR} --set repair=throws`, 2, LARGER],
  [`${NEAR} --set repair=full --strict --runs 200`, 0, "further runs had its parameters"],
  [`${NEAR} --set repair=full --max-memory 1M`, 3, "memory"],
  [`${SIMULATE} --strategy uniform --depth 50 --coverage --reporter text,junit,github`, 1, LOWEST],
  [`${SIMULATE} --shard 1/2; merge reports/simulate-shard-1-of-2.json --partial`, 1, LOWEST],
  [`${SIMULATE} --set repair=full --runs 32 --draw requests=2..4,6\ttimeouts=2,3`, 0, "requests=2..4,6 timeouts=2,3"],
  [`${SIMULATE} --draw requests=2-4`, 2, "name=3..5"],
  [`${SIMULATE} --draw requests=2..4,timeouts=0..1`, 2, "repeat the option"],
  [`${SIMULATE} --set requests=2..4`, 2, "--draw requests="],
  ["replay LARGE MODEL", 1, "requests=4 timeouts=6"],
  ["replay SHRUNK MODEL --set repair=half", 0, "--near"],
  ["shrink LARGE MODEL --time 10m; replay reports/traces/large.shrunk.json MODEL", 1, LOWEST],
  ["shrink LARGE MODEL --time 10m --set requests=3", 1, "requests=3 timeouts=1"],
  ["explain SHRUNK MODEL", 0, LOWEST],
  ["explain SHRUNK MODEL --format mermaid", 0, "sequenceDiagram"],
  ["explore MODEL/drawn --text", 2, "needs fixed parameters"],
  ["explore SHRUNK MODEL --text", 0, "once"],
  ["costs MODEL/drawn", 2, "needs fixed parameters"],
  ["mutants MODEL/drawn", 3, "retries/drawn fails without any change"],
];

test.each(ROWS)("%s", async (commands, code, output) => {
  const folder = newFolder();
  let last = { code: -1, text: "" };
  for (const line of commands.split("; ")) last = await synod(line, folder);
  expect(last.text.replace(/\s+/g, " ")).toContain(output);
  expect(last.code).toBe(code);
});

test("the command that a replay advises first exposes half a fix", async () => {
  const { text } = await synod("replay SHRUNK MODEL --set repair=half");
  const [, advised] = /to confirm the fix:\s+synod (.*?)(?: && |\n)/.exec(text) ?? [];
  expect(advised).toBe(`simulate ${MODEL}/retries/drawn --set repair=half --seed 1`);
  expect((await synod(String(advised))).code).toBe(1);
});

test("every command has a row, and so does every option of those that accept draws", () => {
  const withoutConfiguration = ["follow", "torture", "demo", "init"];
  const unrelated = ["costs", "watch", "against", "out", "quiet", "verbose", "no-color"];
  const lines = ROWS.flatMap(([commands]) => commands.split("; ")).map((line) => line.split(" "));
  expect(COMMAND_NAMES.filter((name) => !lines.some(([command]) => command === name))).toEqual(withoutConfiguration);
  const options = (["check", "simulate", "shrink"] as const).flatMap(listOptions).map(({ name }) => name);
  expect([...new Set(options)].filter((name) => !lines.flat().includes(`--${name}`))).toEqual(unrelated);
});

test("the JSON reports of --near follow the schema", async () => {
  const isValid = new Ajv2020({ strict: false }).compile(schema);
  const reportOn = async (repair: string) =>
    JSON.parse((await synod(`${NEAR} --set repair=${repair} --runs 200 --reporter json`)).stdout);
  const [half, full] = [await reportOn("half"), await reportOn("full")];
  expect([isValid(half), isValid(full)]).toEqual([true, true]);
  expect(half.simulations[0].failures[0]?.shrunk).toMatchObject({ parameters: { requests: 2 } });
  expect(full.simulations[0].near.fixedRuns).toBeGreaterThan(0);
});

describe("the functions and matchers", () => {
  const half = () => retries.configured("drawn", { repair: "half" });
  const calls = {
    toHold: () => expect(half()).toHold(),
    toViolate: () => expect(half()).not.toViolate("once"),
    toReach: () => expect(half()).not.toReach(() => false),
    toHaveStates: () => expect(half()).not.toHaveStates(1),
  };

  test.each(Object.keys(matchers).filter((name) => name.startsWith("to")))("%s refuses draws", async (name) => {
    await expect(calls[name as keyof typeof calls]()).rejects.toThrow("needs fixed parameters");
  });

  test("try other draws near a trace", async () => {
    expect((await check(half(), { near: SHRUNK })).verdict).toBe("violated");
    await expect(half()).not.toHold([], { near: SHRUNK });
    await expect(retries.configured("drawn", { repair: "full" })).toHold([], { near: SHRUNK });
  });
});

test.each([
  ["repeats a --draw", "simulate MODEL --seed 1 --draw requests=1..4", 1],
  ["keeps a value that --set has pinned", `${SIMULATE} --set requests=1`, 0],
])("--near %s", async (_, line, code) => {
  const folder = newFolder();
  writeFileSync(join(folder, "trace.json"), JSON.stringify(await savedBy(line)));
  expect((await synod("check MODEL --near trace.json --set repair=half --runs 200", folder)).code).toBe(code);
});

test.for([{ min: 1, max: 12 }, ["12"]])("--near still draws if the model now refuses some of %j", async (requests) => {
  const folder = newFolder();
  const drawn = { parameters: ["requests", "timeouts"], overrides: { requests } };
  writeFileSync(join(folder, "trace.json"), JSON.stringify({ ...jsonIn(SHRUNK), drawn }));
  expect((await synod("check MODEL --near trace.json --set repair=half --runs 200", folder)).code).toBe(1);
});

describe("a saved failure", () => {
  /** The runs are too short to find the bug again. */
  const BRIEFLY = "--seed 1 --runs 1 --depth 1 --strict";

  function projectWith(definition: string, changes: object = {}): string {
    const folder = newFolder();
    mkdirSync(join(folder, "traces"));
    writeFileSync(join(folder, "traces/saved.json"), JSON.stringify({ ...jsonIn(SHRUNK), ...changes }));
    const source = `import { retriesWith } from ${JSON.stringify(MODEL)};\nexport default retriesWith(${definition});`;
    writeFileSync(join(folder, "edited.ts"), source);
    return folder;
  }

  test.each([
    ["a range is narrowed", "{ draw: { requests: [3, 4], timeouts: [1] } }", {}],
    ["`where` excludes it", "{ draw: { requests: [1, 2], timeouts: [1] }, where: (all) => all.requests > 1 }", {}],
    ["a parameter is no longer drawn", "{ draw: { requests: [1, 2] } }", {}],
    ["the same, without a record of the draws", "{ draw: { requests: [1, 2] } }", { drawn: undefined }],
    ["nothing is drawn any more", "{}", {}],
    ["a new parameter is drawn", "{ draw: { requests: [2], timeouts: [1] } }", { parameters: { timeouts: 1 } }],
    ["the configuration is renamed too", "{ draw: { requests: [3, 4] } }", { model: "retries/old" }],
  ])("still fails a simulation after %s", async (_, definition, changes) => {
    const { code, text } = await synod(`simulate edited.ts/drawn ${BRIEFLY}`, projectWith(definition, changes));
    expect(text).toContain("saved in traces/saved.json");
    expect(text).toContain(LOWEST);
    expect(code).toBe(1);
  });

  test.each([
    ["the value of the trace", "edited.ts/drawn", "{ set: { timeouts: 0 }, draw: { requests: [1, 2] } }"],
    ["the present value", "edited.ts --set repair=half", "{ set: { requests: 3 }, draw: { timeouts: [1, 2] } }"],
  ])("makes --near try %s for a parameter that is no longer drawn", async (_, model, definition) => {
    expect((await synod(`check ${model} --near SHRUNK`, projectWith(definition))).code).toBe(1);
  });

  test("is replayed with its own values beside a configuration with another fixed value", async () => {
    const folder = projectWith('{ set: { repair: "full" }, draw: { requests: [2, 3] } }');
    const { code, stdout } = await synod("simulate edited.ts/drawn --runs 16 --seed 1", folder);
    expect([code, stdout]).toEqual([1, expect.stringContaining("no run with seed 1 found it; with repair=none")]);
  });

  test("gets a warning if the model refuses its values", async () => {
    const parameters = { requests: 4, timeouts: 1 };
    const folder = projectWith('{ set: { repair: "full" }, draw: { requests: [2, 3] } }, 3', { parameters });
    const ran = await synod("simulate edited.ts/drawn --runs 16 --seed 1 --strict", folder);
    expect(ran).toMatchObject({ code: 2, text: expect.stringContaining("stale-trace") });
  });

  test("makes a check try other draws once it is gone", async () => {
    const parameters = { repair: "half", requests: 1, timeouts: 1 };
    const ran = await synod("check MODEL", projectWith("{}", { parameters }));
    expect(ran).toMatchObject({ code: 1, text: expect.stringContaining(LARGER) });
  });
});

test("shrink keeps a better trace, unless that no longer fails", async () => {
  const folder = newFolder();
  const target = join(folder, "reports/traces/longer.shrunk.json");
  const trace = jsonIn(LARGE);
  const drawn = { parameters: ["requests", "timeouts"], overrides: { requests: [3, 4] } };
  writeFileSync(join(folder, "longer.json"), JSON.stringify({ ...trace, drawn }));
  cpSync(SHRUNK, target);
  await synod("shrink longer.json MODEL --time 10m", folder);
  expect(jsonIn(target).parameters.requests).toBe(1);
  writeFileSync(target, JSON.stringify({ ...jsonIn(SHRUNK), steps: [] }));
  await synod("shrink longer.json MODEL --time 10m", folder);
  expect(jsonIn(target).parameters.requests).toBe(3);
});

test("shards share no file name, and the merged report names the page of its run", async () => {
  const all = newFolder();
  for (const part of [1, 2]) {
    const folder = newFolder();
    await synod(`${SIMULATE} --runs 512 --save --shard ${part}/2`, folder);
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.includes("."));
    expect(files.filter((name) => existsSync(join(all, name)))).toEqual([]);
    cpSync(folder, all, { recursive: true });
  }
  const { text } = await synod("merge reports/simulate-shard-1-of-2.json reports/simulate-shard-2-of-2.json", all);
  const [, page = ""] = /HTML report:\s+(\S+)/.exec(text) ?? [];
  expect(page).toContain("shard-1");
  expect(existsSync(join(all, page))).toBe(true);
});
