// The configurations of a model divide among them the actions that must be enabled.
import { actorSystem, bag, type Configuration, check, defineModel, defineNode, simulate } from "synod";
import { expect, test } from "vitest";
import { mergeShardResults } from "../../../src/random/simulate/results/conclusion.ts";

/** It ignores its only message until a timer has woken it. */
const sleeper = defineNode<{ isAwake: boolean; isDone: boolean }, { type: "work" }>({
  name: "sleeper",
  initial: () => ({ isAwake: false, isDone: false }),
  start: (_, { send, self }) => send(self, { type: "work" }),
  timers: { wake: { run: (self) => ({ ...self, isAwake: true }) } },
  on: { work: (self) => ({ ...self, isDone: self.isAwake }) },
});

const system = actorSystem({ nodes: { sleeper: [sleeper] }, network: bag({ noop: "leave" }), faults: { timeout: 0 } });

const withoutTimeouts = (...configurations: Pick<Configuration, "name" | "exercises" | "full">[]) =>
  defineModel({
    name: "sleep",
    about: "a node that never wakes",
    configurations: configurations.map((each) => ({ ...each, about: "" })),
    build: () => ({ system, properties: [] }),
  });

test("an action is required where it is listed, or else everywhere", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "waking", exercises: ["sleeper: wake"] });
  const missedIn = async (name: string) => (await check(model.configured(name))).inconclusive;
  expect(await missedIn("")).toMatchObject({ actions: ["sleeper: work"], usesExercises: true });
  expect(await missedIn("waking")).toMatchObject({ actions: ["sleeper: work", "sleeper: wake"] });
});

// The advice to declare an action idle would exempt it in every configuration.
test("a vacuous simulation reports that the model uses `exercises`", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "waking", exercises: ["sleeper: wake"] });
  const { inconclusive } = await simulate(model.configured(""), { runs: 2, seed: 1 });
  expect(inconclusive).toMatchObject({ actions: ["sleeper: work"], usesExercises: true });
});

test("merged shards report that the model uses `exercises`", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "waking", exercises: ["sleeper: wake"] });
  const runShard = (part: number) => simulate(model.configured(""), { runs: 2, seed: 1, shard: { part, of: 2 } });
  const { inconclusive } = mergeShardResults([await runShard(1), await runShard(2)]);
  expect(inconclusive).toMatchObject({ actions: ["sleeper: work"], usesExercises: true });
});

test.each([
  ["the configuration itself lists the action", "waking", { name: "waking", exercises: ["sleeper: wake"] }],
  ["only a skipped configuration lists it", "", { name: "big", exercises: ["sleeper: wake"], full: true }],
])("`usesExercises` is reported if %s", async (_what, name, listing) => {
  const model = withoutTimeouts({ name: "" }, listing).configured(name);
  expect((await check(model)).inconclusive).toMatchObject({ usesExercises: true });
  expect((await simulate(model, { runs: 2, seed: 1 })).inconclusive).toMatchObject({ usesExercises: true });
});

test("a listed action must exist", () => {
  expect(() => withoutTimeouts({ name: "", exercises: ["sleeper: wak"] }).configured("")).toThrow("sleeper: wak");
});

test("a configuration that is skipped by default exempts nothing", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "big", exercises: ["sleeper: wake"], full: true });
  expect((await check(model.configured(""))).inconclusive).toMatchObject({
    actions: ["sleeper: work", "sleeper: wake"],
  });
});
