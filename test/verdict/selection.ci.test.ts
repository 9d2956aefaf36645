// Selecting only a part of a project must not hide what the rest would show.
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { actorSystem, always, bag, check, defineModel, defineNode, integer, simulate, violation } from "synod";
import { schedules } from "synod/fast-check";
import "synod/vitest";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

type State = { readonly nodes: { readonly counter: readonly { count: number; rings: number }[] } };

const bounded = always<State>("bounded", ({ nodes }) =>
  nodes.counter.some(({ count }) => count > 9) ? violation("too high") : undefined,
);
const ringsOnce = always<State>("rings-once", ({ nodes }) =>
  nodes.counter.some(({ rings }) => rings > 1) ? violation("twice") : undefined,
);

/** A counter rings when it reaches `ringsAt`. It counts to 2 in `small`, and to 4 in `large`. */
function defineCounter({ ringsAt = 4, properties = [bounded], idle = [] as string[] }) {
  return defineModel({
    name: "counter",
    about: "counts and rings",
    parameters: { most: integer({ default: 2, about: "the last count" }) },
    configurations: [
      { name: "small", about: "never rings" },
      { name: "large", about: "rings", set: { most: 4 }, exercises: ["counter: ring"] },
    ],
    build({ most }) {
      const counter = defineNode<{ count: number; rings: number }, never>({
        name: "counter",
        initial: () => ({ count: 0, rings: 0 }),
        on: {},
        timers: {
          tick: { enabled: ({ count }) => count < most, run: (self) => void self.count++ },
          ring: { enabled: ({ count, rings }) => count === ringsAt && rings === 0, run: (self) => void self.rings++ },
        },
      });
      return {
        system: actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "consume" }) }),
        properties,
        idle,
      };
    },
  });
}

const listWarningNames = ({ namedWarnings = [] }: { namedWarnings?: readonly { name: string }[] | undefined }) =>
  namedWarnings.map(({ name }) => name);

describe("an action that another configuration lists under `exercises`", () => {
  test.for([
    ["a named configuration", (ringsAt: number) => defineCounter({ ringsAt }).configured("small")],
    ["a call with values", (ringsAt: number) => defineCounter({ ringsAt })({ most: 3 })],
    ["a setting that turns it off", (ringsAt: number) => defineCounter({ ringsAt }).configured("large", { most: 3 })],
  ] as const)("must occur there, for %s", async ([, build]) => {
    expect(listWarningNames(await check(build(4)))).toEqual([]);
    expect(listWarningNames(await check(build(5)))).toEqual(["never-enabled"]);
    expect(listWarningNames(await simulate(build(4), { seed: 1, runs: 4 }))).toEqual([]);
    expect(listWarningNames(await simulate(build(5), { seed: 1, runs: 4 }))).toEqual(["never-enabled"]);
  });

  test("is required there even if it is declared idle", async () => {
    const { inconclusive } = await check(defineCounter({ ringsAt: 5, idle: ["counter: ring"] }).configured("large"));
    expect(inconclusive).toMatchObject({ kind: "vacuous", actions: ["counter: ring"] });
  });
});

describe("a property that a named configuration does not exercise", () => {
  const checkSmall = async (options: Parameters<typeof defineCounter>[0]) =>
    listWarningNames(await check(defineCounter(options).configured("small")));

  test("must be exercised by another one", async () => {
    expect(await checkSmall({ properties: [bounded, ringsOnce] })).toEqual([]);
    expect(await checkSmall({ properties: [bounded, ringsOnce], ringsAt: 5 })).toContain("constant-field");
  });

  test("gets the same verdict from schedules", () => {
    const properties = [bounded, ringsOnce];
    expect(() => schedules(defineCounter({ properties }).configured("small"))).not.toThrow();
    expect(() => schedules(defineCounter({ properties, ringsAt: 5 }).configured("small"))).toThrow("ring");
  });

  test("cannot be the only one", async () => {
    expect(await checkSmall({ properties: [ringsOnce] })).toEqual(["constant-field"]);
  });
});

const parent = temporaryFolder("selection", IN_REPOSITORY);

/** Creates a project. Its model `steps` fails only with `--set most=4`, and `more` is further source code. */
function createProject(more = ""): string {
  const folder = mkdtempSync(join(parent, "project-"));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module", synod: { models: "./model.js" } }));
  const source = `import { always, defineModel, integer, transitionSystem, violation } from "synod";
const definition = {
  about: "counts",
  parameters: { most: integer({ default: 2, about: "the last count" }) },
  build: ({ most }) => ({
    system: transitionSystem({
      initial: { count: 0 },
      actions: [{ name: "count", reads: ["count"], next: ({ count }) => (count < most ? [{ count: count + 1 }] : []) }],
    }),
    properties: [always("low", ({ count }) => (count > 3 ? violation("high") : undefined))],
  }),
};
export const steps = defineModel({ ...definition, name: "steps", configurations: [{ name: "two", about: "two" }] });
${more}`;
  writeFileSync(join(folder, "model.js"), source);
  return folder;
}

test("a selected model of which nothing is checked gets a warning", async () => {
  const folder = createProject(
    'export const big = defineModel({ ...definition, name: "big", configurations: [{ name: "", about: "big", full: true }] });',
  );
  expect((await run(folder, ["check"])).text).toMatch(/\[unchecked-model:\s+big\]/);
  expect((await run(folder, ["simulate", "--runs", "2", "--seed", "1"])).text).toMatch(/\[unchecked-model:\s+big\]/);
  await run(folder, ["check", "--shard", "1/1"]);
  expect((await run(folder, ["merge", "reports/shard-1-of-1.json"])).code).toBe(3);
  expect((await run(folder, ["check", "--full"])).text).not.toContain("unchecked-model");
  expect((await run(folder, ["check", "steps"])).text).not.toContain("unchecked-model");
});

test("a named configuration fails beside a saved failure of its model that still fails", async () => {
  const folder = createProject();
  await run(folder, ["check", "steps", "--set", "most=4", "--save"]);
  expect((await run(folder, ["check", "steps/two"])).code).toBe(1);
  expect((await run(folder, ["simulate", "steps/two", "--runs", "2", "--seed", "1"])).code).toBe(1);
  expect((await run(folder, ["check", "steps/two", "--set", "most=3"])).code).toBe(0);
});

test("a saved failure whose property has been deleted leaves no verdict, even after a complete search", async () => {
  const folder = createProject();
  const file = join(folder, "model.js");
  const broken = readFileSync(file, "utf8").replace("default: 2", "default: 4");
  writeFileSync(file, broken);
  await run(folder, ["check", "--save"]);
  writeFileSync(join(folder, "other.js"), broken.replace('"low"', '"other"').replace("count > 3", "count > 9"));
  expect(await run(folder, ["check", "other.js"])).toMatchObject({
    code: 3,
    text: expect.stringContaining("stale-trace"),
  });
});

test("a doubt of several configurations is explained once, and the last line has the verdict", async () => {
  const folder = createProject(`export const odd = defineModel({ ...definition, name: "odd",
    configurations: [{ name: "a", about: "" }, { name: "b", about: "" }],
    build: (values) => ({ ...definition.build(values), warnings: ["it is odd"] }) });`);
  const { stdout } = await run(folder, ["check", "odd"]);
  expect(stdout.match(/it is odd/g)).toHaveLength(1);
  expect((await run(folder, ["check", "odd/a"])).stdout).toMatch(/\nINCONCLUSIVE .*\n$/);
});

test.for([
  ["a loop of links", (traces: string) => symlinkSync(traces, traces)],
  ["a link to nothing", (traces: string) => symlinkSync(`${traces}-gone`, traces)],
  ["a file", (traces: string) => writeFileSync(traces, "")],
  [
    "a folder with an unreadable file in a subfolder",
    (traces: string) => {
      mkdirSync(join(traces, "old"), { recursive: true });
      symlinkSync("loop.json", join(traces, "old/loop.json"));
    },
  ],
] as const)("it is an error if traces/ is %s", async ([, create]) => {
  const folder = createProject();
  create(join(folder, "traces"));
  expect(await run(folder, ["check"])).toMatchObject({ code: 2, stderr: expect.stringContaining("SYN024") });
  const cwd = vi.spyOn(process, "cwd").mockReturnValue(folder);
  onTestFinished(() => cwd.mockRestore());
  await expect(expect(defineCounter({}).configured("large")).toHold()).rejects.toThrow("cannot read");
});
