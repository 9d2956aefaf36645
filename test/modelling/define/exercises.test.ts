// A configuration must run the actions that it lists under `exercises`.
import { actorSystem, bag, type Configuration, check, defineModel, defineNode, simulate } from "synod";
import { expect, test } from "vitest";
import { describeInconclusive } from "../../../src/report/inconclusive.ts";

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

test("an action is required where it is listed", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "waking", exercises: ["sleeper: wake"] }).configured("waking");
  for (const result of [await check(model), await simulate(model, { runs: 2, seed: 1 })]) {
    expect(result.inconclusive).toMatchObject({ actions: ["sleeper: wake"] });
    // `idle` would not help.
    expect(describeInconclusive(result)).toMatch(/must run each step in its `exercises`$/);
  }
});

test("a listed action must exist", () => {
  expect(() => withoutTimeouts({ name: "", exercises: ["sleeper: wak"] }).configured("")).toThrow("sleeper: wak");
});

test("a configuration that is skipped by default exempts nothing", async () => {
  const model = withoutTimeouts({ name: "" }, { name: "big", exercises: ["sleeper: wake"], full: true });
  expect((await check(model.configured(""))).inconclusive).toMatchObject({
    actions: ["sleeper: wake"],
  });
});
