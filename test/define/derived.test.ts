import {
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineNode,
  derived,
  type Observer,
  over,
  type Property,
  type System,
  sharedBy,
  simulate,
  step,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { counters } from "../engine/counters.ts";
import type { Components } from "../engine/random-systems.ts";

const modelOf = <State>(system: System<State>, property: Property<State>): Checkable<State> => ({
  name: "model",
  parameters: {},
  system,
  properties: [property],
});

const tensOf = derived((value: unknown) => Math.floor(Number(value) / 10));
const tensBelow = (limit: number) =>
  always<Components>("tens", (state) => (tensOf(state, "counter 0") < limit ? undefined : violation("too many")));

const node = defineNode<{ count: number }, never, { type: "counted"; count: number }>({
  name: "node",
  initial: () => ({ count: 0 }),
  on: {},
  actions: {
    count: {
      enabled: ({ count }) => count < 99,
      run: (self, { record }) => record({ type: "counted", count: ++self.count }),
    },
  },
});
const last: Observer<number, { type: "counted"; count: number }> = { initial: 0, observe: (_, { count }) => count };
const counting = () => actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), observers: { last } });
type Counting = ReturnType<ReturnType<typeof counting>["state"]>;

describe.each(["explicit", "diagrams"] as const)("with the %s engine", (engine) => {
  test("a property runs once for each derived value of a variable", async () => {
    const result = await check(modelOf(counters([99]), tensBelow(10)), { engine });
    expect(result).toMatchObject({ distinct: 100, properties: [{ status: "held", evaluations: 10 }] });
  });

  test.each<[string, (state: Counting) => number]>([
    ["an observer", ({ observed }) => tensOf(observed, "last")],
    ["a field of a node", ({ nodes }) => tensOf(nodes.node[0] as { count: number }, "count")],
  ])("a property runs once for each derived value of %s", async (_, tens) => {
    const few = always<Counting>("few", (state) => (tens(state) < 10 ? undefined : violation("too many")));
    expect(await check(modelOf(counting(), few), { engine })).toMatchObject({ properties: [{ evaluations: 10 }] });
  });

  test("a violation is found in the first state with the offending value", async () => {
    const { properties } = await check(modelOf(counters([99, 3]), tensBelow(7)), { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(70);
  });

  test("a step property sees the value at both ends", async () => {
    const constant = step<Components>("constant", (before, after) =>
      tensOf(before, "counter 0") === tensOf(after, "counter 0") ? undefined : violation("changed"),
    );
    const { properties } = await check(modelOf(counters([99]), constant), { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(10);
  });

  const inverseOf = derived((value: unknown) => {
    if (value === 5) throw new Error("five");
    return 1 / Number(value);
  });

  test("an exception is blamed on the property that reads the value", async () => {
    const positive = always<Components>("positive", (state) => void inverseOf(state, "counter 0"));
    await expect(check(modelOf(counters([9]), positive), { engine })).rejects.toThrow("property positive threw: five");
  });

  test("a result that cannot be stored is still the one that the property sees", async () => {
    const finite = always<Components>("finite", (state) =>
      Number.isFinite(inverseOf(state, "counter 0")) ? undefined : violation("infinite"),
    );
    const { properties } = await check(modelOf(counters([4]), finite), { engine });
    expect(properties[0]?.counterexample?.steps).toEqual([]);
  });

  test("results that differ only in their order are distinguished", async () => {
    const setOf = derived((value: unknown) => ({ all: new Set(value === 3 ? ["b", "a"] : ["a", "b"]) }));
    const sorted = always<Components>("sorted", (state) =>
      [...setOf(state, "counter 0").all][0] === "a" ? undefined : violation("unsorted"),
    );
    const { properties } = await check(modelOf(counters([9]), sorted), { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(3);
  });

  test("the function may throw for values that no property reads", async () => {
    const guarded = always<Components>("guarded", (state) =>
      state["counter 0"] === 5 ? undefined : void inverseOf(state, "counter 0"),
    );
    expect(await check(modelOf(counters([9]), guarded), { engine })).toMatchObject({ verdict: "held" });
  });
});

test("random runs find a violation through a derived value", async () => {
  const { failures } = await simulate(modelOf(counters([99]), tensBelow(2)), { runs: 1, seed: 1 });
  expect(failures[0]?.counterexample.steps).toHaveLength(20);
});

test("a value can be derived from a field of any other object", () => {
  expect(tensOf({ count: 42 }, "count")).toBe(4);
});

test("the result is frozen, because properties share it", () => {
  expect(derived((count: number) => ({ counts: [count] }))({ count: 1 }, "count").counts).toSatisfy(Object.isFrozen);
});

test.each<[string, Property<Components>, string]>([
  [
    "declared inside a property",
    always("inside", (state) => void derived(Number)(state, "counter 0")),
    "derived is called inside a view or property",
  ],
  [
    "declared inside a view",
    over(
      sharedBy((_: Components) => ({ numberIn: derived(Number) })),
      [always("inside", () => undefined)],
    )[0] as Property<Components>,
    "derived is called inside a view or property",
  ],
  [
    "given the value itself",
    always("value", (state) => void (tensOf as (value: unknown) => number)(state["counter 0"])),
    "needs an object and the name of one of its fields",
  ],
  ["misspelled", always("misspelled", (state) => void tensOf(state, "countr 0")), "countr 0"],
])("a derived value that is %s is rejected", async (_, property, message) => {
  await expect(check(modelOf(counters([9]), property))).rejects.toThrow(message);
});
