// `synod mutants` on source mutants: its commands, shards and dismissals, and unusual models.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { MutantResult } from "../../../src/tools/mutants/result.ts";
import { textWith } from "../../fixtures/mutant-text.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { root } from "../../support/started.ts";
import { inProcess } from "./in-process.ts";
import { lineOf, projectIn, TALLY, timeout } from "./project.ts";

const parent = temporaryFolder("source-mutants");

const at = (part: string, text = TALLY) => `--mutate tally.ts:${lineOf(text, part)}`;
const summary = ({ original, replacement, status }: MutantResult) => `${status}: ${original} → ${replacement}`;

describe("a model with holes", { timeout }, () => {
  const project = projectIn(parent, { "tally.ts": TALLY });
  let report: { source: { mutants: (MutantResult & { command?: string })[] } };
  const find = (original: string, replacement = "") =>
    report.source.mutants.find((each) => each.original === original && each.replacement === replacement);

  beforeAll(() => {
    // The two undecided mutants use up any budget.
    const ran = project.synod("mutants tally.ts --reporter text,json,github --workers 1 --budget 2");
    expect(ran.code).toBe(0);
    report = JSON.parse(project.read("reports/mutants.json"));
  }, timeout);

  test("the command of a proven hole fails with the change, and passes without it", () => {
    const hole = find("Math.max(self.highest, value)", "value");
    const command = hole?.command?.replace("synod ", "") ?? "";
    const changed = projectIn(parent, { "tally.ts": textWith(TALLY, hole as MutantResult) });
    expect(changed.synod(command)).toMatchObject({ code: 1, stdout: expect.stringContaining("keeps-the-highest") });
    expect(project.synod(command).code).toBe(0);
  });

  test("a proposed invariant compiles, holds, and catches its mutant", () => {
    const mutant = find('"received"');
    if (mutant?.status !== "unnoticed" || mutant.proposal === undefined) throw new Error("there is no proposal");
    const proposed = project.read(`reports/proposed/${mutant.proposal.name}.ts`);
    const withProposal = (model: string) =>
      `import { serverReceivedNeverDecreases } from "./proposed.js";\n${model.replace("properties: [", "$&serverReceivedNeverDecreases,")}`;
    const sound = projectIn(parent, { "tally.ts": withProposal(TALLY), "proposed.ts": proposed });
    expect(sound.synod("check tally.ts").code).toBe(0);
    const options = "--ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --customConditions synod-source";
    const more = ["--allowImportingTsExtensions", "--types", "node", "--typeRoots", join(root, "node_modules/@types")];
    const args = [...options.split(" "), ...more, "tally.ts"];
    const compiled = spawnSync(join(root, "node_modules/.bin/tsc"), args, { cwd: sound.folder, encoding: "utf8" });
    expect(compiled).toMatchObject({ status: 0, stdout: "" });
    sound.write("tally.ts", withProposal(textWith(TALLY, mutant)));
    expect(sound.synod("check tally.ts")).toMatchObject({ code: 1, stdout: expect.stringContaining("from 1 to 0") });
  });

  test("a mutant is caught exactly if the check fails after editing the file", async () => {
    const decided = report.source.mutants.filter(({ status }) => status !== "undecided");
    for (const mutant of decided) {
      const { code } = await inProcess(parent, { "tally.ts": textWith(TALLY, mutant) }).synod("check tally.ts");
      expect(code !== 0, summary(mutant)).toBe(mutant.status === "caught");
    }
  });

  test("merged shards and two threads give the same results", () => {
    const lines = `--budget 60 --mutate tally.ts:${lineOf(TALLY, "durable")}-${lineOf(TALLY, "record(value)")}`;
    const expected = report.source.mutants.filter(({ start }) => start.line >= lineOf(TALLY, "durable"));
    expect(project.mutate(`tally.ts ${lines} --workers 2 --out threads`).mutants).toEqual(expected);
    for (const part of [1, 2]) project.synod(`mutants tally.ts ${lines} --shard ${part}/2 --out shards`);
    const merged = project.synod("merge shards/mutants-shard-*.json --reporter json --fail-on-survivors --out shards");
    expect(merged.code).toBe(1);
    expect(JSON.parse(merged.stdout).source.mutants).toEqual(expected);
    expect(existsSync(join(project.folder, "shards/mutation.json"))).toBe(true);
    expect(project.synod("merge shards/mutants-shard-1-of-2.json").stderr).toContain("a shard is missing: 2/2");
  });
});

describe("--fail-on-survivors", { timeout }, () => {
  const commented = (part: string, comment: string, budget = 60) => {
    const text = TALLY.replace(part, `// ${comment}\n${part}`);
    const { synod } = inProcess(parent, { "tally.ts": text });
    return synod(`mutants tally.ts ${at(part, text)} --budget ${budget} --fail-on-survivors`);
  };

  test("passes once the survivor is dismissed", async () => {
    expect((await commented("self.received++", "an ordinary comment")).code).toBe(1);
    const dismissed = await commented("self.received++", "synod-dismiss: only a statistic");
    expect(dismissed).toMatchObject({ code: 0, stdout: expect.stringContaining("1 mutant: 0 caught, 1 ignored") });
  });

  test.each([
    ["has no reason", "self.received++", "synod-dismiss", 1, "gives no reason"],
    ["covers a proven hole", "self.highest = ", "synod-dismiss: harmless", 1, "cannot ignore a proven hole"],
    ["covers no survivor", "record(value)", "synod-dismiss: harmless", 0, "applies to no surviving"],
  ])("warns about a comment that %s", async (_, part, comment, code, warning) => {
    const ran = await commented(part, comment);
    expect(ran.code).toBe(code);
    expect(ran.stdout.replaceAll("\n", " ")).toContain(warning);
  });

  test("reads dismissals from a file beside the model, and warns about a stale entry", async () => {
    const entry = (code: string) => JSON.stringify({ file: "tally.ts", code, reason: "only a statistic" });
    const dismissals = `[\n${entry("self.received++")},\n${entry("self.gone++")}\n]`;
    const { synod } = inProcess(parent, { "tally.ts": TALLY, "synod-dismissals.json": dismissals });
    const ran = await synod(`mutants tally.ts ${at("self.received++")} --budget 60 --fail-on-survivors`);
    expect(ran).toMatchObject({ code: 0, stdout: expect.stringContaining("1 mutant: 0 caught, 1 ignored") });
    expect(ran.stdout.replaceAll(/\s+/g, " ")).toMatch(
      /synod-dismissals\.json:3\W+this entry has no effect, because no line of tally\.ts begins with `self\.gone\+\+`/,
    );
  });

  test("is inconclusive if a mutant is undecided", async () => {
    const ran = await commented("self.hasSent = true", "without it, the client submits forever", 0.3);
    expect(ran).toMatchObject({ code: 3, stdout: expect.stringContaining("1 undecided") });
  });
});

describe("other kinds of model", { timeout }, () => {
  const COUNTER = `
import { action, always, defineModel, sometimes, transitionSystem, violation } from "synod";
import { sumTo } from "@lib/sum";
import { limit } from "limits";

export const counter = defineModel({
  name: "counter",
  about: import.meta.url.slice(-10),
  build: () => ({
    system: transitionSystem({
      initial: { n: 0, sum: 0 },
      actions: [action({ name: "add", reads: ["n"], next: ({ n }) => n !== limit && { n: n + 1, sum: sumTo(n + 1) } })],
    }),
    properties: [
      always("triangular", ({ n, sum }) => (2 * sum === n * (n + 1) ? undefined : violation("wrong sum"))),
      sometimes("counted", ({ n }) => n === limit),
    ],
  }),
});`;
  const SUM = `export function sumTo(n: number): number {
  let sum = 0;
  let left = n;
  try {
    outer: while (left !== 0) {
      sum += left;
      left--;
      continue outer;
    }
  } catch {}
  return sum;
}`;
  const files = {
    "counter.ts": COUNTER,
    "lib/sum.ts": SUM,
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@lib/*": ["./lib/*"] } } }',
    "node_modules/limits/index.js": "exports.limit = 3;",
  };

  test.each(["module", "commonjs"])("a transition system in a %s project, with aliases and a package", (type) => {
    const { mutate } = projectIn(parent, { ...files, "package.json": JSON.stringify({ type }) });
    const { mutants } = mutate("counter.ts --budget 2");
    const failures = mutants.map((each: MutantResult) => [each.original, "failure" in each && each.failure.kind]);
    expect(failures).toContainEqual(["sum: sumTo(n + 1)", "violated"]);
    expect(failures).toContainEqual(["left--;", "endless"]);
  });

  test("handlers in a separate table, which never run or return a new state", () => {
    const model = `
import { actorSystem, always, bag, defineModel, defineNode } from "synod";
import { acknowledge } from "./acknowledge.tsx";
function refund(self, { amount }) { self.balance -= amount; }
const handlers = { refund, pay: (self, _, context) => acknowledge(context) };
const bank = defineNode({ name: "bank", initial: () => ({ balance: 0 }), on: handlers });
const payer = defineNode({
  name: "payer",
  initial: () => ({ paid: 0 }),
  start(_, { send }) { send("bank 0", { type: "pay" }); },
  on: { paid: (self) => ({ paid: 1 }) },
});
export default defineModel({ name: "bank", about: "pays", build: () => ({
  system: actorSystem({ nodes: { bank: [bank], payer: [payer] }, network: bag({ noop: "leave" }) }),
  properties: [always("nothing", () => undefined)],
  idle: ["bank: refund"],
}) });`;
    const helper = 'export const acknowledge = ({ send, from }) => send(from, { type: "paid" });';
    const { mutate } = projectIn(parent, { "bank.ts": model, "acknowledge.tsx": helper });
    expect(mutate("bank.ts --budget 20").mutants.map(summary)).toMatchInlineSnapshot(`
      [
        "caught: send(from, { type: "paid" }) → ",
        "unexercised: self.balance -= amount; → ",
        "caught: acknowledge(context) → ",
        "caught: send("bank 0", { type: "pay" }); → ",
        "unnoticed: paid: 1 → paid: self.paid",
      ]
    `);
  });

  test("an undecided mutant that fails in a larger configuration cannot be dismissed", async () => {
    const model = `
import { action, always, defineModel, integer, transitionSystem, violation } from "synod";
// synod-dismiss: it only counts.
const next = (n, size) => n !== size && { n: n + 1 };
export default defineModel({
  name: "counter",
  about: "counts",
  parameters: { size: integer({ default: 1, min: 1, max: 2, about: "the size" }) },
  build: ({ size }) => ({
    system: transitionSystem({
      initial: { n: 0 },
      actions: [action({ name: "add", reads: ["n"], next: ({ n }) => next(n, size) })],
    }),
    properties: [always("small", ({ n }) => (size === 2 && n > 2 ? violation("too large") : undefined))],
  }),
});`;
    const { synod } = inProcess(parent, { "counter.ts": model });
    const { code, stdout } = await synod("mutants counter.ts --budget 1 --fail-on-survivors");
    expect(stdout).toContain("synod check counter.ts --set size=2");
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("did not finish, but the change violates small in counter");
    expect(code).toBe(1);
  });
});

describe("draws no false conclusion", { timeout }, () => {
  /** A counter that takes steps up to `size`. `head` is put before the model, and `next` is its action. */
  const counter = (head: string, next: string, invariant: string) => `
import { action, always, defineModel, integer, transitionSystem, update, violation } from "synod";
${head}
export const counter = defineModel({
  name: "counter",
  about: "counts",
  parameters: { size: integer({ default: 1, min: 1, max: 2, about: "the size" }) },
  build: ({ size }) => ({
    system: transitionSystem({
      initial: { n: 0, total: 0 },
      actions: [action({ name: "add", reads: ["n"], next: ({ n }) => ${next} })],
    }),
    properties: [always("fine", ({ n, total }) => (${invariant} ? undefined : violation("not fine")))],
  }),
});`;
  const resultsIn = async (model: string, part: string) => {
    const { mutants } = inProcess(parent, { "tally.ts": model });
    return (await mutants(`tally.ts --budget 20 ${at(part, model)}`)).map(summary);
  };

  test("from a failure that the unchanged model has too, only deeper", async () => {
    const head = "const skip = (n) => (n === 5 ? 9000 : 6);";
    const next = "n < (size === 1 ? 3 : 20000) && { n: n === 4 ? skip(n) : n + 1 }";
    const results = await resultsIn(counter(head, next, "n < 9000"), head);
    expect(results).toContain("unexercised: n === 5 → true");
  });

  test("from equal steps, if the same helper computes a constant for a property", async () => {
    const head = "const capped = (n) => Math.min(n, 5);\nconst CAP = capped(100);";
    expect(await resultsIn(counter(head, "n < 3 && { n: capped(n + 1) }", "CAP === 5"), head)).toContain(
      "caught: Math.min(n, 5) → n",
    );
  });

  test("from a call that outlasts the budget", () => {
    const head = "const slow = (n) => (n < 1 ? 0 : slow(n - 1) + slow(n - 1));\nconst depth = (n) => (n > 5 ? 99 : 0);";
    const model = counter(head, "n < 3 && { n: n + 1 + slow(depth(n)) }", "n < 9");
    const { mutate } = projectIn(parent, { "tally.ts": model });
    const results = mutate(`tally.ts --budget 2 ${at("const depth", model)}`).mutants.map(summary);
    expect(results).toContain("undecided: n > 5 → true");
  });

  test("from equal keys, if an update computes something else", async () => {
    const head = "const more = (old) => old + 5;";
    const model = counter(head, 'n < 3 && { n: n + 1, total: update(["add"], more) }', "n < 9");
    expect(await resultsIn(model, head)).toEqual(["unnoticed: old + 5 → old - 5"]);
  });

  test("from shards that had different properties", () => {
    const model = counter(
      'import { LIMIT } from "./limit.js";\nconst next = (n) => n + 1;',
      "n < 3 && { n: next(n) }",
      "n < LIMIT",
    );
    const { synod, write } = projectIn(parent, { "tally.ts": model });
    for (const part of [1, 2]) {
      write("limit.ts", `export const LIMIT = ${10 * part};`);
      synod(`mutants tally.ts ${at("const next", model)} --shard ${part}/2`);
    }
    expect(synod("merge reports/mutants-shard-*.json").stderr).toContain("not shards of the same mutation run");
  });
});

test("an invariant with `bad && violation(…)` keeps its meaning in instrumented code", { timeout }, async () => {
  const model = TALLY.replace("=== observed.seen ? undefined : violation", "!== observed.seen && violation");
  const { synod } = inProcess(parent, { "tally.ts": model });
  expect(await synod(`mutants tally.ts ${at("record(value)")}`)).toMatchObject({ code: 0 });
});

describe("refuses to report on nothing", { timeout }, () => {
  test.each([
    ["a failing model", TALLY.replace("record(value)", "record(0)"), "", 3, "SYN025: tally fails without any change"],
    ["lines without handlers", TALLY, " --mutate tally.ts:1", 2, "tally.ts has no handler code to mutate on those"],
    ["a missing file", TALLY, " --mutate other.ts", 2, "other.ts, which does not exist"],
    [
      "a model from a package",
      'export * from "synod/models/two-phase-commit";',
      "/two-phase-commit/ --only source",
      2,
      "no handler code",
    ],
    ["contradictory options", TALLY, " --only seeded --fail-on-survivors", 2, "do not apply to planted bugs"],
  ])("%s", async (_, model, args, code, message) => {
    const { synod } = inProcess(parent, { "tally.ts": model });
    const ran = await synod(`mutants tally.ts${args}`);
    expect(ran).toMatchObject({ code, stderr: expect.stringContaining(message) });
  });
});
