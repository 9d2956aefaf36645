// The search with decision diagrams, through `check`. Random definitions are in test/differential/diagrams.ts.
import {
  type Action,
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  endsOnlyWhen,
  ModelError,
  possible,
  sometimes,
  step,
  transitionSystem,
  violation,
} from "synod";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { leaderElection } from "../../../../models/leader-election/index.ts";
import { DiagramSearch } from "../../../../src/search/engine/diagrams/search.ts";
import { resolveLimits } from "../../../../src/search/engine/limits.ts";
import { withTurns } from "../../../check/forced-turns.ts";
import { summaryOf } from "../../../differential/diagrams.ts";
import { modelOf } from "../../../support/model-of.ts";
import { counters } from "../counters.ts";
import type { Components } from "../random-systems.ts";
import { below, expectExplicitFigures, wide } from "../wide-models.ts";

const diagrams = { engine: "diagrams" } as const;

const digits = (count: number) => counters(Array.from({ length: count }, () => 9));

const endless = () => counters([Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY]);

test("counts are exact above 2^53", async () => {
  const system = counters(Array.from({ length: 40 }, () => 2));
  const result = await check(modelOf(system, below("counter 7", 3)), diagrams);
  expect(result).toMatchObject({ verdict: "held", exactDistinct: String(3n ** 40n), distinct: 3 ** 40, frontier: 0 });
});

test("a counterexample is shortest, although saturation meets longer ones first", async () => {
  const sum = (state: Components) => Number(state["counter 0"]) + Number(state["counter 11"]);
  const small = always<Components>("small", (state) => (sum(state) < 13 ? undefined : violation("too large")));
  const { properties } = await check(modelOf(digits(12), small), diagrams);
  expect(properties[0]?.counterexample?.steps).toHaveLength(13);
});

test.each(["counter 0", "counter 1"])("an infinite model fails if %s violates a property", async (name) => {
  const { properties } = await check(modelOf(endless(), below(name, 5)), diagrams);
  expect(properties[0]?.counterexample?.steps).toHaveLength(5);
});

test("an infinite model fails if a step violates a property", async () => {
  const isSlow = step<Components>("slow", (before, after) =>
    before["counter 0"] === 3 && after["counter 0"] === 4 ? violation("too far") : undefined,
  );
  const { properties } = await check(modelOf(endless(), isSlow), diagrams);
  expect(properties[0]?.counterexample?.steps).toHaveLength(4);
});

test("a model whose inbox grows without end fails early", async () => {
  const node = defineNode<{ heard: number }, { type: "ping" }>({
    name: "node",
    initial: () => ({ heard: 0 }),
    actions: { ping: { run: (_, { send, self }) => send(self, { type: "ping" }) } },
    on: { ping: (local) => void local.heard++ },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
  const quiet = always<ReturnType<typeof system.state>>("quiet", ({ nodes }) =>
    nodes.node[0]?.heard === 3 ? violation("heard three") : undefined,
  );
  const { properties } = await check(modelOf(system, quiet), diagrams);
  expect(properties[0]?.counterexample?.steps).toHaveLength(6);
});

describe("an exception comes with a shortest run", () => {
  const rising = (name: string, isFatal = (_: number) => false): Action<Components> => ({
    name,
    reads: [name],
    next({ [name]: now }) {
      if (isFatal(Number(now))) throw new Error("fatal");
      return Number(now) < 9 ? { [name]: Number(now) + 1 } : undefined;
    },
  });
  const fatalAt4 = always<Components>("fatal", ({ b }) => {
    if (b === 4) throw new Error("fatal");
    return undefined;
  });

  test.each([
    ["in an action", rising("b", (now) => now === 4), below("a", 10)],
    ["in a property", rising("b"), fatalAt4],
  ])("%s", async (_, action, property) => {
    const model = () =>
      modelOf(transitionSystem({ initial: { a: 0, b: 0 }, actions: [rising("a"), action] }), property);
    const [expected, thrown] = await Promise.all([{}, diagrams].map((how) => check(model(), how).catch((e) => e)));
    expect(thrown).toBeInstanceOf(ModelError);
    expect([thrown.code, thrown.message, thrown.run.steps]).toEqual([
      expected.code,
      expected.message,
      expected.run.steps,
    ]);
  });
});

describe("a limit makes the result inconclusive", () => {
  const model = () => modelOf(endless(), below("counter 0", Number.POSITIVE_INFINITY));

  test.each([
    ["states", { maxStates: 100 }],
    ["depth", { maxDepth: 4 }],
    ["time", { time: 0.05 }],
    ["memory", { maxMemory: 1 }],
    ["interrupted", { signal: AbortSignal.abort() }],
  ])("%s", async (limit, options) => {
    const result = await check(model(), { ...diagrams, ...options });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit }, properties: [{ status: "unknown" }] });
  });
});

test("a state that is exempt from a `possible` property need not reach the goal", async () => {
  const isAt = (value: number) => (state: Components) => state["counter 0"] === value;
  // A false violation would not reproduce, and would be reported as an error.
  const outcomeWith = (exempt: number) =>
    check(modelOf(digits(1), possible("starts", isAt(0), { unless: isAt(exempt) })), diagrams).then(
      ({ verdict }) => verdict,
      ({ code }) => code,
    );
  expect(await outcomeWith(9)).toBe("held");
  expect(await outcomeWith(8)).toBe("violated");
});

test("a property sees the real value of a component that it reads only in some states", async () => {
  type Twins = { readonly first: number; readonly second: number };
  const system = transitionSystem<Twins>({
    initial: { first: 0, second: 0 },
    actions: [
      {
        name: "count",
        reads: ["first"],
        next: ({ first }) => (first < 1000 ? { first: first + 1, second: first + 1 } : undefined),
      },
    ],
  });
  const seen = new Set<number>();
  // The search first learns what is read from a sample of states, which misses this one.
  const looks = always<Twins>("looks", (state) => void (state.first === 777 && seen.add(state.second)));
  await check(modelOf(system, looks), diagrams);
  expect([...seen]).toEqual([777]);
});

test("the condition of endsOnlyWhen sees only terminal states", async () => {
  const full = endsOnlyWhen<Components>("full", (state) => {
    if (state["counter 0"] !== 9) throw new Error("not terminal");
    return true;
  });
  expect(await check(modelOf(digits(3), full), diagrams)).toMatchObject({ verdict: "held" });
});

test("a witness that no state satisfies makes the check vacuous", async () => {
  const ten = sometimes<Components>("ten", (state) => state["counter 0"] === 10);
  const { inconclusive } = await check(modelOf(digits(12), below("counter 0", 10), ten), diagrams);
  expect(inconclusive).toMatchObject({ kind: "vacuous", witnesses: ["ten"] });
});

test("an action that reads nothing is enabled although a budget is spent", async () => {
  const node = defineNode<{ heard: boolean }, { type: "hello" }>({
    name: "node",
    initial: () => ({ heard: false }),
    toSelf: "at once",
    start: (_, { send, self }) => send(self, { type: "hello" }),
    on: { hello: (local) => void Object.assign(local, { heard: true }) },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 0 } });
  expect(await check(modelOf(system), diagrams)).toMatchObject({ enabled: ["node: hello"], neverEnabled: [] });
});

test("inboxes stay whole on a network that a model defines", async () => {
  const result = await check(leaderElection.configured("next-is-gone"), diagrams);
  expect(result.distinct).toBe(303);
  expect(summaryOf(result)).toEqual(summaryOf(await check(leaderElection.configured("next-is-gone"))));
});

test("a set that lacks states is not reported as complete", () => {
  const search = new DiagramSearch(digits(12), [], { limits: resolveLimits({ maxStates: Number.POSITIVE_INFINITY }) });
  const { store, levels } = search.sets;
  const count = search.sets.count.bind(search.sets);
  // Remove one state of 10^12 when the final set is counted. No sample would notice.
  search.sets.count = (set) => {
    const { reached } = search as unknown as { reached: { node: number } };
    if (set === reached.node) reached.node = store.minus(set, store.makePath(levels.toPath(Array(12).fill(5))));
    return count(set);
  };
  expect(() => search.run(Number.POSITIVE_INFINITY)).toThrow("not closed");
  expect(search.isComplete).toBe(false);
});

test("toHaveStates rejects a count that diagrams do not know", async () => {
  await expect(digits(3)).toHaveStates(1000, diagrams);
  await expect(expect(digits(3)).not.toHaveStates({ depth: 1 }, diagrams)).rejects.toThrow("cannot count `depth`");
});

test("an unknown engine is rejected", async () => {
  await expect(check(modelOf(digits(1)), { engine: "diagram" as never })).rejects.toThrow("diagram");
});

describe("by default", () => {
  test("diagrams take over if the states are too many to store", async () => {
    const checking = () => check(modelOf(wide(60, 1), below("counter 0", 2)));
    const result = await withTurns(["explicit", "diagrams"], checking);
    expect(result).toMatchObject({ verdict: "held", exactDistinct: String(2n ** 60n), generated: Number.NaN });
  });

  test("the explicit search reports a violation that it can reach, with all figures", () =>
    expectExplicitFigures(3, 10_000));

  test("a limit on states keeps the search explicit", async () => {
    const result = await check(modelOf(wide(60, 1), below("counter 0", 2)), { maxStates: 10_000 });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "states" }, distinct: 10_000 });
  });
});
