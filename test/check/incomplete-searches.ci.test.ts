// A search that has examined less than it seems to have does not pass.

import {
  actorSystem,
  always,
  alwaysEach,
  bag,
  type Change,
  type Checkable,
  check,
  defineModel,
  defineNode,
  endsOnlyWhen,
  eventually,
  fifo,
  integer,
  leadsTo,
  type Property,
  refines,
  type System,
  set,
  simulate,
  sometimes,
  type Time,
  transitionSystem,
  update,
  violation,
} from "synod";
import { formatWarning } from "../../src/base/warning.ts";
import { IN_DOUBT } from "../support/doubts.ts";
import "synod/vitest";
import * as fc from "fast-check";
import { schedules } from "synod/fast-check";
import { describe, expect, test } from "vitest";
import { RandomRunner } from "../../src/random/simulate/runner.ts";
import { createJunitReport } from "../../src/report/junit.ts";
import { FILE_LAYOUT } from "../../src/report/parts/layout.ts";
import { renderResult } from "../../src/report/text.ts";
import { seedWhere } from "../support/seeds.ts";

const ENGINES = ["explicit", "diagrams"] as const;
const RUNS = { seed: 1, runs: 20 };

const modelOf = <State>(system: System<State>, ...properties: Property<State>[]) => ({
  name: "model",
  parameters: {},
  system,
  properties,
});

const textOf = (result: Parameters<typeof renderResult>[0]["result"]) =>
  renderResult({ result }, FILE_LAYOUT).replace(/\s+/g, " ");

interface Counter {
  readonly n: number;
}

const counter = transitionSystem<Counter>({
  initial: { n: 0 },
  actions: [{ name: "add", reads: ["n"], fair: true, next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) }],
});

describe("an ordinary mistake causes a warning", () => {
  const counting = (next: (state: Counter) => Change<Counter>, reads: "n"[] = ["n"]) =>
    transitionSystem<Counter>({ initial: { n: 0 }, actions: [{ name: "add", reads, next }] });
  const untyped = (state: Counter) => state as unknown as Record<string, number>;
  const clamped = counting(({ n }) => ({ n: Math.min(n + 1, 3) }));
  const erasing = counting(() => ({ n: update<number>(["add"], () => undefined as never) }), []);

  describe.each<[string, System<Counter>, Property<Counter>]>([
    [
      "reads count, which is undefined",
      counter,
      always("p", (state) => (Number(untyped(state).count) > 2 ? violation("") : undefined)),
    ],
    ["reads pending, which is undefined", counter, endsOnlyWhen("p", (state) => !untyped(state).pending)],
    ["returns a string, which counts as true", counter, endsOnlyWhen("p", ({ n }) => (n === 4 || "stuck") as boolean)],
  ])("%s", (warning, system, property) => {
    test.each(ENGINES)("in a search (%s)", async (engine) => {
      expect((await check(modelOf(system, property), { engine })).warnings).toContainEqual(
        expect.stringContaining(warning),
      );
    });
  });

  test.each(ENGINES)("or an error, if no correct model has it (%s)", async (engine) => {
    const ofTwo = always<Counter>("p", (_, after?: Counter) => (after ? violation("") : undefined));
    await expect(check(modelOf(counter, ofTwo), { engine })).rejects.toThrow("property p gets only one state");
    const small = always<Counter>("p", ({ n }) => (n > 2 ? violation("") : undefined));
    await expect(check(modelOf(erasing, small), { engine })).rejects.toThrow("which erases the value");
  });

  describe.each([
    ["writes the old value", clamped],
    ["writes a component that it does not read", counting(() => ({ n: 3 }), [])],
    ["has an update without effect", counting(() => ({ n: update<number>(["add"], (n) => Math.min(n + 1, 3)) }), [])],
  ])("but an action that %s hides no deadlock", (_, system) => {
    const endsAt = (last: number) =>
      modelOf(
        system,
        endsOnlyWhen<Counter>("p", ({ n }) => n === last),
      );

    test.each(ENGINES)("from a search (%s)", async (engine) => {
      expect((await check(endsAt(4), { engine })).verdict).toBe("violated");
      expect((await check(endsAt(3), { engine })).verdict).toBe("held");
    });

    test("from random runs", async () => {
      expect((await simulate(endsAt(4), RUNS)).verdict).toBe("violated");
      expect((await simulate(endsAt(3), RUNS)).verdict).toBe("no-failure");
    });
  });

  test("`unsynced` without a restart budget", () => {
    const node = defineNode({ name: "node", initial: () => ({ n: 0 }), durable: ["n"], unsynced: "prefix", on: {} });
    const warningsWith = (faults: object) =>
      actorSystem({ nodes: { node: [node] }, network: fifo(), faults }).oversights?.map(formatWarning);
    expect(warningsWith({})).toEqual([expect.stringContaining("`unsynced` has no effect")]);
    expect(warningsWith({ restart: 0 })).toEqual([]);
  });

  test("unless the property says that it may have no members", async () => {
    const empty = (about = {}) =>
      alwaysEach<Counter, number>(
        "p",
        () => [],
        () => violation(""),
        about,
      );
    const warningsOn = async (about?: object) =>
      (
        await check(
          modelOf(
            counter,
            empty(about),
            always("fine", () => undefined),
          ),
        )
      ).warnings;
    expect(await warningsOn()).toEqual([expect.stringContaining("property p never has a member to check")]);
    expect(await warningsOn({ mayBeEmpty: ["members"] })).toEqual([]);
  });
});

describe("a bound on a timer", () => {
  const retrying = (time: Time | undefined, { givesUp = false } = {}) => {
    const client = defineNode<{ retries: number }, never>({
      name: "client",
      initial: () => ({ retries: 0 }),
      on: {},
      timers: {
        retry: {
          after: 100,
          enabled: ({ retries }) => !givesUp || retries < 2,
          run: ({ retries }, { reached }) => (retries === 2 ? reached("retries") : { retries: retries + 1 }),
        },
      },
    });
    const lease = defineNode<{ isOver: boolean }, never>({
      name: "lease",
      initial: () => ({ isOver: false }),
      on: {},
      timers: { ends: { after: 1_000, enabled: ({ isOver }) => !isOver, run: () => ({ isOver: true }) } },
    });
    const nodes = { client: [client], lease: [lease] };
    const system = actorSystem({ nodes, network: bag({ noop: "consume" }), ...(time && { time }) });
    return modelOf(
      system,
      always("lasts", ({ nodes }) => (nodes.lease[0]?.isOver ? violation("it is over") : undefined)),
    );
  };

  test.each(ENGINES)("makes a check inconclusive if it stops time, and is listed (%s)", async (engine) => {
    const result = await check(retrying({}), { engine });
    expect(result).toMatchObject({
      verdict: "inconclusive",
      bounds: [{ name: "retries", reached: true, stopsTime: true }],
      properties: [{ status: "unknown", timeStoppedAt: ["retries"] }],
    });
    expect(textOf(result)).toContain('time: { upTo: ["retries"] }');
  });

  test.each(ENGINES)("may stop time if the model accepts that, and the pass says so (%s)", async (engine) => {
    const acceptWarnings = { "constant-field: lasts": "time stops before the lease ends" };
    const model = { ...retrying({ upTo: ["retries"] }), idle: ["lease: ends"], acceptWarnings };
    const result = await check(model, { engine });
    expect(result.verdict).toBe("held");
    expect(textOf(result)).toContain("covers runs only until time stops at the bound retries");
  });

  test("is named as the cause if a timer never fires, instead of advising `idle`", async () => {
    const text = textOf(await check(retrying({ upTo: ["retries"] }))).replace(/\s+/g, " ");
    expect(text).toContain("never enabled: lease: ends; time stops at the bound retries");
    expect(text).not.toContain("idle");
  });

  test("is not accepted by naming another bound", async () => {
    expect((await check(retrying({ upTo: ["retry"] }))).inconclusive?.kind).toBe("cut off");
  });

  test("hides a bug that appears if the node gives up instead", async () => {
    expect((await check(retrying({}, { givesUp: true }))).verdict).toBe("violated");
  });

  test("stops nothing in a system without time", async () => {
    const { bounds } = await check({ ...retrying(undefined), properties: [sometimes("starts", () => true)] });
    expect(bounds).toEqual([{ name: "retries", limit: "undeclared", reached: true }]);
  });

  test("causes a warning in a simulation", async () => {
    expect((await simulate(retrying({}), RUNS)).warnings).toContainEqual(expect.stringContaining("retries"));
  });

  test("is named by random runs instead of advising `idle`, even if it is not accepted", async () => {
    const text = textOf(await simulate(retrying({}), RUNS)).replace(/\s+/g, " ");
    expect(text).toContain("never enabled: lease: ends; time stops at the bound retries");
    expect(text).not.toContain("idle");
  });

  describe("in `schedules`", () => {
    type State = ReturnType<typeof retrying>["system"] extends System<infer Each> ? Each : never;
    const assertLeaseLasts = async (model: Checkable<State> | System<State>) => {
      const hasLasted = ({ nodes }: State) => !nodes.lease[0]?.isOver;
      const lasts = fc.property(schedules(model), ({ states }) => states.every(hasLasted));
      await fc.assert(lasts, { seed: 1, numRuns: 10 });
    };
    const noVerdict = { code: "SYN025", message: expect.stringContaining('time: { upTo: ["retries"] }') };

    test("does not let the predicate pass for a bare system", async () => {
      await expect(assertLeaseLasts(retrying({}).system)).rejects.toMatchObject(noVerdict);
    });

    test("does not let it pass if only a property accepts the bound", async () => {
      const retries = eventually<State>("retries", ({ nodes }) => nodes.client[0]?.retries === 2, {
        upTo: ["retries"],
      });
      const model = { ...retrying({}), properties: [retries], idle: ["lease: ends"] };
      await expect(assertLeaseLasts(model)).rejects.toMatchObject(noVerdict);
    });

    test("lets it pass if the system accepts the bound", async () => {
      await expect(assertLeaseLasts(retrying({ upTo: ["retries"] }).system)).resolves.toBeUndefined();
    });
  });

  describe("that only fast runs reach", () => {
    /** The walk repeats the longest fast run, in which the node counts instead of arming its timer. */
    const arming = (time: Time, { mayGoOn = [] as boolean[] } = {}) => {
      const node = defineNode<{ mode: "new" | "armed" | "counting"; count: number }, never>({
        name: "node",
        initial: () => ({ mode: "new", count: 0 }),
        on: {},
        actions: {
          begin: {
            enabled: ({ mode }) => mode === "new",
            run: (self, { choose }) => ({ ...self, mode: choose([1, 2, 3, 4]) === 1 ? "armed" : "counting" }),
          },
          count: {
            enabled: ({ mode, count }) => mode === "counting" && count < 20,
            run: (self) => ({ ...self, count: self.count + 1 }),
          },
        },
        timers: {
          retry: {
            after: 100,
            enabled: ({ mode }) => mode === "armed",
            run: (self, { choose, reached }) =>
              mayGoOn.length > 0 && choose(mayGoOn) ? { ...self, mode: "counting" } : reached("retries"),
          },
        },
      });
      const system = actorSystem({ nodes: { node: [node] }, network: bag(), time, bounds: { retries: 0 } });
      return modelOf(
        system,
        always("small", ({ nodes }) => nodes.node.every(({ count }) => count <= 20)),
      );
    };
    const FAST_RUNS = { seed: 1, runs: 8, strategy: "in-place" } as const;
    const stopsTime = expect.stringMatching(/^the bound retries .* can stop time/);

    test("causes the warning too", async () => {
      const result = await simulate({ ...arming({}), idle: ["node: retry"] }, FAST_RUNS);
      expect(result).toMatchObject({ verdict: "inconclusive", warnings: [stopsTime] });
    });

    test("causes none if the handler could have chosen otherwise", async () => {
      const model = arming({}, { mayGoOn: [true, false] });
      expect(await simulate(model, FAST_RUNS)).toMatchObject({ verdict: "no-failure" });
    });

    test("causes it if every option reaches the bound", async () => {
      const model = { ...arming({}, { mayGoOn: [false, false] }), idle: ["node: retry"] };
      expect(await simulate(model, FAST_RUNS)).toMatchObject({ verdict: "inconclusive", warnings: [stopsTime] });
    });
  });

  describe("that few runs reach", () => {
    const rolling = (sides: number, stopsAt: number) => {
      const node = defineNode<{ rolled: number }, never>({
        name: "node",
        initial: () => ({ rolled: -1 }),
        on: {},
        timers: {
          roll: {
            after: 100,
            enabled: ({ rolled }) => rolled < 0 || rolled === stopsAt,
            run: ({ rolled }, { choose, reached }) =>
              rolled < 0 ? { rolled: choose([...Array(sides).keys()]) } : reached("retries"),
          },
        },
      });
      const system = actorSystem({ nodes: { node: [node] }, network: bag(), time: {}, bounds: { retries: 0 } });
      return modelOf(
        system,
        always("small", ({ nodes }) => nodes.node.every(({ rolled }) => rolled < sides)),
      );
    };
    const STOPS_TIME = [
      'the bound retries cuts off a step that has a deadline, which can stop time for all nodes; let the node give up instead, as with `enabled` on a timer, or check only the runs until then with time: { upTo: ["retries"] }',
    ];

    test("causes the warning after the first round too", async () => {
      const warningsAfter = async (runs: number, seed: number) =>
        (await simulate(rolling(300, 7), { seed, runs, strategy: "uniform" })).warnings;
      const seed = await seedWhere(async (each) => (await warningsAfter(256, each)).length === 0);
      // The further runs all miss the bound with about one seed in 400,000.
      expect(await warningsAfter(4096, seed)).toEqual(STOPS_TIME);
    });

    test("causes it once, whichever draws of the parameters reach it", async () => {
      const simulateDraws = (isStopping: (size: number) => boolean) => {
        const model = defineModel({
          name: "sizes",
          about: "stops time for some sizes",
          parameters: { size: integer({ about: "the size", default: 0, min: 0, max: 200 }) },
          configurations: [{ name: "drawn", about: "all sizes", runs: 4, draw: { size: { min: 0, max: 200 } } }],
          build: ({ size }) => {
            const { system, properties } = rolling(2, isStopping(size) ? 1 : 2);
            return { system, properties };
          },
        });
        return simulate(model.configured("drawn"), { seed: 1, runs: 4 });
      };
      expect((await simulateDraws((size) => size % 10 === 5)).warnings).toEqual(STOPS_TIME);
      expect((await simulateDraws(() => true)).warnings).toEqual(STOPS_TIME);
    });

    test("causes none for a witness, which is only unreached", async () => {
      const model = { ...rolling(1, 0), properties: [sometimes("rolls a six", () => false)] };
      expect(await simulate(model, { seed: 1, runs: 4 })).toMatchObject({
        inconclusive: { kind: "vacuous" },
        warnings: expect.not.arrayContaining(STOPS_TIME),
      });
    });

    test("is remembered when the runs free their memory", () => {
      const runner = new RandomRunner(rolling(1, 0), { strategy: "uniform" });
      runner.play(0);
      runner.checked.clearCaches();
      expect(runner.checked.walk.system.stoppingTime?.()).toEqual(new Set(["retries"]));
    });
  });

  test("is named by random runs, in a pass and instead of advising `idle`", async () => {
    const model = retrying({ upTo: ["retries"] });
    const vacuous = textOf(await simulate(model, RUNS)).replace(/\s+/g, " ");
    expect(vacuous).toContain("never enabled: lease: ends; time stops at the bound retries");
    expect(vacuous).not.toContain("idle");
    const acceptWarnings = { "constant-field: lasts": "time stops before the lease ends" };
    const pass = await simulate({ ...model, idle: ["lease: ends"], acceptWarnings }, RUNS);
    expect(pass.verdict).toBe("no-failure");
    const extent = "covers runs only until time stops at the bound retries";
    expect(textOf(pass)).toContain(extent);
    const outcomes = [{ name: "model", result: pass, failures: [], retried: [] }];
    const run = { tool: "synod", exitCode: 0, seconds: 0, outcomes, left: [], error: undefined };
    expect(createJunitReport(run).files?.["check.junit.xml"]).toContain(extent);
  });
});

describe("a pass of random runs with drawn timing assumptions", () => {
  const simulateDraws = (times: readonly Time[]) => {
    const node = defineNode<{ hasRung: boolean }, never>({
      name: "node",
      initial: () => ({ hasRung: false }),
      on: {},
      timers: { ring: { after: 100, enabled: ({ hasRung }) => !hasRung, run: () => ({ hasRung: true }) } },
    });
    const range = { min: 0, max: times.length - 1 };
    const model = defineModel({
      name: "alarm",
      about: "has other assumptions in each draw",
      parameters: { nth: integer({ about: "the index of the assumptions", default: 0, ...range }) },
      configurations: [{ name: "drawn", about: "all assumptions", runs: 256, draw: { nth: range } }],
      build: ({ nth }) => {
        const system = actorSystem({ nodes: { node: [node] }, network: bag(), time: times[nth] ?? {} });
        const { properties } = modelOf(
          system,
          sometimes("rings", ({ nodes }) => nodes.node.some(({ hasRung }) => hasRung)),
        );
        return { system, properties };
      },
    });
    return simulate(model.configured("drawn"), { seed: 1, runs: 256 });
  };

  test("states the highest limits of any draw", async () => {
    const result = await simulateDraws([
      { drift: 0.02, delay: 5 },
      { drift: 0.01, delay: 30, upTo: ["retries"] },
    ]);
    expect(result.assumptions).toEqual({ drift: 0.02, delay: 30, pause: 0, upTo: ["retries"] });
  });

  test("states no limit that some draw lacks", async () => {
    expect((await simulateDraws([{ delay: 5 }, {}])).assumptions).toEqual({ drift: 0, pause: 0 });
  });
});

describe("endsOnlyWhen", () => {
  type Ask = { readonly type: "ask" };
  const client = defineNode<{ isAnswered: boolean }, { readonly type: "reply" }>({
    name: "client",
    initial: () => ({ isAnswered: false }),
    start: (_, { send }) => send("server 0", { type: "ask" } as never),
    on: { reply: () => ({ isAnswered: true }) },
  });
  const serving = (isBuggy: boolean, idle: object, more: object) => {
    const server = defineNode<{ isReady: boolean }, Ask>({
      name: "server",
      initial: () => ({ isReady: !isBuggy }),
      on: { ask: ({ isReady }, _, { from, send }) => void (isReady && send(from, { type: "reply" } as never)) },
      ...(isBuggy && { actions: { boot: { enabled: ({ isReady }) => !isReady, run: () => ({ isReady: true }) } } }),
      ...idle,
    });
    return modelOf(
      actorSystem({ nodes: { client: [client], server: [server] }, network: fifo(), ...more }),
      endsOnlyWhen("answered", ({ nodes }) => nodes.client[0]?.isAnswered === true),
    );
  };
  const syncs = { run: (_: unknown, { sync }: { sync: () => void }) => sync() };

  describe.each([
    ["a timer that only restarts", { timers: { flush: { after: 100, run() {} } } }, { time: {} }],
    [
      "a timer that only syncs",
      { durable: ["isReady"], unsynced: "prefix", timers: { flush: { after: 100, ...syncs } } },
      { time: {}, faults: { restart: 0 } },
    ],
  ])("behind %s", (_, idle, more) => {
    test.each(ENGINES)("finds a deadlock, and accepts a proper end (%s)", async (engine) => {
      const { properties } = await check(serving(true, idle, more), { engine });
      expect(properties[0]?.counterexample?.steps).toHaveLength(2);
      const fine = await check(serving(false, idle, more), { engine });
      expect(fine.properties).toEqual([expect.objectContaining({ status: "held" })]);
      expect(fine.properties[0]?.hasNoEnds).toBeUndefined();
    });

    test("finds a deadlock in random runs", async () => {
      expect((await simulate(serving(true, idle, more), RUNS)).verdict).toBe("violated");
    });
  });

  test.each(ENGINES)("finds a deadlock behind a timer that repeats an ignored message (%s)", async (engine) => {
    const asker = defineNode<object, never>({
      name: "asker",
      initial: () => ({}),
      on: {},
      timers: { resends: { after: 100, run: (_, { send }) => send("deaf 0", { type: "ask" } as never) } },
    });
    const deaf = defineNode<object, Ask>({ name: "deaf", initial: () => ({}), on: { ask() {} } });
    const system = actorSystem({ nodes: { asker: [asker], deaf: [deaf] }, network: set(), time: {} });
    expect(
      (
        await check(
          modelOf(
            system,
            endsOnlyWhen("answered", () => false),
          ),
          { engine },
        )
      ).verdict,
    ).toBe("violated");
  });

  test.each(ENGINES)("says so if it has examined no state (%s)", async (engine) => {
    const endless = transitionSystem<Counter>({
      initial: { n: 0 },
      actions: [{ name: "flip", reads: ["n"], next: ({ n }) => ({ n: 1 - n }) }],
    });
    const never = endsOnlyWhen<Counter>("never", () => false);
    expect(textOf(await check(modelOf(endless, never), { engine }))).toContain("no state is terminal");
  });
});

test("a simulation that never triggers a leadsTo is vacuous, as the check is", async () => {
  const from = (n: number) =>
    modelOf(
      counter,
      leadsTo<Counter>(
        "grows",
        (state) => state.n === n,
        (state) => state.n === 3,
      ),
    );
  const vacuous = { kind: "vacuous", witnesses: ["grows"] };
  expect((await check(from(9))).inconclusive).toMatchObject(vacuous);
  expect((await simulate(from(9), RUNS)).inconclusive).toMatchObject(vacuous);
  expect((await simulate(from(1), RUNS)).verdict).toBe("no-failure");
});

describe("a refinement", () => {
  const specification = transitionSystem<{ n: number; isLost: boolean }>({
    initial: { n: 0, isLost: false },
    actions: [{ name: "add", reads: ["n"], next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) }],
  });
  const refining = (about = {}) =>
    modelOf(
      counter,
      refines("counts", specification, ({ n }: Counter) => ({ n, isLost: false }), about),
    );

  test.each(ENGINES)("is in doubt if a variable is constant (%s)", async (engine) => {
    const result = await check(refining(), { engine });
    expect(result).toMatchObject(IN_DOUBT);
    expect(result.warnings).toEqual([expect.stringContaining("the mapping of counts never changes isLost")]);
  });

  test("passes if the variable is declared constant, and says that it covers safety only", async () => {
    const result = await check(refining({ constant: ["isLost"] }));
    expect(result.warnings).toEqual([]);
    expect(textOf(result)).toContain("✓ counts safety only");
  });
});

describe("strict mode", () => {
  const commented = (most: number) =>
    modelOf(
      counter,
      always<Counter>("small", ({ n }) => (n > most ? violation("too large") : undefined), { note: "" } as object),
    );
  const refused = expect.objectContaining({ code: "SYN007", message: expect.stringContaining("unknown field note") });

  test("turns a warning into an error", async () => {
    expect(await check(commented(3))).toMatchObject({ ...IN_DOUBT, warnings: [expect.any(String)] });
    await expect(check(commented(3), { strict: true })).rejects.toThrow(refused);
    await expect(simulate(commented(3), { ...RUNS, strict: true })).rejects.toThrow(refused);
    await expect(expect(commented(3)).toHold([], { strict: true })).rejects.toThrow("unknown field note");
  });

  test("does not hide a violation", async () => {
    expect((await check(commented(2), { strict: true })).verdict).toBe("violated");
  });
});
