// After a rename, a saved failure still fails or gets a warning. After a fix, it passes even with --strict.
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const ONCE = 'always("once", ({ nodes }) => (nodes.server[0].paid > 1 ? violation("twice") : undefined))';
const SETTLED = 'eventually("settled", ({ nodes }) => nodes.server[0].paid === 1 && !nodes.client[0].isDone)';

const SHOP = `
import { actorSystem, always, bag, defineModel, defineNode, eventually, integer, violation } from "synod";

const repeat = {
  enabled: ({ isDone }) => !isDone,
  run(self, { send }) {
    self.isDone = true;
    send("server 0", { type: "pay", amount: 1 });
  },
};
const client = (retries) =>
  defineNode({
    name: "client",
    initial: () => ({ isDone: false }),
    start: (_, { send }) => send("server 0", { type: "pay", amount: 1 }),
    timers: retries > 0 ? { repeat } : {},
    on: {},
  });
const server = defineNode({ name: "server", initial: () => ({ paid: 0 }), on: { pay: (self) => void self.paid++ } });
const safe = () => ${ONCE};

export default defineModel({
  name: "shop",
  about: "a payment",
  parameters: { retries: integer({ default: 0, max: 2, about: "a count" }) },
  configurations: [
    { name: "", about: "small" },
    { name: "large", about: "not searched", set: { retries: 1 }, simulateOnly: true },
  ],
  build: ({ retries }) => ({
    system: actorSystem({ nodes: { client: [client(retries)], server: [server] }, network: bag({ noop: "leave" }) }),
    properties: [safe()],
  }),
});
`;

type Edits = Readonly<Record<string, string>>;

const projects = temporaryFolder("renames", IN_REPOSITORY);

function projectWith(edits: Edits): string {
  const folder = mkdtempSync(join(projects, "project-"));
  const text = Object.entries(edits).reduce((source, [old, present]) => source.replaceAll(old, present), SHOP);
  writeFileSync(join(folder, "model.mjs"), text);
  return folder;
}

/** Saves a failure, and returns a function that makes edited copies of the project. */
async function failing(variant: Edits, retries = 1) {
  const original = projectWith(variant);
  await run(original, ["check", "model.mjs", "--set", `retries=${retries}`, "--save"]);
  return (edits: Edits) => {
    const folder = projectWith({ ...variant, ...edits });
    cpSync(join(original, "traces"), join(folder, "traces"), { recursive: true });
    return folder;
  };
}

const saved = {
  invariant: await failing({}),
  "--set": await failing({}, 2),
  action: await failing({ timers: "actions" }),
  liveness: await failing({ [ONCE]: SETTLED }),
  duplication: await failing({ "retries > 0": "false", "network:": "faults: { duplication: retries }, network:" }),
  "throwing step": await failing({ "void self.paid++": "void (self.paid++ && null.field)" }),
  "throwing property": await failing({ 'violation("twice")': "null.field" }),
};

const FIX = { "self.paid++": "(self.paid = 1, 0)" };
const CHECK = ["check", "model.mjs"];
const SIMULATE = ["simulate", "model.mjs/large", "--seed", "1", "--runs", "64"];

const oneLine = (text: string) => text.replace(/\s+/g, " ");

test.each([
  ["invariant", { once: "single" }],
  ["invariant", { retries: "attempts" }],
  ["invariant", { pay: "charge" }],
  ["invariant", { large: "big" }],
  ["invariant", { repeat: "resend" }],
  ["action", { repeat: "resend" }],
  ["liveness", { settled: "closed" }],
  ["liveness", { server: "bank" }],
  ["liveness", { repeat: "resend" }],
  ["liveness", { pay: "charge" }],
  ["liveness", { amount: "sum" }],
] as const)("a saved failure still fails: %s, %j", async (kind, edits) => {
  expect((await run(saved[kind](edits), CHECK)).code).toBe(1);
});

test.each([
  ["throwing property", { once: "single" }],
  ["throwing step", { pay: "charge" }],
  ["throwing step", { repeat: "resend" }],
] as const)("a saved exception is still thrown: %s, %j", async (kind, edits) => {
  const { code, stderr } = await run(saved[kind](edits), CHECK);
  expect([code, oneLine(stderr)]).toEqual([2, expect.stringContaining("Cannot read properties of null")]);
});

test.each([
  ["invariant", { ...FIX, server: "bank" }, "the node server 0"],
  ["invariant", { shop: "store" }, "the model shop"],
  ["invariant", { once: "other", "paid > 1": "paid > 2" }, "the property once"],
  ["invariant", { ...FIX, once: "single", ", simulateOnly: true": "" }, "the property once"],
  ["--set", { retries: "attempts" }, "the parameter retries"],
  ["--set", { "max: 2": "max: 1" }, "a model that accepts its parameters"],
] as const)("a trace that no longer tests anything fails a strict check: %s, %j", async (kind, edits, missing) => {
  const { code, stdout, stderr } = await run(saved[kind](edits), [...CHECK, "--strict"]);
  expect(oneLine(stderr)).toMatch(new RegExp(`SYN007.* no longer tests anything: .*${missing}`));
  expect(stdout).not.toContain("no longer violates");
  expect(code).toBe(2);
});

test.each([
  ["invariant", {}],
  ["invariant", { repeat: "resend" }],
  ["invariant", { pay: "charge" }],
  ["invariant", { retries: "attempts" }],
  ["invariant", { repeat: "resend", ", simulateOnly: true": "" }],
  ["liveness", { " && !nodes.client[0].isDone": "", "amount: 1": "amount: 1, id: 0" }],
  ["throwing step", {}],
] as const)("a fix that is still guarded passes a strict check: %s, %j", async (kind, edits) => {
  expect(await run(saved[kind]({ ...FIX, ...edits }), [...CHECK, "--strict"])).toMatchObject({ code: 0, stderr: "" });
});

test("a fix passes a strict simulation", async () => {
  expect(await run(saved.invariant(FIX), [...SIMULATE, "--strict"])).toMatchObject({ code: 0, stderr: "" });
});

test("a lost fault budget is not taken for a fix", async () => {
  const folder = saved.duplication({ "duplication: retries": "duplication: 0" });
  const { code, stderr } = await run(folder, [...SIMULATE, "--strict"]);
  expect([code, oneLine(stderr)]).toEqual([
    2,
    expect.stringContaining("no longer tests anything: it needs a budget for"),
  ]);
  expect(await run(saved.duplication(FIX), [...SIMULATE, "--strict"])).toMatchObject({ code: 0, stderr: "" });
});

test("an exhaustive search without the fault does not call its trace fixed", async () => {
  const outputAfter = async (edits: Edits) =>
    (await run(saved.duplication(edits), ["check", "model.mjs/large"])).stdout;
  expect(await outputAfter({ "duplication: retries": "duplication: 0" })).toContain("can no longer be replayed");
  expect(await outputAfter(FIX)).toContain("no longer violates");
});

describe.each([[CHECK], [["check", "model.mjs/large", "--max-depth", "1"]]])("--property in %j", (command) => {
  const another = { "[safe()]": '[safe(), always("other", ({ nodes }) => void nodes.server[0].paid)]' };

  test("includes a trace that has the old name", async () => {
    expect((await run(saved.invariant({ once: "single" }), [...command, "--property", "single"])).code).toBe(1);
  });

  test.each(["once", "single"])("leaves out the trace of the property %s", async (once) => {
    const { code, stdout } = await run(saved.invariant({ ...another, once }), [...command, "--property", "other"]);
    expect([code, stdout]).toEqual([command === CHECK ? 0 : 3, expect.not.stringContaining("traces")]);
  });
});

test("a model can accept the warning", async () => {
  const folder = saved.invariant({
    ...FIX,
    server: "bank",
    "[safe()]": '[safe()], acceptWarnings: { "stale-trace": "known" }',
  });
  const { code, stdout } = await run(folder, [...CHECK, "--strict", "--verbose"]);
  expect([code, stdout]).toEqual([0, expect.stringContaining("assumes: [stale-trace: traces/")]);
});

describe.each([[CHECK], [SIMULATE]])("the warning of %j", (command) => {
  const folder = saved.invariant({ ...FIX, server: "bank" });

  test("is in every report, and withholds the pass", async () => {
    const { code, stdout } = await run(folder, [...command, "--reporter", "text,github,junit", "--quiet"]);
    expect(code).toBe(3);
    expect(oneLine(stdout)).toMatch(/warning: traces\S+ no longer tests anything.*::error .*no longer tests anything/);
    for (const ending of ["junit.xml", "summary.md"])
      expect(readFileSync(join(folder, `reports/${command[0]}.${ending}`), "utf8")).toContain(
        "no longer tests anything",
      );
  });

  test("appears once in merged shards", async () => {
    for (const shard of ["1/2", "2/2"]) await run(folder, [...command, "--shard", shard, "--out", "shards"]);
    const files = readdirSync(join(folder, "shards")).map((name) => `shards/${name}`);
    const { stdout } = await run(folder, ["merge", ...files, "--reporter", "json"]);
    const warnings = JSON.parse(stdout).models.flatMap(({ warnings = [] }) => warnings);
    expect(warnings).toEqual([expect.stringContaining("no longer tests anything")]);
  });
});

test.each(["replay", "shrink", "explain"])("%s says that it takes one trace", async (command) => {
  const { code, stderr } = await run(projectWith({}), [command, "a.json", "b.json"]);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`${command} takes one trace, but was given 2`)]);
});
