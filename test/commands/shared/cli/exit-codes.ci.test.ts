// CI sees only the exit code, so nothing that was asked for may be left out of it, and every report agrees with it.
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const parent = temporaryFolder("exit-codes", IN_REPOSITORY);
let projects = 0;

const COUNTER = `import { always, choice, defineModel, integer, sometimes, transitionSystem, violation } from "synod";
const counter = (name, configurations) => defineModel({
  name,
  about: "a counter",
  parameters: {
    most: integer({ default: 2, min: 0, max: 99, about: "" }),
    flaw: choice({ default: "none", of: ["none", "throws", "warns", "unbuilt"], about: "" }),
  },
  configurations,
  build: ({ most, flaw }) => ({
    system: transitionSystem({
      initial: { n: flaw === "unbuilt" ? undefined.n : 0 },
      actions: [{ name: "add", reads: ["n"], next: ({ n }) => (n < most ? { n: n + 1 } : undefined) }],
      ...(flaw === "warns" && { comment: "harmless" }),
    }),
    properties: [
      always("small", ({ n }) => (flaw === "throws" ? n.a.b : n === 5 && most < 50 ? violation("five") : undefined)),
      sometimes("one", ({ n }) => n === 1),
    ],
  }),
});
`;

function projectWith(configurations: readonly object[], files: Readonly<Record<string, string>> = {}) {
  const folder = join(parent, String(projects++));
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/synod"));
  const listed = JSON.stringify(configurations.map((each) => ({ about: "", ...each })));
  const all = {
    "model.ts": `${COUNTER}export default counter("counter", ${listed});`,
    "package.json": JSON.stringify({ synod: { models: "./model.ts" } }),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const synod = (line: string) => run(folder, line.split(" "), { env: { COLUMNS: "200" } });
  return Object.assign(synod, { folder, read: (path: string) => readFileSync(join(folder, path), "utf8") });
}

describe("the reports", () => {
  const OUTCOMES = {
    holds: {},
    caught: { set: { most: 6 }, expect: { violates: "small" } },
    warns: { set: { flaw: "warns" } },
    skipped: { simulateOnly: true },
    violated: { set: { most: 6 } },
    uncaught: { expect: { violates: "small" } },
    vacuous: { set: { most: 0 } },
    limited: { set: { most: 99 } },
    throws: { set: { flaw: "throws" } },
    unbuilt: { set: { flaw: "unbuilt" } },
  };
  const CIRCUMSTANCES = {
    plain: {},
    strict: { args: "--strict" },
    "an unknown model": { args: "nobody" },
    "an unknown parameter": { args: "--set size=1" },
    "an unreadable trace": { files: { "traces/conflict.json": "<<<<<<< HEAD" } },
    "a model file that throws": { files: { "model.ts": "throw new Error('no')" } },
    "a reporter that throws": { reporter: "./mine.mjs", files: { "mine.mjs": "export default () => null.a" } },
  } as Record<string, { args?: string; reporter?: string; files?: Record<string, string> }>;
  const names = Object.keys(OUTCOMES) as (keyof typeof OUTCOMES)[];
  const runs = fc.record({
    command: fc.constantFrom("check --max-states 50", "simulate --seed 1 --runs 5"),
    // Most subsets of all outcomes fail for several reasons at once, which would hide a report that misses one.
    outcomes: fc.tuple(fc.subarray(names.slice(0, 4), { minLength: 1 }), fc.subarray(names.slice(4), { maxLength: 1 })),
    circumstance: fc.constantFrom("plain", ...Object.keys(CIRCUMSTANCES)),
  });

  test("show a failure exactly if the exit code is not 0", async () => {
    const codes = new Set<number>();
    const agrees = fc.property(runs, async ({ command, outcomes, circumstance }) => {
      const { args, reporter, files } = CIRCUMSTANCES[circumstance] ?? {};
      const configurations = outcomes.flat().map((name) => ({ name, ...OUTCOMES[name] }));
      const synod = projectWith(configurations, files);
      const [name] = command.split(" ");
      const reporters = ["junit", "github", "json", name === "check" && "html", reporter].filter(Boolean).join();
      const { code, stdout } = await synod([command, args, "--reporter", reporters].filter(Boolean).join(" "));
      codes.add(code);
      const fails = code !== 0;
      expect(/<(?:failure|error)\b/.test(synod.read(`reports/${name}.junit.xml`))).toBe(fails);
      expect(/^::error/m.test(stdout)).toBe(fails);
      expect(JSON.parse(synod.read(`reports/${name}.json`)).exitCode).toBe(code);
      if (name === "check") expect(!synod.read("reports/check.html").includes("<title>Synod: held")).toBe(fails);
    });
    const examples = Object.keys(CIRCUMSTANCES).map((circumstance): [never] => [
      { command: "check", outcomes: [["holds", "warns"], []], circumstance } as never,
    ]);
    await fc.assert(agrees, { seed: 1, numRuns: 60, examples });
    expect([...codes].sort()).toEqual([0, 1, 2, 3]);
  }, 600_000);
});

describe("--strict", () => {
  const configurations = [{ name: "" }, { name: "warns", ...{ set: { flaw: "warns" } } }];

  test.each(["check", "simulate --seed 1 --runs 5"])("makes a warning of %s an error", async (command) => {
    const synod = projectWith(configurations);
    expect((await synod(command)).code).toBe(3);
    expect(await synod(`${command} counter/ --strict`)).toMatchObject({ code: 0, stderr: "" });
    const { code, stderr } = await synod(`${command} --strict`);
    expect(code).toBe(2);
    expect(stderr).toContain("SYN007 in counter/warns: transition system has the unknown field comment");
  });

  test("applies to the results that are merged", async () => {
    const synod = projectWith(configurations);
    await synod("check --shard 1/1");
    expect((await synod("merge reports/shard-1-of-1.json")).code).toBe(3);
    expect((await synod("merge reports/shard-1-of-1.json --strict")).code).toBe(2);
  });
});

describe.each([
  ["--set", "check counter/ --set most=6 --save"],
  ["a configuration for simulation only", "simulate counter/large --seed 1 --save"],
])("a failure that was saved from %s", (_, saving) => {
  const saved = async () => {
    const synod = projectWith([{ name: "" }, { name: "large", set: { most: 7 }, simulateOnly: true }]);
    const { stdout } = await synod(saving);
    const path = `traces/${readdirSync(join(synod.folder, "traces"))[0]}`;
    expect(stdout).toContain(`saved as a regression test: ${path}`);
    return { synod, path };
  };

  test("is replayed with its parameters, and is a result of its own in every report", async () => {
    const { synod, path } = await saved();
    const { code, stdout } = await synod("check --reporter text,json,junit,github,html");
    expect(code).toBe(1);
    expect(stdout).toContain(`1 failed: counter/${path}`);
    expect(stdout).toMatch(new RegExp(`^::error .*${path}`, "m"));
    expect(JSON.parse(synod.read("reports/check.json")).models).toMatchObject([
      { name: "counter", verdict: "held" },
      { replayOf: path, verdict: "violated" },
    ]);
    for (const report of ["check.junit.xml", "check.html"]) expect(synod.read(`reports/${report}`)).toContain(path);
    expect((await synod(/synod (replay \S+)/.exec(stdout)?.[1] ?? "")).code).toBe(1);
  });

  test("is replayed in exactly one shard", async () => {
    const { synod } = await saved();
    const codes = [];
    for (const part of [1, 2, 3]) codes.push((await synod(`check --shard ${part}/3`)).code);
    expect(codes.sort()).toEqual([0, 0, 1]);
    expect((await synod(`merge ${[1, 2, 3].map((part) => `reports/shard-${part}-of-3.json`).join(" ")}`)).code).toBe(1);
  });

  test("passes once its bug is fixed, and is not saved a second time", async () => {
    const { synod, path } = await saved();
    await synod("check --save");
    expect(readdirSync(join(synod.folder, "traces"))).toHaveLength(1);
    writeFileSync(join(synod.folder, "fixed.ts"), synod.read("model.ts").replace("n === 5", "n === 50"));
    writeFileSync(join(synod.folder, "package.json"), JSON.stringify({ synod: { models: "./fixed.ts" } }));
    const { code, stdout } = await synod("check --strict");
    expect([code, existsSync(join(synod.folder, path))]).toEqual([0, true]);
    expect(stdout).toContain(`${path} no longer violates small`);
    expect((await synod("simulate counter --strict --seed 1 --runs 5")).code).toBe(0);
  });
});

test("a seeded bug does not stand in for a saved failure that is older than its parameter", async () => {
  const seeded = { name: "seeded", set: { most: 6, flaw: "warns" }, expect: { violates: "small" } };
  const synod = projectWith([{ name: "" }, seeded]);
  await synod("check counter/ --set most=6 --save");
  const path = `traces/${readdirSync(join(synod.folder, "traces"))[0]}`;
  writeFileSync(join(synod.folder, path), JSON.stringify({ ...JSON.parse(synod.read(path)), parameters: { most: 6 } }));
  expect((await synod("check")).code).toBe(1);
});

describe("--with", () => {
  const BROKEN = 'always("broken", () => violation("never holds"))';
  const checkedWith = (text: string, more = "") => {
    const file = `import { always, violation } from "synod";
      export const fine = always("fine", () => undefined);
      ${text}`;
    return projectWith([{ name: "" }], { "mine.ts": file })(`check counter --with mine.ts${more}`);
  };

  test.each([
    `export const groups = { safety: { broken: ${BROKEN} } };`,
    `export const all = new Map([["broken", ${BROKEN}]]);`,
    `export const all = new Set([${BROKEN}]);`,
    `const broken = ${BROKEN}; export default () => [broken];`,
  ])("checks the property in %s", async (text) => {
    expect((await checkedWith(text)).code).toBe(1);
  });

  test.each([
    [`const broken = ${BROKEN};`, "ignores broken"],
    [`${BROKEN};`, "ignores broken"],
    [`export const make = () => ${BROKEN};`, "ignores make"],
    [`export const makers = [() => ${BROKEN}];`, "ignores makers"],
    [`export default () => { ${BROKEN}; return []; };`, "creates broken, but does not return it"],
  ])("names the property in %s, and gives no verdict", async (text, message) => {
    expect(await checkedWith(text)).toMatchObject({ code: 3, stdout: expect.stringContaining(message) });
  });

  test.each([
    "export const make = (name) => always(name, () => undefined); export const mine = make('mine');",
    "export const make = (name) => always(name, () => undefined); export default () => [make('mine')];",
    "const part = always('part', () => undefined); export const both = always('both', (state) => part.check(state));",
    "export const helper = () => process.exit(9); export const mine = always('mine', ({ n }) => (n < 0 ? helper() : undefined));",
  ])("accepts %s", async (text) => {
    expect((await checkedWith(text)).code).toBe(0);
  });

  test("notices a lost property in a file that another one has already imported", async () => {
    const start = 'import { always, violation } from "synod";';
    const synod = projectWith([{ name: "" }], {
      "first.ts": `${start} export * from "./second.ts";`,
      "second.ts": `${start} export const fine = always("fine", () => undefined); ${BROKEN};`,
    });
    expect((await synod("check counter --with first.ts --with second.ts")).stdout).toContain("ignores broken");
  });
});
