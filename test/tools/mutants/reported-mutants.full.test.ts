// What `synod mutants` reports about a mutant is true, and comes with a command that shows it.
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { inProcess, mutantsOn } from "./in-process.ts";
import { fixture, lineOf, TALLY, timeout } from "./project.ts";
import type { Reported } from "./reported.ts";

const parent = temporaryFolder("mutant-claims");

describe("only the chosen model's code is mutated", { timeout }, () => {
  const both = fixture("two-models");
  const originals = async (files: Record<string, string>, selector: string) =>
    (await inProcess(parent, files).mutants(selector)).map(({ original }) => original);

  test("if it imports a file with the nodes of both models as a namespace", async () => {
    const start = both.indexOf("export const lamp");
    const nodes = both.slice(0, start).replaceAll("\nconst", "\nexport const");
    const imports =
      'import { actorSystem, bag, defineModel, sometimes } from "synod"; import * as all from "./nodes.ts";';
    const models = `${imports}\n${both.slice(start).replaceAll(/\w+Node/g, "all.$&")}`;
    expect(await originals({ "nodes.ts": nodes, "models.ts": models }, "models.ts/lamp")).toEqual([
      "self.isOn = true;",
    ]);
  });

  test("if an index exports two models whose files use the same names", async () => {
    const node = (name: string) => `
import { defineNode } from "synod";
import { rare } from "./rare.ts";
const run = (self) => { self.${name} = true; };
export const node = defineNode({ name: "node", initial: () => ({ ${name}: false }), durable: ["${name}"],
  actions: { run: { run } }, on: rare, optional: ["reset"] });`;
    const model = (name: string) => `
import { actorSystem, bag, defineModel, sometimes } from "synod";
import { node } from "./node.ts";
export default defineModel({ name: "${name}", about: "a switch", build: () => ({
  system: actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) }),
  properties: [sometimes("is-set", ({ nodes }) => nodes.node[0].${name})],
}) });`;
    const files = ["lamp", "door"].flatMap((name) => [
      [`${name}/model.ts`, model(name)],
      [`${name}/node.ts`, node(name)],
      [`${name}/rare.ts`, 'export { table as rare } from "./table.ts";'],
      [`${name}/table.ts`, `export const table = { on: { reset(self) { self.${name} = false; } } }.on;`],
    ]);
    const index = ["lamp", "door"].map((name) => `export { default as ${name} } from "./${name}/model.ts";`).join("\n");
    expect(await originals({ ...Object.fromEntries(files), "index.ts": index }, "index.ts/lamp")).toEqual([
      "self.lamp = true;",
      '"lamp"',
      "self.lamp = false;",
    ]);
  });
});

describe("no coverage", { timeout }, () => {
  test("is not said of code that a configuration outside the check exercises", async () => {
    const mutants = await mutantsOn(parent, fixture("laps"), ["laps + 1"], "--budget 2");
    const onlyInLarge = { status: "unnoticed", exercisedIn: ["laps/large"] };
    expect(mutants.find(({ replacement }) => replacement === "laps")).toMatchObject(onlyInLarge);
    // In the checked configuration, this only writes the old value.
    expect(mutants.find(({ original }) => original.startsWith("laps:"))).toMatchObject(onlyInLarge);
  });

  test("names the configurations that it is true of", async () => {
    expect(await mutantsOn(parent, TALLY, ["self.isFull = true"])).toMatchObject([{ configurations: ["tally"] }]);
  });
});

test("a mutant that survived comes with the values that differ", { timeout }, async () => {
  const model = TALLY.replace("record(value);", "record(value);\nrecord(0);");
  expect(await mutantsOn(parent, model, ["self.received++", "record(0)"])).toMatchObject([
    { difference: "on submit, server 0 sets received to 0 instead of 1" },
    { difference: "on submit, server 0 records 10 instead of 10, 0" },
  ]);
});

test("a step that disappears is described by its effect", { timeout }, async () => {
  const model = `
import { action, always, defineModel, transitionSystem } from "synod";
const add = action({ name: "add", reads: ["n"], next: ({ n }) => n <= 1 && { n: n + 1 } });
export default defineModel({ name: "counter", about: "counts", build: () => ({
  system: transitionSystem({ initial: { n: 0 }, actions: [add] }),
  properties: [always("fine", () => undefined)],
}) });`;
  expect(
    (await mutantsOn(parent, model, ["const add"])).find(({ replacement }) => replacement === "n < 1"),
  ).toMatchObject({
    difference: "add no longer takes a step that sets n to 2 instead of 1",
  });
});

test("long values are shown from where they differ", { timeout }, async () => {
  const model = TALLY.replace("self.received++;", 'self.note = "-".repeat(99).concat(value + 1);');
  expect((await mutantsOn(parent, model, ["self.note"])).at(-1)).toMatchObject({
    difference: expect.stringMatching(/sets note to …-+10 instead of …-+11$/),
  });
});

describe("the command of a proven hole", { timeout }, () => {
  /** Counts to 3, or to `end` with size 2. The guards keep it from going wrong at 5 and just before the end. */
  const counter = (end: number, witness = "n > 0") => `
import { action, always, defineModel, integer, sometimes, transitionSystem, violation } from "synod";
function checked(n) {
  const next = { n: -1 };
  if (n < 4) next.n = n + 1;
  else if (n === ${end} - 1) next.n = n + 1; // late
  else next.n = n + 1; // early
  return next;
}
export default defineModel({
  name: "counter",
  about: "counts",
  parameters: { size: integer({ default: 1, min: 1, max: 2, about: "the size" }) },
  build: ({ size }) => ({
    system: transitionSystem({
      initial: { n: 0 },
      actions: [action({ name: "add", reads: ["n"], next: ({ n }) => n < (size === 1 ? 3 : ${end}) && checked(n) })],
    }),
    properties: [
      always("positive", ({ n }) => (n < 0 ? violation("negative") : undefined)),
      sometimes("counted", ({ n }) => ${witness}),
    ],
  }),
});`;
  const removals = (mutants: readonly Reported[]) => mutants.filter(({ mutator }) => mutator === "statement");

  test("is tried on the other survivors", async () => {
    const mutants = removals(await mutantsOn(parent, counter(20_000), ["// late", "// early"], "--budget 0.25"));
    expect(mutants.map(({ command }) => command)).toEqual(Array(2).fill("synod check model.ts --set size=2"));
  });

  test("passes on the unchanged model, even if that is too large to search", async () => {
    const model = counter(1e12);
    const [hole] = removals(await mutantsOn(parent, model, ["// early"], "--budget 0.25"));
    expect(hole?.command).toBe("synod simulate model.ts --set size=2 --seed 1 --runs 32");
    expect(
      (await inProcess(parent, { "model.ts": model }).synod(hole?.command?.slice("synod ".length) ?? "")).code,
    ).toBe(0);
  });

  test("is not given if the unchanged model is inconclusive there", async () => {
    const [mutant] = removals(await mutantsOn(parent, counter(9, "size === 1"), ["// early"], "--budget 2"));
    expect(mutant).toMatchObject({ status: "undecided", unconfirmed: { by: "positive", set: { size: 2 } } });
    expect(mutant?.command).toBeUndefined();
  });
});

describe("--mutant", { timeout }, () => {
  const { synod } = inProcess(parent, { "tally.ts": TALLY });
  const named = (part: string, number: number) =>
    synod(`mutants tally.ts --mutant tally.ts:${lineOf(TALLY, part)}#${number}`);

  test("shows the counterexample of a proven hole", async () => {
    expect((await named("self.highest = ", 4)).stdout).toMatchInlineSnapshot(`
      "  tally.ts:37#4  Math.max(self.highest, value) → value
          proven: violates keeps-the-highest in tally
          synod check tally.ts --set clients=2

      ✗ keeps-the-highest  tally  violated after 4 steps

         #  from → to            event, and its effect on the receiver
         1  client 0             submit           hasSent = true; …
         2  client 1             submit           hasSent = true; …
         3  client 1 → server 0  submit value 20
               observed seen: 0 → 20; highest = 20; records 20; received = 1
         4  client 0 → server 0  submit value 10  records 10; highest = 10; …

          the highest number is lost
      "
    `);
  });

  test("shows the counterexample of a caught mutant", async () => {
    expect((await named("self.highest = ", 1)).stdout).toContain("✗ keeps-the-highest  tally  violated after 2 steps");
  });

  test("shows the run that leads to the step that differs", async () => {
    expect((await named("durable", 2)).stdout).toMatchInlineSnapshot(`
      "  tally.ts:34#2  "received" → (not durable)
          survived: on restart, server 0 now takes a step that sets received to 0
          instead of 1

      ? survived  tally.ts:34#2  a step differs after 2 steps

         #  from → to            event, and its effect on the receiver
         1  client 0             submit            hasSent: false → true; …
         2  client 0 → server 0  submit value 10   highest: 0 → 10; received: 0 → 1

          next: on restart, server 0 now takes a step that sets received to 0 instead
          of 1
      "
    `);
  });

  test.each([
    ["tally.ts:38#9", "It has tally.ts:38#1."],
    ["tally.ts:38", "takes a name from the report"],
    ["tally.ts:38#1 --shard 1/2", "cannot be combined"],
  ])("refuses %s", async (args, message) => {
    expect(await synod(`mutants tally.ts --mutant ${args}`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  });
});

test("the report names a configuration that begins in a prepared state", { timeout }, async () => {
  const model = TALLY.replace("properties: [", 'startsFrom: "a warm start", properties: [');
  const { synod } = inProcess(parent, { "tally.ts": model });
  const { stdout } = await synod(`mutants ./tally.ts --mutate tally.ts:${lineOf(model, "self.received++")}`);
  expect(stdout).toContain("Checked only in a restricted search: tally.");
});

test("syncs, timer resets and durations are mutated, and the differences are described", { timeout }, async () => {
  const mutants = await mutantsOn(parent, fixture("watched-store"), [
    "context.sync",
    "  sync();",
    "after:",
    'resetTimer("',
  ]);
  expect(mutants).toMatchObject([
    { original: "context.sync();", difference: "on tidy, store 0 does not sync its writes" },
    { original: "sync();", status: "caught", failure: { by: "durable" } },
    { original: "20 + 5 * acks", difference: "on ack, client 0 starts the timer watchdog with another duration" },
    { original: 'resetTimer("watchdog");', difference: "on ack, client 0 does not start the timer watchdog" },
  ]);
});
