// A model can accept a warning by its name, which affects strict mode and no verdict.
import { readFileSync } from "node:fs";
import {
  actorSystem,
  always,
  type Checkable,
  check,
  defineModel,
  defineNode,
  fifo,
  simulate,
  sometimes,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { ACCEPTABLE_WARNINGS, WARNING_NAMES } from "../../../src/base/warning.ts";
import { schedules } from "../../../src/testing/fast-check.ts";
import "../../../src/testing/vitest.ts";
import { notices } from "../../fixtures/accepted-warning.ts";
import { modelOf } from "../../support/model-of.ts";

const STRICT = { strict: true };
const fine = always("also-fine", () => undefined);

/** Returns a model in which two messages of two nodes get the same kind of warning. */
function withUnhandledMessages(acceptWarnings: Checkable["acceptWarnings"]): Checkable {
  const node = defineNode<{ isDone: boolean }, { type: "a" | "ab" }>({
    name: "node",
    initial: () => ({ isDone: false }),
    on: {},
    actions: {
      tell: {
        enabled: ({ isDone }) => !isDone,
        run(self, { send }) {
          self.isDone = true;
          send("node 0", { type: "a" });
          send("node 1", { type: "ab" });
        },
      },
    },
  });
  return { ...modelOf(actorSystem({ nodes: { node: [node, node] }, network: fifo() }), fine), acceptWarnings };
}

describe.each([
  ["an explicit search", (model: Checkable, options = {}) => check(model, { engine: "explicit", ...options })],
  ["decision diagrams", (model: Checkable, options = {}) => check(model, { engine: "diagrams", ...options })],
  ["random runs", (model: Checkable, options = {}) => simulate(model, { seed: 1, runs: 4, depth: 20, ...options })],
])("with %s", (_, examine) => {
  test("strict mode passes only once the warning is accepted", async () => {
    const hint = expect.stringContaining('acceptWarnings: { "unhandled-message: server: notice": ');
    await expect(examine(notices({ accepts: false }), STRICT)).rejects.toMatchObject({ code: "SYN007", hint });
    expect(await examine(notices(), STRICT)).toMatchObject({
      asExpected: true,
      warnings: [],
      acceptedWarnings: [{ name: "unhandled-message", subject: "server: notice", reason: "notices are optional" }],
    });
  });

  test.each([
    ["unhandled-message: node: a", ["node: ab"]],
    ["unhandled-message: node: ab", ["node: a"]],
    ["unhandled-message: node", []],
    ["unhandled-message", []],
    ["dropped-field: node", ["node: a", "node: ab"]],
  ])("accepting %s leaves the warnings about other subjects", async (label, left) => {
    const { namedWarnings = [] } = await examine(withUnhandledMessages({ [label]: "it is optional" }));
    expect(namedWarnings.map(({ subject }) => subject).sort()).toEqual(left);
  });

  test("accepting a warning about one handler leaves that about another", async () => {
    const node = defineNode<{ n: number }, never>({
      name: "node",
      initial: () => ({ n: 0 }),
      on: {},
      actions: {
        first: {
          enabled: ({ n }) => n === 0,
          run(self) {
            self.n = Math.min(1, Date.now());
          },
        },
        second: {
          enabled: ({ n }) => n === 1,
          run(self) {
            self.n = Math.min(2, Date.now());
          },
        },
      },
    });
    const model = modelOf(actorSystem({ nodes: { node: [node] }, network: fifo() }), fine);
    const { namedWarnings: [one, ...others] = [] } = await examine(model);
    const acceptWarnings = { [`${one?.name}: ${one?.subject}`]: "it is only logged" };
    expect(others).toHaveLength(1);
    expect((await examine({ ...model, acceptWarnings })).namedWarnings).toEqual(others);
  });

  test.each([
    ["violated", always("broken", () => violation("broken"))],
    ["inconclusive", sometimes("unreachable", () => false)],
  ])("a result stays %s even if every kind is accepted", async (verdict, property) => {
    const acceptWarnings = Object.fromEntries(ACCEPTABLE_WARNINGS.map((name) => [name, "a reason"]));
    const model = { ...notices.withProperties(property)(), acceptWarnings };
    expect(await examine(model, STRICT)).toMatchObject({ verdict, asExpected: false });
  });
});

test("the narrowest entry gives the reason", async () => {
  const result = await check(
    withUnhandledMessages({ "unhandled-message": "wide", "unhandled-message: node: a": "narrow" }),
  );
  expect(result.acceptedWarnings?.map(({ reason }) => reason)).toEqual(["narrow", "wide"]);
});

test("derived models and matchers keep what is accepted", async () => {
  const derived = defineModel({ name: "derived", about: "", build: () => notices() });
  for (const model of [derived(), notices.withProperties(fine).configured("")]) {
    await expect(model).toHold([], STRICT);
    await expect(model).toHaveStates(2, STRICT);
  }
  await expect(expect(notices({ accepts: false })).toHold()).rejects.toThrow("[unhandled-message:");
});

test("schedules accepts a model's own warnings", () => {
  const model = { ...notices(), warnings: ["odd [sic]", "small [custom: size]"] };
  const accepting = (label: string) => ({ ...model, acceptWarnings: { ...model.acceptWarnings, [label]: "fine" } });
  expect(() => schedules(accepting("custom: size"))).toThrow("odd [sic]");
  expect(() => schedules(accepting("custom"))).not.toThrow();
});

test.each([
  [{ "early-replay": "a reason" }, "not the name of a warning", "Did you mean early-reply?"],
  [{ "early-reply": " " }, "gives no reason", "why"],
  [{ "early-reply": true }, "gives no reason", "why"],
  [{ vacuous: "a reason" }, "cannot be accepted", "Correct"],
  [["early-reply"], "is an array", "Write it as in"],
])("refuses to accept %j", async (given, message, hint) => {
  const error = { code: "SYN006", message: expect.stringContaining(message), hint: expect.stringContaining(hint) };
  const build = () => withUnhandledMessages(given as never);
  expect(defineModel({ name: "refused", about: "", build })).toThrow(message);
  await expect(check(build())).rejects.toMatchObject(error);
});

test("a name that no warning resembles accepts nothing, and gets advice", async () => {
  const accepting = (more: object) =>
    defineModel({ name: "older", about: "", build: () => withUnhandledMessages({ "no-faults": "a reason", ...more }) });
  expect(await check(accepting({})())).toMatchObject({ verdict: "inconclusive" });
  const model = accepting({ "unhandled-message": "it is optional" })();
  expect(await check(model)).toMatchObject({ verdict: "held", warnings: [expect.stringContaining("names no-faults")] });
  await expect(check(model, STRICT)).rejects.toMatchObject({ code: "SYN007" });
});

/** Turns the lists of base/warning.ts into the tables of the manual. */
function renderWarningTables() {
  const source = readFileSync(new URL("../../../src/base/warning.ts", import.meta.url), "utf8");
  const lists = source.matchAll(/\/\*\* (.+) \*\/\nconst [A-Z]+ = [[{]\n((?: {2}.+\n)+)/g);
  return [...lists].map(([, introduction, entries = ""]) => {
    const rows = [...entries.matchAll(/((?: {2}\/\/ .+\n)+) {2}"([a-z-]+)"(?:: "(\w+)")?/g)].map(
      ([, comment = "", name, kind]) =>
        `| \`${name}\` | ${comment.replaceAll(/\s+\/\/ /g, " ").trim()}${kind ? ` (\`${kind}\`)` : ""} |`,
    );
    return [introduction, "", "| Name | Meaning |", "|---|---|", ...rows].join("\n");
  });
}

test("the manual says what each warning means; `vitest -u` rewrites its tables", async () => {
  const path = "../../../docs/reference/errors.md";
  const page = readFileSync(new URL(path, import.meta.url), "utf8");
  const tables = renderWarningTables().join("\n\n");
  expect(WARNING_NAMES.filter((name) => !tables.includes(`| \`${name}\` |`))).toEqual([]);
  await expect(page.replace(/(?<=### Names of warnings\n\n).*?(?=\n\n###)/s, () => tables)).toMatchFileSnapshot(path);
});
