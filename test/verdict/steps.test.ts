// A step has been exercised if any configuration of the check has run its handler, with or without an effect.
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  type Configuration,
  check,
  defineModel,
  defineNode,
  type Faults,
  fifo,
  integer,
  type Network,
  type NodeDefinition,
  simulate,
  violation,
} from "synod";
import { schedules } from "synod/fast-check";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { checkWithin } from "../../src/check/check.ts";
import { mergeShardResults } from "../../src/random/simulate/results/conclusion.ts";
import { TEST_LAYOUT } from "../../src/report/parts/layout.ts";
import { renderPassSummary } from "../../src/report/passes.ts";
import { findLostStep } from "../../src/tools/mutants/routine-check.ts";
import { createLedger } from "../../src/verdict/ledger.ts";
import { concludeJob } from "../../src/verdict/verdict.ts";

type Counter = { count: number };
type Message = { type: "ack" } | { type: "reject"; reason: string };
type Parts = Partial<NodeDefinition<Counter, Message>>;
type State = { readonly nodes: { readonly counter: readonly Counter[] } };

const createBound = (name: string) =>
  always<State>(name, ({ nodes }) => (nodes.counter.some(({ count }) => count > 9) ? violation("high") : undefined));
const bounded = createBound("bounded");

/** A counter that ignores the acknowledgement of each of its counts. */
function buildCounter(parts: Parts, { most = 2, network = fifo() as Network, faults = {} as Faults } = {}): Checkable {
  const counter = defineNode<Counter, Message>({
    name: "counter",
    initial: () => ({ count: 0 }),
    ...parts,
    on: { ack() {}, ...parts.on },
    actions: {
      count: {
        enabled: ({ count }) => count < most,
        run(self, context) {
          self.count++;
          context.send(context.self, { type: "ack" });
        },
      },
      ...parts.actions,
    },
  });
  const system = actorSystem({ nodes: { counter: [counter] }, network, faults });
  return { name: "counter", parameters: {}, system, properties: [bounded] };
}

describe.each([
  ["the explicit search", (model: Checkable) => check(model, { engine: "explicit" })],
  ["a reduced search", (model: Checkable) => check(model, { reduce: true })],
  ["diagrams", (model: Checkable) => check(model, { engine: "diagrams" })],
  ["random runs", (model: Checkable) => simulate(model, { seed: 1, runs: 16 })],
])("in %s", (_, examine) => {
  const listMissed = async (model: Checkable) => {
    const { inconclusive } = await examine(model);
    return inconclusive?.kind === "vacuous" ? inconclusive.actions : inconclusive;
  };

  test.each([
    ["stays in flight", bag({ noop: "leave" })],
    ["is consumed", bag({ noop: "consume" })],
    ["is in order", fifo()],
  ])("a handler has run if it ignores a message that %s", async (_, network) => {
    expect(await listMissed(buildCounter({}, { network }))).toBeUndefined();
  });

  test("so has a timer without an effect, unless its budget is 0", async () => {
    const timers = { tick: { run() {} } };
    expect(await listMissed(buildCounter({ timers }, { faults: { timeout: 1 } }))).toBeUndefined();
    expect(await listMissed(buildCounter({ timers }, { faults: { timeout: 0 } }))).toEqual(["counter: tick"]);
  });

  test("a crash that loses nothing needs no declaration", async () => {
    expect(await listMissed(buildCounter({ durable: ["count"] }, { faults: { restart: 1 } }))).toBeUndefined();
  });

  test("a handler that never runs is vacuous, unless it only throws", async () => {
    const defensive: Parts["on"] = {
      reject(_self, { reason }) {
        throw new Error(reason);
      },
    };
    const conditional: Parts["on"] = {
      reject(self, { reason }) {
        if (self.count > 0) {
          throw new Error(reason);
        }
      },
    };
    expect(await listMissed(buildCounter({ on: defensive }))).toBeUndefined();
    expect(await listMissed(buildCounter({ on: conditional }))).toEqual(["counter: reject"]);
  });
});

/** The counter can be reset once it has reached `resetAt`. It counts to 2 in `small`, and to 4 in `large`. */
function defineCounter(resetAt: number, large: Pick<Configuration, "full" | "runs"> = {}, idle: string[] = []) {
  const actions: Parts["actions"] = { reset: { enabled: ({ count }) => count === resetAt, run() {} } };
  return defineModel({
    name: "counter",
    about: "",
    parameters: { most: integer({ default: 2, about: "the last count" }) },
    configurations: [
      { name: "small", about: "" },
      { name: "large", about: "", set: { most: 4 }, ...large },
    ],
    build: ({ most }) => ({ system: buildCounter({ actions }, { most }).system, properties: [bounded], idle }),
  });
}

describe("a step that a configuration never runs", () => {
  const vacuous = { verdict: "inconclusive", inconclusive: { kind: "vacuous", actions: ["counter: reset"] } };

  test("passes if another configuration runs it", async () => {
    for (const model of [defineCounter(4), defineCounter(4, { runs: 4 })]) {
      expect(await check(model.configured("small"))).toMatchObject({ verdict: "held" });
      expect(await simulate(model.configured("small"), { seed: 1, runs: 4 })).toMatchObject({ asExpected: true });
      expect(() => schedules(model.configured("small"))).not.toThrow();
      await expect(model).toHold(createBound("added"));
    }
  });

  test("is vacuous if none does", async () => {
    const model = defineCounter(5);
    expect(await check(model.configured("small"))).toMatchObject(vacuous);
    expect(await simulate(model.configured("small"), { seed: 1, runs: 4 })).toMatchObject(vacuous);
    expect(() => schedules(model.configured("small"))).toThrow("never enabled: counter: reset");
    await expect(expect(model).toHold()).rejects.toThrow("never enabled: counter: reset");
  });

  test("is vacuous if only a configuration outside the check does", async () => {
    expect(await check(defineCounter(4, { full: true }).configured("small"))).toMatchObject(vacuous);
    expect(await check(defineCounter(4)({ most: 3 }))).toMatchObject(vacuous);
    const { system } = defineCounter(5)();
    expect(await check({ ...defineCounter(4).configured("small"), system })).toMatchObject(vacuous);
  });

  test.each([
    [4, { asExpected: true }],
    [5, vacuous],
  ])("is left to the merged shards of all configurations (%i)", async (resetAt, expected) => {
    const simulateInShards = async (name: string) => {
      const model = defineCounter(resetAt).configured(name);
      const runShard = (part: number) => simulate(model, { seed: 1, runs: 64, shard: { part, of: 2 } });
      const result = mergeShardResults([await runShard(1), await runShard(2)]);
      return { result, ledger: createLedger(result) };
    };
    const members = [await simulateInShards("small"), await simulateInShards("large")];
    expect(concludeJob(members, { isWhole: true }).results).toMatchObject([expected, expected]);
  });

  test("catches a mutant only if no configuration runs it any more", async () => {
    const checkAll = (resetAt: number) =>
      Promise.all(["small", "large"].map((name) => checkWithin(defineCounter(resetAt).configured(name), {})));
    const findFailure = async (resetAt: number) => {
      const bases = new Map((await checkAll(resetAt)).map(({ name, basis }) => [name, basis]));
      return findLostStep({ bases }, await checkAll(2));
    };
    expect(await findFailure(4)).toBeUndefined();
    expect(await findFailure(5)).toMatchObject({ kind: "vacuous", by: "counter: reset" });
  });

  test("is listed by the pass if it is declared idle", async () => {
    const model = defineCounter(5, {}, ["counter: reset"]).configured("small");
    for (const result of [await check(model), await simulate(model, { seed: 1, runs: 4 })]) {
      expect(result.idle).toEqual(["counter: reset"]);
      expect(renderPassSummary([result], TEST_LAYOUT)).toContain("declared `idle`, and never ran: counter: reset");
    }
  });
});
