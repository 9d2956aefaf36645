// The first failure of a model is shrunk, explained and printed at once, and the check goes on.
import { spawn } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { gitProject } from "../../support/git-project.ts";
import { run } from "../../support/run-cli.ts";
import { ended, root } from "../../support/started.ts";
import { broken, CHECK, IMPORT, MODEL, modelWith, RIGHT, WRONG } from "../shared/revision/broken-counter.ts";

const folder = temporaryFolder("first-failure");

/** Returns a model whose configurations fail if `limit` is at most 30. */
const writeModel = (configurations: readonly object[], afterStep = "") => `
import { always, defineModel, integer, transitionSystem, violation } from "synod";
const parameters = { limit: integer({ about: "the limit", default: 99, min: 1, max: 99 }) };
const up = { name: "up", reads: ["n"], next: ({ n }) => { ${afterStep}; return n < 30 ? { n: n + 1 } : undefined; } };
const build = ({ limit }) => ({
  system: transitionSystem({ initial: { n: 0 }, actions: [up] }),
  properties: [always("small", ({ n }) => (n >= limit ? violation("n is " + n) : undefined))],
});
const configurations = ${JSON.stringify(configurations)}.map((each) => ({ about: "counts", ...each }));
export const counter = defineModel({ name: "counter", about: "counts", parameters, configurations, build });
`;

const check = (model: string, ...args: string[]) =>
  gitProject({ "counter.js": model }).synod([...CHECK, "--workers", "1", ...args]);
const writeInFolder = (file: string, model: string) =>
  writeFileSync(join(folder, file), model.replace('"synod"', JSON.stringify(join(root, "src/index.ts"))));
const listTraces = (text: string) => [...text.matchAll(/^✗ small {2}counter\/(\S+)/gm)].map(([, name]) => name);
const fail = (name: string, limit: number) => ({ name, set: { limit } });

test("a later failure that is no shorter is only named", async () => {
  const { code, stdout, stderr } = await check(writeModel([fail("a", 3), fail("b", 3), fail("c", 5)]));
  expect([code, listTraces(stdout), listTraces(stderr)]).toEqual([1, ["a"], []]);
  expect(stdout).toMatch(/replay: .*\nalso violated: small in counter\/b, counter\/c\n\nFAIL {2}3 /s);
  expect(stderr).toBe("the check goes on; --bail stops at the first failure\n");
});

test("a shorter failure gets its own trace at the end", async () => {
  const { stdout } = await check(writeModel([fail("a", 5), fail("b", 3), fail("c", 4)]));
  expect(listTraces(stdout)).toEqual(["a", "b"]);
});

test("a failure does not wait for the runs of an earlier configuration, and JSON keeps its order", async () => {
  const runs = (name: string, limit: number[]) => ({ name, runs: 64, draw: { limit } });
  writeInFolder("two.js", writeModel([runs("sound", [98, 99]), runs("bad", [3, 4])]));
  const args = ["check", "two.js", "--workers", "1", "--reporter", "text,json"];
  const stop = new AbortController();
  const onText = (text: string) => text.includes("✗ small") && stop.abort();
  const { stdout } = await run(folder, args, { signal: stop.signal, onText });
  expect(stdout).toMatch(/^✗ small {2}counter\/bad.*\? counter\/sound .*interrupted/s);
  expect(listTraces((await run(folder, args)).stdout)).toEqual(["bad"]);
  const { simulations } = JSON.parse(readFileSync(join(folder, "reports/check.json"), "utf8"));
  expect(simulations).toMatchObject([{ name: "counter/sound" }, { name: "counter/bad" }]);
});

test("a trace is not repeated by the thread that replaces a lost one", async () => {
  const { stdout } = await check(writeModel([fail("a", 3), fail("b", 99)], "if (n === 20) process.exit()"));
  expect(listTraces(stdout)).toEqual(["a"]);
});

test("the costly shrinking of a short trace is left to --shrink-time", async () => {
  const model = writeModel([{ name: "drawn", runs: 4, draw: { limit: [3, 4] } }], "globalThis.countedSteps++");
  writeInFolder("counter.js", model);
  async function countSteps(...args: string[]): Promise<number> {
    Reflect.set(globalThis, "countedSteps", 0);
    expect((await run(folder, [...CHECK, "--workers", "1", ...args])).stdout).toContain("violated after 3 steps");
    return Reflect.get(globalThis, "countedSteps");
  }
  expect(await countSteps()).toBeLessThan(await countSteps("--shrink-time", "1h"));
});

const SIMULATE = ["simulate", "./counter.js", "--seed", "1", "--runs", "5"];

test("a revision that exits while a run is shrunk does not hide the code of that run", async () => {
  const { synod, temporary } = broken({ "next.js": `process.exit();\n${RIGHT}` });
  const { stdout } = await synod(SIMULATE);
  expect(stdout).toMatch(/not compared with HEAD \(\w+\): its code exits the process/);
  expect(stdout).toContain("❯ next.js:1");
  expect(readdirSync(temporary)).toEqual([]);
});

test("a revision is not blamed for a failure if it loads a file that git ignores", async () => {
  const ignoring = { ".gitignore": "node_modules\nreports\ndist\n", "dist/next.js": RIGHT };
  const model = modelWith('import { next } from "./dist/next.js";');
  const { write, commit, synod } = gitProject({ ...ignoring, "counter.js": model });
  commit();
  write({ "dist/next.js": WRONG, "counter.js": model.replace("n < 3", "n <= 2") });
  const { stdout } = await synod(CHECK);
  expect(stdout.replace(/\s+/g, " ")).toContain("it fails too, but with today's dist/next.js, which git ignores");
  expect(stdout).toMatch(/❯ counter.js:\d/);
});

test.each([["--conditions=source"], ["-C", "source"]])("a failure is explained under node %s", async (...flags) => {
  const manifest = JSON.stringify({ type: "module", imports: { "#next": { source: "./next.js" } } });
  const files = { "package.json": manifest, "counter.js": MODEL.replace(IMPORT, 'import { next } from "#next";') };
  const { folder: cwd, cause } = broken(files, files);
  const args = [...flags, join(root, "dist/cli.cjs"), ...CHECK];
  const { stdout } = await ended(spawn(process.execPath, args, { cwd, env: { PATH: process.env.PATH } }));
  expect(stdout).toContain(cause);
});
