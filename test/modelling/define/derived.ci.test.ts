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
  transitionSystem,
  violation,
} from "synod";
import { type CastVote, chosenBy } from "synod/properties";
import { describe, expect, test } from "vitest";
import { counters } from "../../search/engine/counters.ts";
import type { Components } from "../../search/engine/random-systems.ts";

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

type Votes = Readonly<Record<string, unknown>>;

const firstKeyCases: [string, Votes][] = [
  ["an object with two keys", { b: 1 }],
  ["an object with values of several types", { b: "yes", c: true }],
];

/** The property holds only for the order in which the keys happen to be added. */
function firstKeyModel(added: Votes) {
  const firstIn = derived((votes: Votes) => Object.keys(votes)[0]);
  const system = transitionSystem<{ votes: Votes }>({
    initial: { votes: { a: 1 } },
    actions: [{ name: "vote", reads: ["votes"], next: ({ votes }) => ({ votes: { ...votes, ...added } }) }],
  });
  return modelOf(
    system,
    always("first", (state) => (firstIn(state, "votes") === "a" ? undefined : violation("overtaken"))),
  );
}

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

  test("equal results are recognised although each is a new object", async () => {
    const tensIn = derived((count: unknown) => [{ tens: new Map([[0, new Set([Math.floor(Number(count) / 10)])]]) }]);
    const few = always<Components>("few", (state) =>
      tensIn(state, "counter 0")[0]?.tens.get(0)?.has(10) ? violation("too many") : undefined,
    );
    expect(await check(modelOf(counters([99]), few), { engine })).toMatchObject({ properties: [{ evaluations: 10 }] });
    expect(await check(modelOf(counters([100]), few), { engine })).toMatchObject({ verdict: "violated" });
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

  const [EMPTY, FULL] = [{}, {}];

  test.each<[string, (count: number) => unknown, (result: never) => boolean]>([
    ["a constant", (count) => (count === 2 ? FULL : EMPTY), (result) => result === FULL],
    ["a match", (count) => "a".padStart(count + 1).match(/a/), (match: RegExpMatchArray) => match.index === 2],
    ["negative zero", (count) => (count === 2 ? -0 : 0), (zero) => Object.is(zero, -0)],
    ["one object twice", (count) => (count === 2 ? Array(2).fill([]) : [[], []]), ([a, b]: unknown[]) => a === b],
    [
      "a symbol key",
      (count) => ({ [Symbol.match]: count }),
      (result: { [Symbol.match]: number }) => result[Symbol.match] === 2,
    ],
  ])("a property sees the result unchanged if it is %s", async (_, compute, isAtTwo) => {
    const resultIn = derived(compute as (count: unknown) => never);
    const notTwo = always<Components>("not two", (state) =>
      isAtTwo(resultIn(state, "counter 0")) ? violation("two") : undefined,
    );
    const { properties } = await check(modelOf(counters([9]), notTwo), { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(2);
  });

  type Growing = { readonly all: ReadonlySet<{ readonly at: number }> };
  const growing = () =>
    transitionSystem<Growing>({
      initial: { all: new Set([{ at: 0 }]) },
      actions: [
        {
          name: "add",
          reads: ["all"],
          next: ({ all }) => (all.size < 3 ? { all: new Set([...all, { at: all.size }]) } : undefined),
        },
      ],
    });

  test("a part of the source keeps its identity", async () => {
    const oldestIn = derived((all: Growing["all"]) => [...all].find(({ at }) => at === 0));
    const isMember = always<Growing>("member", (state) =>
      state.all.has(oldestIn(state, "all") as never) ? undefined : violation("a stranger"),
    );
    expect(await check(modelOf(growing(), isMember), { engine })).toMatchObject({ verdict: "held" });
  });

  test("a function that depends on the order of a Set is audited", async () => {
    const firstIn = derived((all: Growing["all"]) => [...all][0]?.at);
    const isOldest = always<Growing>("oldest", (state) => (firstIn(state, "all") === 0 ? undefined : violation("new")));
    await expect(check(modelOf(growing(), isOldest), { engine })).rejects.toMatchObject({ code: "SYN013" });
  });

  test.each(firstKeyCases)("a function that depends on the key order of %s is audited", async (_, added) => {
    await expect(check(firstKeyModel(added), { engine })).rejects.toMatchObject({ code: "SYN013" });
  });

  test("a dependence on order is reported even if the depth limit ends the search", async () => {
    await expect(check(firstKeyModel({ b: 1 }), { engine, maxDepth: 1 })).rejects.toMatchObject({ code: "SYN013" });
  });

  test("a property runs once for each result of chosenBy", async () => {
    type Cast = { readonly votes: readonly CastVote[] };
    const vote = (epoch: number) => ({ acceptor: "A", slot: 0, epoch, value: "a" });
    const next = ({ votes }: Cast) => (votes.length < 9 ? { votes: [...votes, vote(votes.length)] } : undefined);
    const system = transitionSystem<Cast>({
      initial: { votes: [vote(0), { ...vote(0), acceptor: "B" }] },
      actions: [{ name: "vote", reads: ["votes"], next }],
    });
    const chosenIn = derived((votes: Cast["votes"]) => chosenBy(votes, 2));
    const one = always<Cast>("one", (state) => (chosenIn(state, "votes").length === 1 ? undefined : violation("no")));
    const result = await check(modelOf(system, one), { engine });
    expect(result).toMatchObject({ distinct: 8, properties: [{ status: "held", evaluations: 1 }] });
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

test.each(firstKeyCases)("random runs audit a function that depends on the key order of %s", async (_, added) => {
  await expect(simulate(firstKeyModel(added), { runs: 1, seed: 1 })).rejects.toMatchObject({ code: "SYN013" });
});

test("a value can be derived from a field of any other object", () => {
  expect(tensOf({ count: 42 }, "count")).toBe(4);
});

test("a property cannot change the result, because others share it", async () => {
  const listOf = derived((count: unknown) => [count]);
  const changing = always<Components>("changing", (state) => void listOf(state, "counter 0").pop());
  await expect(check(modelOf(counters([9]), changing))).rejects.toMatchObject({ code: "SYN011" });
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
    "takes only an object and the name of one of its fields",
  ],
  [
    "given another argument",
    always("more", (state) => void (tensOf as (...all: unknown[]) => number)(state, "counter 0", 1)),
    "takes only an object and the name of one of its fields",
  ],
  ["misspelled", always("misspelled", (state) => void tensOf(state, "countr 0")), "countr 0"],
])("a derived value that is %s is rejected", async (_, property, message) => {
  await expect(check(modelOf(counters([9]), property))).rejects.toThrow(message);
});
