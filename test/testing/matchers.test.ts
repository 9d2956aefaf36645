// How the matchers handle their arguments and a test environment that has been modified.

import * as fc from "fast-check";
import {
  always,
  check,
  conforms,
  defineModel,
  integer,
  over,
  schedules,
  simulate,
  transitionSystem,
  violation,
} from "synod";
import { afterEach, describe, expect, test, vi } from "vitest";
import { resolveProperty, toHaveStates, toHold, toReach, toViolate } from "../../src/testing/matchers.ts";
import { attach, computeSearchSeconds } from "../../src/testing/running-test.ts";

interface State {
  readonly n: number;
}
const system = transitionSystem<State>({
  initial: { n: 0 },
  actions: [{ name: "up", reads: ["n"], next: ({ n }) => (n < 5 ? { n: n + 1 } : undefined) }],
});
const small = always<State>("small", ({ n }) => (n > 2 ? violation(`n is ${n}`) : undefined));
const running = { isNot: false };
const misspelt = (name: string) => JSON.parse(`{ "${name}": 1 }`);

test("every matcher rejects unknown options", async () => {
  const refused = (message: string) => expect.objectContaining({ code: "SYN006", message });
  const wrong = {
    "toViolate has no option withn": toViolate.call(running, system, small, misspelt("withn")),
    "toReach has no option steps": toReach.call(running, system, ({ n }: State) => n === 5, misspelt("steps")),
    "toHold has no option within": toHold.call(running, system, small, misspelt("within")),
    "toHaveStates has no option states": toHaveStates.call(running, system, 6, misspelt("states")),
  };
  for (const [message, matched] of Object.entries(wrong)) await expect(matched).rejects.toThrow(refused(message));
  expect(await toViolate.call(running, system, small, { within: 3, maxStates: 100 })).toMatchObject({ pass: true });
});

test("counts all states even if a reduced search skips some, but does not count steps", async () => {
  const twins = transitionSystem<{ readonly "n 0": number; readonly "n 1": number }>({
    initial: { "n 0": 0, "n 1": 0 },
    actions: (["n 0", "n 1"] as const).map((name) => ({
      name: "up",
      args: { name },
      reads: [name],
      next: (state) => (state[name] < 5 ? { [name]: state[name] + 1 } : undefined),
    })),
  });
  expect(await toHaveStates.call(running, twins, { distinct: 36, depth: 11 }, { reduce: true })).toMatchObject({
    pass: true,
  });
  const steps = toHaveStates.call(running, twins, { generated: 61 }, { reduce: true });
  await expect(steps).rejects.toThrow("cannot count `generated` steps");
});

test("rejects options passed in place of a property", async () => {
  await expect(toHold.call(running, system, misspelt("maxStates"))).rejects.toThrow(
    "needs a property or the name of one",
  );
});

test.each([[{}], [undefined], [Number.NaN], [{ distinct: undefined }], [{ distnct: 6 }], ["6"]])(
  "rejects toHaveStates(%o), which specifies no count",
  async (counts) => {
    await expect(toHaveStates.call(running, system, counts as never)).rejects.toMatchObject({ code: "SYN006" });
  },
);

afterEach(() => void vi.useRealTimers());

test("matchers, checks and simulations work with fake clocks and timers", async () => {
  vi.useFakeTimers();
  const model = { name: "counter", parameters: {}, system, properties: [small] };
  expect(await toHaveStates.call(running, system, 6)).toMatchObject({ pass: true });
  expect(await toHold.call(running, system, small)).toMatchObject({ pass: false });
  expect(await toViolate.call(running, system, small)).toMatchObject({ pass: true });
  expect(await toReach.call(running, system, ({ n }: State) => n === 5)).toMatchObject({ pass: true });
  expect(await check(model)).toMatchObject({ verdict: "violated" });
  expect(await simulate(model, { runs: 300, seed: 1 })).toMatchObject({ verdict: "violated" });
});

// A test may refer to one of the model's properties or pass its own. The two must never be confused.
describe("resolving the property argument", () => {
  interface State {
    readonly n: number;
  }

  const below = (limit: number) => always<State>("small", ({ n }) => (n < limit ? undefined : violation(`n is ${n}`)));
  const small = below(9);
  const positive = always<{ readonly number: number }>("positive", () => undefined);
  const view = ({ n }: State) => ({ number: n });

  const model = defineModel({
    name: "counter",
    about: "counts",
    parameters: {},
    build: () => ({
      system: transitionSystem<State>({ initial: { n: 0 }, actions: [] }),
      properties: [small, ...over(view, [positive])],
    }),
  })();

  test("finds a model's property by name, by identity, or by what it was built from", () => {
    expect(resolveProperty(model, "small")).toBe(small);
    expect(resolveProperty(model, small)).toBe(small);
    expect(resolveProperty(model, positive)).toBe(model.properties[1]);
    // A factory function may return a new property on every call.
    expect(resolveProperty(model, below(9))).toBe(small);
  });

  test("rejects a different property with the same name", () => {
    const stricter = always<State>("small", ({ n }) => (n < 2 ? undefined : violation(`n is ${n}`)));
    expect(() => resolveProperty(model, stricter)).toThrow(
      expect.objectContaining({ code: "SYN006", message: "counter has another property called small" }),
    );
    expect(resolveProperty(model, { ...stricter, name: "smaller" })).toMatchObject({ name: "smaller" });
  });
});

// How much of a test's timeout a search may use.
describe("the time budget of a search", () => {
  test("reserves a quarter of the remaining time, and at least half a second", () => {
    expect(computeSearchSeconds({ timeout: 5000 }, 0)).toBe(3.75);
    expect(computeSearchSeconds({ timeout: 5000, result: { startTime: 1000 } }, 2000)).toBe(3);
    expect(computeSearchSeconds({ timeout: 1000 }, 0)).toBe(0.5);
  });

  test("still returns a result if the test's time is up", () => {
    expect(computeSearchSeconds({ timeout: 1000, result: { startTime: 0 } }, 3000)).toBe(0.05);
  });

  test("sets no time limit if the test has no timeout", () => {
    expect(computeSearchSeconds({}, 0)).toBe(Number.POSITIVE_INFINITY);
    expect(computeSearchSeconds({ timeout: 0 }, 0)).toBe(Number.POSITIVE_INFINITY);
    expect(computeSearchSeconds({ timeout: Number.POSITIVE_INFINITY }, 0)).toBe(Number.POSITIVE_INFINITY);
  });

  test("attaching a file does not fail outside a test, or after it", async () => {
    await attach({}, "a trace", "a.json");
    const annotate = () => {
      throw new Error("the test is over");
    };
    await attach({ context: { annotate, signal: new AbortController().signal } }, "a trace", "a.json");
  });
});

test("an assertion that needs a search leaves out the configurations that draw their parameters", async () => {
  const model = defineModel({
    name: "drawing",
    about: "",
    parameters: { size: integer({ default: 1, min: 1, max: 2, about: "" }) },
    configurations: [
      { name: "searched", about: "" },
      { name: "drawn", about: "", draw: { size: [1, 2] }, runs: 4 },
    ],
    build: () => ({ system, properties: [small] }),
  });
  const negated = { isNot: true };
  expect(await toReach.call(negated, model, ({ n }: State) => n === 6)).toMatchObject({ pass: false });
  expect(await toViolate.call(negated, model, "small", { within: 2 })).toMatchObject({ pass: false });
});

test("a model that is written by hand needs a name, but no parameters", async () => {
  const nameless = { system, properties: [small] } as never;
  const errorOf = (caller: string) => ({
    code: "SYN006",
    message: `${caller} cannot use this model: it has no \`name\``,
  });
  expect(() => schedules(nameless)).toThrow(expect.objectContaining(errorOf("schedules")));
  await expect(toHold.call(running, nameless)).rejects.toMatchObject(errorOf("toHold"));
  await expect(conforms(nameless, { role: "server", create: () => ({}) })).rejects.toMatchObject(errorOf("conforms"));

  const named = schedules({ name: "counter", system, properties: [small] } as never);
  expect(await fc.sample(named, { seed: 1, numRuns: 1 })).toMatchObject([{ parameters: {}, holds: false }]);
});
