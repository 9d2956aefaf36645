// A failed assertion in an invariant or a step property is a violation. Anywhere else, it is an error.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  alwaysEach,
  bag,
  check,
  defineNode,
  eventually,
  type Property,
  recovers,
  refines,
  shrink,
  simulate,
  sometimes,
  step,
  stepEach,
  transition,
  transitionSystem,
} from "synod";
import { schedules } from "synod/fast-check";
import "synod/vitest";
import { chai, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { modelOf } from "../../support/model-of.ts";

type Counter = { n: number; seen: Set<number> };
type State = { readonly nodes: { readonly counter: readonly Readonly<Counter>[] } };

const counterAt = (n: number): Counter => ({ n, seen: new Set([1, 2, 3].slice(0, n)) });
const nodeWith = (inHandler: (n: number) => void) =>
  defineNode<Counter, never>({
    name: "counter",
    initial: () => counterAt(0),
    on: {},
    actions: {
      up: {
        fair: true,
        enabled: ({ n }) => n < 3,
        run(self) {
          inHandler(self.n);
          self.seen.add(++self.n);
        },
      },
    },
  });
const modelWith = (property: Property<State>, node = nodeWith(() => {})) =>
  modelOf(actorSystem({ nodes: { counter: [node, node] }, network: bag({ noop: "leave" }) }), property);
const counters = ({ nodes }: State) => nodes.counter;
const first = ({ nodes }: State) => nodes.counter[0] as Counter;
const isSmall = (n: number) => assert(n < 2, "too large");

const plain = transitionSystem<{ n: number }>({
  initial: { n: 0 },
  actions: [{ name: "up", reads: ["n"], next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) }],
});

async function messageOf(assertion: (counter: Counter) => void) {
  const { properties } = await check(modelWith(alwaysEach("p", counters, assertion)));
  return properties[0]?.counterexample?.evidence.message;
}

describe.each<[string, Property<State>]>([
  ["always", always("p", (state) => assert(first(state).n < 2))],
  ["alwaysEach", alwaysEach("p", counters, ({ n }) => expect(n).toBeLessThan(2))],
  ["step", step("p", (_, after) => expect(first(after).n).not.toBe(2))],
  ["stepEach", stepEach("p", counters, (_, { n }) => isSmall(n))],
])("an assertion in %s is violated", (_, property) => {
  const model = modelWith(property);

  test.each(["explicit", "diagrams"] as const)("in the %s search", async (engine) => {
    const { properties } = await check(model, { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(2);
  });

  test.each([{}, { strategy: "in-place" }])("in random runs with %o, which can be shrunk", async (options) => {
    const { failures } = await simulate(model, { runs: 200, seed: 1, ...options });
    const shrunk = await shrink(model, failures[0]?.counterexample ?? expect.unreachable());
    expect(shrunk?.steps).toHaveLength(2);
  });

  test("in Vitest", () => expect(model).toViolate("p", { within: 2 }));

  test("in fast-check", async () => {
    expect((await fc.sample(schedules(model), { seed: 1, numRuns: 20 })).map(({ holds }) => holds)).toContain(false);
  });
});

function failAsJestDoes(): never {
  const message = "\u001b[2mexpect(received).toBe(expected)\u001b[22m\n\nExpected: \u001b[32m1\u001b[39m\nReceived: 0";
  throw Object.assign(new Error(message), { matcherResult: { pass: false, message } });
}

function compareAsJestDoes(actual: Counter): never {
  const matcherResult = { name: "toEqual", pass: false, actual, expected: counterAt(2) };
  throw Object.assign(new Error("a long diff"), { matcherResult });
}

test.each<[string, (counter: Counter) => void]>([
  ["too large", ({ n }) => isSmall(n)],
  ["Expected values to be strictly equal: 1 !== 0", ({ n }) => assert.equal(n, 0)],
  ["n is 1 instead of 0", (counter) => assert.deepEqual(counter, counterAt(0))],
  ["expected a value other than { n: 1, seen: Set(1) { 1 } }", (counter) => assert.notDeepEqual(counter, counterAt(1))],
  ["expected 2 to be below 2", ({ n }) => chai.expect(n).to.be.below(2)],
  ["expect(received).toBe(expected) Expected: 1 Received: 0", failAsJestDoes],
  ["n is 0 instead of 2", compareAsJestDoes],
])("the message is %s, with its line", async (message, assertion) => {
  expect((await messageOf(assertion))?.replace(/\d+\)$/, "N)")).toBe(`${message} (assertions.ci.test.ts:N)`);
});

test("an assertion without a message is quoted", async () => {
  const message = await messageOf(({ n }) => {
    assert(n < 2);
  });
  expect(message).toMatch(/^assertion failed: assert\(n < 2\); \(/);
});

test("an assertion of several lines is quoted whole", async () => {
  const message = await messageOf(({ n, seen }) => {
    assert.ok(
      [...seen].every((each) => Number.isInteger(each) && each > 0 && each <= n && seen.size === n && each < 2),
    );
  });
  expect(message).toMatch(/^assertion failed: assert\.ok\( \[\.\.\.seen\]\.every.* each < 2\), \); \(/);
});

test("an error whose message is indented JSON is shown on one line", async () => {
  const invalid = always("p", () => {
    throw new Error(JSON.stringify([{ path: "n" }], null, 2));
  });
  await expect(check(modelWith(invalid))).rejects.toThrow('threw: [ { "path": "n" } ]');
});

test("the error of a handler quotes its assertion, and no global stays changed", async () => {
  const { stackTraceLimit } = Error;
  const node = nodeWith((n) => {
    assert.ok(Buffer.allocUnsafe(n).length < 2);
  });
  const model = modelWith(
    always("p", () => undefined),
    node,
  );
  for (const examine of [check, (given: typeof model) => simulate(given, { seed: 1, strategy: "in-place" })])
    await expect(examine(model)).rejects.toThrow(
      "threw: assertion failed: assert.ok(Buffer.allocUnsafe(n).length < 2);",
    );
  expect(Error.stackTraceLimit).toBe(stackTraceLimit);
});

const folder = temporaryFolder("compiled-assertions");

test("Node does not parse the file on disk, which may take minutes and quote other code", async () => {
  const file = join(folder, "compiled.cjs");
  const codeWith = (call: string) => `const assert = require("node:assert");
exports.fail = () => { try { ${call}; } catch ({ message }) { return message; } };`;
  writeFileSync(file, codeWith("assert.ok(1 > 2)"));
  const { fail } = createRequire(file)(file);
  writeFileSync(file, codeWith("another.call(3)"));
  const message = await messageOf(() => assert.fail(fail()));
  expect(message).toMatch(/false == true|1 > 2/);
});

test("the difference between abbreviated values is named", async () => {
  const many = (counter: Counter) => Array.from({ length: 9 }, () => counter);
  expect(await messageOf((each) => expect(many(each)).toEqual(many(counterAt(0))))).toContain("0.n is 1 instead of 0");
});

describe.each<[string, (actual: unknown, expected: unknown) => void]>([
  ["deepStrictEqual", (actual, expected) => assert.deepEqual(actual, expected)],
  ["toEqual", (actual, expected) => expect(actual).toEqual(expected)],
  ["toStrictEqual", (actual, expected) => expect(actual).toStrictEqual(expected)],
  ["Chai's eql", (actual, expected) => chai.expect(actual).to.eql(expected)],
])("%s compares", (_, equal) => {
  test("the views of nodes", async () => {
    const same = always<State>("p", ({ nodes }) =>
      equal(nodes, { counter: nodes.counter.map(({ n }) => counterAt(n)) }),
    );
    await expect(modelWith(same)).toHold(same, { strict: true });
    expect((await simulate(modelWith(same), { runs: 5, seed: 1 })).verdict).toBe("no-failure");
    await expect(modelWith(step("p", (before, after) => equal(before.nodes, after.nodes)))).toViolate("p");
  });

  test("a collection that must stay empty, without a warning", async () => {
    const system = transitionSystem({
      initial: { n: 0, errors: new Set<string>() },
      actions: [{ name: "flip", reads: ["n"], next: ({ n }) => ({ n: 1 - n }) }],
    });
    const isEmpty = always<{ errors: Set<string> }>("p", ({ errors }) => equal(errors, new Set()));
    await expect(system).toHold(isEmpty, { strict: true });
  });

  test("the state of a transition system", async () => {
    const same = always<{ n: number }>("p", (state) => equal(state, { n: state.n }));
    await expect(plain).toHold(same, { strict: true });
    await expect(modelOf(plain, step("p", equal))).toViolate("p");
  });
});

describe("it is an error", () => {
  const failing = (state: State) => {
    isSmall(first(state).n);
    return false;
  };

  test.each<[string, Property<State>]>([
    ["another exception", always("p", () => JSON.parse("{"))],
    ["a comparison of networks", step("p", (before, after) => expect(after).toEqual(before))],
    ["an assertion in a witness", sometimes("p", failing)],
    ["an assertion in a goal", eventually("p", failing)],
    ["an assertion in the goal of recovers", recovers("p", failing)],
    ["an assertion in a mapping", refines("p", plain, (state: State) => ({ n: Number(failing(state)) }))],
  ])("to fail with %s", async (_, property) => {
    await expect(check(modelWith(property))).rejects.toMatchObject({ code: "SYN016" });
  });

  const node = nodeWith(isSmall);
  test.each<[string, Property<State>]>([
    ["the search", always("p", (state) => assert(first(state).n < 9))],
    ["recovers", recovers("p", (state: State) => first(state).n === 3)],
    ["an invariant", always("p", () => void transition(node, counterAt(2), { kind: "act", action: "up" }))],
  ])("if an assertion fails in a handler that %s runs", async (_, property) => {
    await expect(check(modelWith(property, node))).rejects.toMatchObject({ code: "SYN010" });
  });

  test.each<[string, Property<State>]>([
    // @ts-expect-error a number is not a violation
    ["a number", always<State>("p", (state) => first(state).n)],
    // @ts-expect-error a matcher is missing
    ["Vitest's expect without a matcher", always<State>("p", () => expect(false))],
    // @ts-expect-error a matcher is missing
    ["Chai's expect without a matcher", always<State>("p", () => chai.expect(false))],
  ])("to return %s", async (_, property) => {
    await expect(check(modelWith(property))).rejects.toMatchObject({ code: "SYN017" });
  });
});

test("console.assert gets a warning, since it only prints", async () => {
  const { warnings } = await check(modelWith(always<State>("p", (state) => console.assert(first(state).n < 9))));
  expect(warnings).toEqual([expect.stringContaining("p calls console.assert, which cannot make it fail")]);
});
