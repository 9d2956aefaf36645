// Definitions and options are not type-checked at runtime. A mistake in them must not produce a verdict that covers
// less than the user requested.

import {
  actorSystem,
  always,
  alwaysEach,
  bag,
  check,
  defineModel,
  endsOnlyWhen,
  eventually,
  integer,
  leadsTo,
  over,
  type Property,
  shrink,
  simulate,
  sometimes,
  stepEach,
  transitionSystem,
  violation,
} from "synod";
import { schedules } from "synod/fast-check";
import { IN_DOUBT } from "../../support/doubts.ts";
import "synod/vitest";
import { afterEach, describe, expect, test, vi } from "vitest";
import { mergeShardResults } from "../../../src/random/simulate/results/conclusion.ts";
import { ROUND_LENGTH } from "../../../src/random/simulate/runner.ts";

afterEach(() => vi.restoreAllMocks());

/** Bypasses the type checker, as a JavaScript caller would. */
const untyped = (value: unknown) => value as never;

interface Counter {
  readonly n: number;
}

const count = { name: "count", reads: ["n"], next: ({ n }: Counter) => (n < 2 ? { n: n + 1 } : undefined) };
const counter = (more: object = {}) =>
  transitionSystem<Counter>(untyped({ initial: { n: 0 }, actions: [count], ...more }));
const fine = always<Counter>("fine", ({ n }) => (n < 9 ? undefined : violation("too large")));
const checkable = (properties: readonly Property<Counter>[] = [fine], system = counter()) => ({
  name: "counter",
  parameters: {},
  system,
  properties,
});
const build = () => ({ system: counter(), properties: [fine] });
const model = (more: object) => defineModel(untyped({ name: "counter", about: "", build, ...more }));
const configured = (more: object) =>
  model({
    parameters: { size: integer({ default: 1, about: "" }) },
    configurations: [{ name: "large", about: "", ...more }],
  }).configured("large");

const finish = { run: (self: { done: boolean }) => void Object.assign(self, { done: true }) };
const node = { name: "server", initial: () => ({ done: false }), on: {}, durable: [], actions: { finish } };
const servers = (more: object = {}, ofNode: object = {}) =>
  actorSystem(untyped({ nodes: { server: [{ ...node, ...ofNode }] }, network: bag({ noop: "leave" }), ...more }));

const thrownBy = async (run: () => unknown) => {
  try {
    await run();
  } catch (thrown) {
    return thrown;
  }
  return "nothing was thrown";
};

test.each<[wrong: string, meant: string, run: () => unknown]>([
  ["fault", "faults", () => servers({ fault: { restart: 1 } })],
  ["observer", "observers", () => servers({ observer: {} })],
  ["timer", "timers", () => servers({}, { timer: { finish } })],
  ["starts", "start", () => servers({}, { starts: () => {} })],
  ["fiar", "fair", () => servers({}, { timers: { tick: { ...finish, fiar: false } } })],
  ["enable", "enabled", () => servers({}, { actions: { finish: { ...finish, enable: () => false } } })],
  ["message", "messages", () => servers({ faults: { loss: { times: 1, message: ["vote"] } } })],
  ["inital", "initial", () => servers({ observers: { seen: { inital: 0, observe: () => 1 } } })],
  ["constraint", "constraints", () => counter({ constraint: [] })],
  ["Fair", "fair", () => counter({ actions: [{ ...count, Fair: false }] })],
  ["configuration", "configurations", () => model({ configuration: [{ name: "large", about: "" }] })],
  ["sets", "set", () => configured({ sets: { size: 5 } })],
  ["simulateonly", "simulateOnly", () => configured({ simulateonly: true })],
  ["expected", "expect", () => configured({ expected: { violates: "fine" } })],
  ["defualt", "default", () => model({ parameters: { size: integer(untyped({ defualt: 3, about: "" })) } })],
  ["run", "runs", () => simulate(checkable(), untyped({ run: 100_000 }))],
  ["dept", "depth", () => schedules(checkable(), untyped({ dept: 1000 }))],
])("the misspelled field %s is an error that suggests %s", async (wrong, meant, run) => {
  expect(await thrownBy(run)).toMatchObject({
    code: "SYN006",
    message: expect.stringContaining(`has the unknown field ${wrong}`),
    hint: `Did you mean ${meant}?`,
  });
});

test.each<[message: string, run: () => unknown]>([
  ["faults is a number, not an object", () => servers({ faults: 2 })],
  ["faults is a Map, not an object", () => servers({ faults: new Map([["restart", 1]]) })],
  ["durable is a string, not an array", () => servers({}, { durable: "done" })],
  ["toSelf, unless", () => servers({}, { toSelf: "immediately" })],
  ["`noop` of a bag is leaves", () => bag(untyped({ noop: "leaves" }))],
  ["initial is a function, not an object", () => counter({ initial: () => ({ n: 0 }), actions: [] })],
  ["parameter size is a number, not an object", () => model({ parameters: { size: 3 } })],
  ["simulateOnly is a string, not a boolean", () => configured({ simulateOnly: "false" })],
  ["the parameters argument is a number", () => model({})(untyped(5))],
  ["idle is a string, not an array", () => model({ build: () => ({ ...build(), idle: "count" }) })()],
  ["needs a function as argument 2, but got undefined", () => leadsTo("served", untyped(undefined), () => true)],
  ["upTo is a string, not an array", () => eventually("done", () => true, untyped({ upTo: "epochs" }))],
  [
    "the view in `over` is async",
    () =>
      over(
        untyped(async (state: Counter) => state),
        [fine],
      ),
  ],
  ["check cannot use this model: it is a function", () => check(untyped(model({})))],
  ["simulate cannot use this model: property 1 is an array", () => simulate(checkable(untyped([[fine]])))],
  ["schedules cannot use this model: property 1 is an array", () => schedules(checkable(untyped([[fine]])))],
  ["maxDepth is NaN, not a number", () => check(checkable(), { maxDepth: Number.NaN })],
  ["runs is a string, not a number", () => simulate(checkable(), untyped({ runs: "10" }))],
  [
    "time is NaN, not a number",
    () => shrink(checkable(), { property: "fine", initial: 0, steps: [] }, { time: Number.NaN }),
  ],
])("rejects a value of the wrong type: %s", async (message, run) => {
  expect(await thrownBy(run)).toMatchObject({ code: "SYN006", message: expect.stringContaining(message) });
});

test("rejects an out-of-range shard", async () => {
  await expect(simulate(checkable(), { shard: { part: 0, of: 2 } })).rejects.toMatchObject({ code: "SYN004" });
});

describe("rejects a return value that would hide violations", () => {
  const bad = () => violation("always violated");

  test.each<[message: string, property: Property<Counter>]>([
    ["are a Set, not an array", alwaysEach("each", ({ n }) => untyped(new Set([n])), bad)],
    ["are an object, not an array", stepEach("each", ({ n }) => untyped({ n }), bad)],
    [
      "are a Promise, not an array",
      alwaysEach(
        "each",
        untyped(async () => [1]),
        bad,
      ),
    ],
    ["returns a Set, which counts as true", sometimes("some", () => untyped(new Set()))],
    ["returns a violation, which counts as true", endsOnlyWhen("ends", untyped(bad))],
  ])("from a property: %s", async (message, property) => {
    const expected = { code: "SYN017", message: expect.stringContaining(message) };
    await expect(check(checkable([property]))).rejects.toMatchObject(expected);
  });

  test.each([new Set([{ n: 9 }]), [{ n: 9 }].values(), true])("from an action: %s", async (result) => {
    const system = counter({ actions: [{ ...count, next: () => result }] });
    await expect(check(checkable([fine], system))).rejects.toMatchObject({ code: "SYN017" });
  });
});

describe("possibly harmless mistakes", () => {
  const warningsOn = async (system: unknown) => (await check(checkable([], untyped(system)))).warnings;

  test("warns about an unknown field, even if its name resembles a field of another type", async () => {
    expect(await warningsOn(servers({}, { state: "idle" }))).toEqual([
      "server 0 has the unknown field state, which is ignored (did you mean start?)",
    ]);
    expect(await warningsOn(counter({ actions: [{ ...count, guard: () => true }] }))).toEqual([
      "action count has the unknown field guard, which is ignored",
    ]);
  });

  test("warns about a misspelled limit", async () => {
    expect(await check(checkable(), untyped({ maxState: 1 }))).toMatchObject({
      ...IN_DOUBT,
      warnings: [expect.stringContaining("unknown field maxState, which is ignored (did you mean maxStates?)")],
    });
  });

  test("warns about a budget that applies to no node, and rejects a system without nodes", async () => {
    const unused = servers({ faults: { restart: { times: 1, only: [] } } });
    expect(await warningsOn(unused)).toEqual(["the restart budget has no effect: `only` is empty"]);
    await expect(warningsOn(servers({ nodes: {} }))).rejects.toThrow("the actor system has no nodes");
  });

  test("does not warn about a part that is conditionally omitted", async () => {
    expect(await warningsOn(servers({ observers: null }, { timers: false }))).toEqual([]);
  });

  test("emits a process warning once if there is no result to attach it to", async () => {
    const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
    model({ configurations: [] });
    model({ configurations: [] });
    expect(emitted.mock.calls.map(([text]) => text)).toEqual([
      "model counter has no configurations, so `synod check` skips it [no-configurations: counter]",
    ]);
  });
});

describe("properties over arrays that are always empty", () => {
  const empty = alwaysEach<Counter, number>(
    "empty",
    () => [],
    () => violation("a member"),
  );

  test("make a check vacuous if there are no other properties", async () => {
    expect((await check(checkable([empty]))).inconclusive).toMatchObject({ kind: "vacuous", witnesses: ["empty"] });
    expect(await check(checkable([empty, fine]))).toMatchObject(IN_DOUBT);
  });

  test("make a simulation vacuous if there are no other properties", async () => {
    const alone = await simulate(checkable([empty]), { seed: 1, runs: 5 });
    expect(alone.inconclusive).toMatchObject({ kind: "vacuous", witnesses: ["empty"] });
    const mixed = await simulate(checkable([empty, fine]), { seed: 1, runs: 5 });
    expect(mixed).toMatchObject(IN_DOUBT);
    expect(mixed.properties.map(({ isEmpty }) => isEmpty)).toEqual([true, undefined]);
  });

  test("are empty in merged shards only if they were empty in every shard", async () => {
    const shard = (part: number, runs: number) =>
      simulate(checkable([empty]), { seed: 1, runs, shard: { part, of: 2 } });
    const first = await shard(1, 2 * ROUND_LENGTH);
    const second = await shard(2, 2 * ROUND_LENGTH);
    expect(mergeShardResults([first, second]).inconclusive?.kind).toBe("vacuous");
    expect(mergeShardResults([await shard(1, 1), await shard(2, 1)]).inconclusive?.kind).toBe("vacuous");
    // The field is missing in shards from earlier releases and in shards where the array had an element.
    const properties = second.properties.map(({ isEmpty: _, ...property }) => property);
    expect(mergeShardResults([first, { ...second, properties }]).verdict).toBe("no-failure");
  });

  test("fail schedules", () => {
    expect(() => schedules(checkable([empty, fine]))).toThrow("property empty never has a member to check");
  });

  test("fail both toHold and not.toViolate", async () => {
    await expect(expect(checkable([empty])).toHold()).rejects.toThrow("its list was always empty");
    await expect(expect(checkable([empty])).not.toViolate("empty")).rejects.toThrow("its list was always empty");
  });
});

test.each([
  [1, "the options argument of toViolate is a number"],
  [{ within: Number.NaN }, "within is NaN, not a number"],
  [{ within: -1 }, "within cannot be negative"],
])("a matcher rejects the limits %j", async (limits, message) => {
  await expect(expect(checkable()).not.toViolate("fine", untyped(limits))).rejects.toThrow(message);
});

describe("a property that reads messages of one type", () => {
  function reading(type: string) {
    const send = (self: { hasSent: boolean }, context: { send(to: string, message: object): void }) => {
      self.hasSent = true;
      context.send("server 0", { type: "notice" });
    };
    const server = {
      initial: () => ({ hasSent: false }),
      on: { commit() {} },
      actions: { send: { enabled: ({ hasSent }: { hasSent: boolean }) => !hasSent, run: send } },
    };
    const system = actorSystem({ nodes: { server: [untyped(server)] }, network: bag({ noop: "leave" }) });
    const few = always<{ network: { ofType(type: string): readonly unknown[] } }>("few", ({ network }) =>
      network.ofType(type).length > 1 ? violation("too many") : undefined,
    );
    return untyped({ name: "reading", parameters: {}, system, properties: [few] });
  }
  const warning = expect.stringMatching(/reads messages of type comit.*did you mean commit/);

  test("causes a warning if no node handles or sends it", async () => {
    expect((await check(reading("comit"))).warnings).toContainEqual(warning);
    expect((await simulate(reading("comit"), { seed: 1, runs: 5 })).warnings).toContainEqual(warning);
  });

  test.each(["commit", "notice"])("causes no warning for %s, which is handled or sent", async (type) => {
    expect((await check(reading(type))).warnings).not.toContainEqual(expect.stringContaining("reads messages"));
  });
});
