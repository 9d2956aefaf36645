// A property can say where it applies, and a configuration what it rules out.
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineModel,
  defineNode,
  endsOnlyWhen,
  eventually,
  integer,
  possible,
  recovers,
  simulate,
  sometimes,
  violation,
} from "synod";
import { schedules } from "synod/fast-check";
import "synod/vitest";
import { expect, test } from "vitest";
import { seeds } from "../../support/seeds.ts";

type State = { nodes: { counter: readonly { count: number }[] } };
const countIn = ({ nodes }: State) => nodes.counter[0]?.count ?? 0;
const below = (limit: number, options = {}) =>
  always<State>("below", (state) => (countIn(state) < limit ? undefined : violation("too high")), options);

/** Applies everywhere, since a check that is left without any property does not pass. */
const natural = always<State>("natural", (state) => (countIn(state) < 0 ? violation("negative") : undefined), {
  independentOf: "adding",
});

const RUNS = { name: "drawn", about: "runs", runs: 20, draw: { most: [4, 5] } };

const ONE = { name: "one", about: "" };

const counting = (...more: object[]) => countingIn([ONE, { name: "three", about: "", set: { most: 3 } }, ...more]);

function countingIn(configurations: object[]) {
  return defineModel({
    name: "counting",
    about: "counts",
    parameters: { most: integer({ default: 1, about: "the limit" }) },
    configurations: configurations as [],
    build({ most }) {
      const counter = defineNode<{ count: number }, never>({
        name: "counter",
        initial: () => ({ count: 0 }),
        actions: { add: { fair: true, enabled: ({ count }) => count < most, run: (self) => void self.count++ } },
        on: {},
      });
      return {
        system: actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "consume" }) }),
        properties: [sometimes<State>("counts", (state) => countIn(state) > 0), natural],
        cannotProgress: most === 1 ? "it stops at 1" : undefined,
        idealises: most === 2 ? "adding" : undefined,
      };
    },
  });
}

const only = (value: number) => ({ where: ({ most }: { most: number }) => most === value });

test("`where` confines a property, and the other passes name it", async () => {
  const model = counting().withProperties(below(1, only(3)));
  expect(await check(model.configured("three"))).toMatchObject({ verdict: "violated" });
  const unchecked = [{ name: "below", reason: "does-not-apply" }];
  expect(await check(model.configured("one"))).toMatchObject({ verdict: "held", unchecked, warnings: [] });
  expect(await simulate(model.configured("one"), { runs: 2, seed: 1 })).toMatchObject({ asExpected: true, unchecked });
});

test("a property that applies nowhere is refused by every method that has the whole job, also in a copy", async () => {
  const nowhere = below(9, only(7));
  const model = countingIn([ONE]).withProperties(nowhere);
  const problem = "no configuration checks the property below";
  await expect(check(model())).rejects.toThrow(problem);
  await expect(simulate(countingIn([RUNS]).withProperties(nowhere).configured("drawn"))).rejects.toThrow(problem);
  expect(() => schedules(model())).toThrow(problem);
  await expect(expect(model).toHold()).rejects.toThrow(problem);
  await expect(check({ ...counting()(), properties: [nowhere] })).rejects.toThrow(problem);
  expect(await check(model({ most: 7 }))).toMatchObject({ verdict: "held" });
});

test("a property is only named if the user has left it out, by a parameter or a configuration", async () => {
  const named = { verdict: "held", unchecked: [{ name: "below" }] };
  const strictly = (model: Checkable) => check(model, { strict: true });
  expect(await strictly(countingIn([ONE]).withProperties(below(9, only(1)))({ most: 3 }))).toMatchObject(named);
  expect(
    await strictly(
      counting()
        .withProperties(below(9, only(7)))
        .configured("one"),
    ),
  ).toMatchObject(named);
});

test("setting a parameter does not exempt a property that would be skipped anyway", async () => {
  const model = countingIn([ONE]).withProperties(below(9, only(7)));
  await expect(check(model({ most: 3 }))).rejects.toThrow("no configuration checks");
});

test("a few runs need not draw a property that a search of their model has", async () => {
  const model = counting({ ...RUNS, draw: { most: [3, 4] } }).withProperties(below(9, only(3)));
  for (const seed of seeds(4))
    expect((await simulate(model.configured("drawn"), { runs: 1, seed, strict: true })).asExpected).toBe(true);
});

test("a property that a plain check leaves out gets a warning", async () => {
  const big = { name: "big", about: "", set: { most: 7 }, full: true };
  const model = countingIn([ONE, big]).withProperties(below(9, only(7)));
  expect((await check(model())).warnings).toEqual([expect.stringContaining("nothing has checked below")]);
});

test("runs do not pass if they miss the only draws in which a property applies", async () => {
  const outcomesOf = async (model: ReturnType<typeof counting>, strict: boolean) => {
    const outcomeWith = (most: number) =>
      simulate(model.withProperties(below(9, only(most))).configured("drawn"), { runs: 1, seed: 1, strict }).then(
        ({ verdict }) => verdict,
        ({ code }) => code,
      );
    return [await outcomeWith(4), await outcomeWith(5)].sort();
  };
  expect(await outcomesOf(countingIn([RUNS]), false)).toEqual(["SYN025", "no-failure"]);
  // Another configuration with draws might have the property.
  expect(await outcomesOf(counting(RUNS), true)).toEqual(["SYN007", "no-failure"]);
});

test("a seeded bug needs its property in only some of its draws", async () => {
  const seeded = { ...RUNS, expect: { violates: "below" } };
  const model = countingIn([seeded]).withProperties(below(1, only(5)));
  expect(await simulate(model.configured("drawn"), { seed: 1 })).toMatchObject({ asExpected: true });
  expect(() =>
    countingIn([seeded])
      .withProperties(below(1, only(7)))
      .configured("drawn"),
  ).toThrow("does not exist");
});

test.for([
  [{ where: ({ mots }: { mots: number }) => mots === 3 }, "reads mots, which is not a parameter"],
  [{ where: ({ most }: { most: number }) => most }, "not true or false"],
  [{ where: false }, "where"],
  [{ simulateOnly: "yes" }, "simulateOnly"],
] as const)("%o is refused", ([options, problem]) => {
  expect(() => counting().withProperties(below(9, options))()).toThrow(problem);
});

test.for([eventually, possible, endsOnlyWhen, recovers])("bounds without progress skip %o", async (kind) => {
  const model = counting().withProperties(kind("done", (state: State) => countIn(state) === 9));
  const unchecked = [{ name: "done", reason: "no-progress", detail: "it stops at 1" }];
  expect(await check(model.configured("one"))).toMatchObject({ verdict: "held", unchecked });
  expect(await check(model.configured("three"))).toMatchObject({ verdict: "violated" });
});

test("`simulateOnly` leaves a property to the runs, which must exist, unless it is asked for", async () => {
  const property = below(1, { simulateOnly: true });
  const model = counting(RUNS).withProperties(property);
  expect(await check(model())).toMatchObject({ verdict: "held", unchecked: [{ reason: "simulate-only" }] });
  expect(await check(model(), { until: ["below"] })).toMatchObject({ verdict: "violated" });
  expect(await simulate(model.configured("drawn"), { seed: 1 })).toMatchObject({ verdict: "violated" });
  await expect(check(counting().withProperties(property)())).rejects.toThrow("no configuration checks");
  expect(await check(counting(RUNS).withProperties(property, below(1))())).toMatchObject({ verdict: "violated" });
});

test("an idealised part leaves only the properties that are independent of it", async () => {
  const verdictWith = async (options: object) =>
    (await check(counting().withProperties(below(1, options))({ most: 2 }))).verdict;
  expect(await verdictWith({})).toBe("held");
  expect(await verdictWith({ independentOf: "adding" })).toBe("violated");
});

test.each(["Adding", "ADDING", "addng"])(
  "a part that resembles the idealised one gets a warning, since it may be misspelt or another part: %s",
  async (independentOf) => {
    const { warnings } = await check(counting().withProperties(below(1, { independentOf }))({ most: 2 }));
    expect(warnings).toContainEqual(expect.stringContaining("did you mean adding?"));
  },
);

test("a part that no configuration idealises gets a warning", async () => {
  const { warnings } = await check(counting().withProperties(below(1, { independentOf: "the disk" }))({ most: 2 }));
  expect(warnings).toContainEqual(expect.stringContaining("the disk, which no configuration idealises"));
});

test("a model that wraps one that cannot progress checks its own progress properties", async () => {
  const build = () => ({ ...counting()(), properties: [possible<State>("begins", (state) => countIn(state) === 1)] });
  const outer = defineModel({ name: "outer", about: "wraps", build });
  expect(await check(outer())).toMatchObject({ verdict: "held", properties: [{ name: "begins", status: "held" }] });
});

test("a model that wraps another keeps what that one has skipped", async () => {
  const inner = counting().withProperties(below(1, only(3)));
  const outer = defineModel({ name: "outer", about: "wraps", build: () => inner() });
  expect(await check(outer())).toMatchObject({ verdict: "held", unchecked: [{ name: "below" }], warnings: [] });
});

test("a model that wraps another idealises the same part", async () => {
  const inner = counting();
  const { parameters, configurations } = inner;
  const outer = defineModel({ name: "outer", about: "wraps", parameters, configurations, build: inner });
  expect(await check(outer.withProperties(below(1))({ most: 2 }))).toMatchObject({ verdict: "held" });
});

test("each of the properties that share a name needs a configuration", async () => {
  const sharing = (most: number) => countingIn([ONE]).withProperties(below(9, only(1)), below(9, only(most)));
  expect(await check(sharing(1)())).toMatchObject({ verdict: "held" });
  await expect(check(sharing(7)())).rejects.toThrow("no configuration checks");
});

test("a search that leaves every property to the runs gets a warning", async () => {
  const model = counting(RUNS).withProperties(below(1, { simulateOnly: true }))();
  const { warnings } = await check({ ...model, properties: model.properties.filter(({ name }) => name === "below") });
  expect(warnings).toContainEqual(expect.stringContaining("no properties"));
});

test("a property that reads a missing observer is told of `where`", async () => {
  const property = always<{ observed: { votes: Set<number> } }>("reads", ({ observed }) => void observed.votes.size);
  await expect(check(counting().withProperties(property as never)())).rejects.toMatchObject({
    hint: expect.stringContaining("no observer votes"),
  });
});

test("a matcher searches a `simulateOnly` property that it names", async () => {
  const model = counting(RUNS)
    .withProperties(below(1, { simulateOnly: true }))
    .configured("three");
  await expect(model).toViolate("below");
  await expect(model).not.toHold("below");
});
