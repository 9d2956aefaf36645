// Random runs let faults last, aim crashes at steps that can tear, and notice rare states.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  defineNode,
  derived,
  type HandlerContext,
  type Message,
  schedules,
  simulate,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { replay } from "../../../src/modelling/trace/replay.ts";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { resolveSchedule } from "../../../src/random/walk/resolve-schedule.ts";
import { toValues } from "../../../src/random/walk/step.ts";
import { expectSchedulesToFind } from "./default-schedules.ts";
import { modelOf } from "./faulty-models.ts";

/** A backup takes over after so many heartbeats of silence, but the primary never steps down. */
function failover(beats: number, faults: object): Checkable {
  type Message = { readonly type: "heartbeat" };
  type Backup = { role: "new" | "backup" | "primary" };
  const primary = defineNode<object, Message>({
    name: "primary",
    initial: () => ({}),
    timers: { heartbeat: { after: 100, run: (_, { broadcast }) => broadcast("backup", { type: "heartbeat" }) } },
    on: {},
  });
  const backup = defineNode<Backup, Message>({
    name: "backup",
    initial: () => ({ role: "new" }),
    timers: {
      takeOver: { after: 100 * beats, enabled: ({ role }) => role === "backup", run: () => ({ role: "primary" }) },
    },
    on: {
      heartbeat(self, _, { resetTimer }) {
        self.role = "backup";
        resetTimer("takeOver");
      },
    },
  });
  const nodes = { primary: [primary], backup: [backup, backup] };
  const system = actorSystem({ nodes, network: bag({ noop: "consume" }), time: { delay: 20 }, faults });
  const onePrimary = always<{ nodes: { backup: readonly Backup[] } }>("one-primary", ({ nodes }) =>
    nodes.backup.some(({ role }) => role === "primary") ? violation("a backup has taken over") : undefined,
  );
  return modelOf("failover", system, onePrimary);
}

describe("a partition outlasts a timeout", () => {
  test.each([3, 20, 200])("of %i heartbeats within 50 runs", async (beats) => {
    expect((await simulate(failover(beats, { partition: 1 }), { seed: 1, runs: 50 })).verdict).toBe("violated");
  });

  test("in more steps than the depth, since heartbeats do not count", async () => {
    const { failures } = await simulate(failover(200, { partition: 1 }), { seed: 1, runs: 100, depth: 50 });
    expect(failures[0]?.counterexample.steps.length).toBeGreaterThan(200);
  });

  test("but not beyond a depth that is given to schedules", async () => {
    const model = failover(200, { partition: 1 });
    const options = { strategy: "guided", depth: 50 };
    expect(() => schedules(model, options)).toThrow("never enabled: backup: takeOver");
    const runs = schedules({ ...model, idle: ["backup: takeOver"] }, options);
    await fc.assert(
      fc.property(runs, ({ events }) => events.length <= 50),
      { seed: 1, numRuns: 10 },
    );
  });
});

test("runs that wait during pauses and partitions replay with their times", () => {
  const { system } = failover(10, { partition: 1, pause: 1, loss: 1 });
  const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy: "guided" });
  const ends = Array.from({ length: 20 }, (_, run) => {
    runner.play(run);
    const { initial, steps } = resolveSchedule(system, runner.schedule);
    return replay(system, initial, steps).steps.at(-1)?.at ?? 0;
  });
  expect(Math.max(...ends)).toBeGreaterThanOrEqual(1000);
});

test("a crash favours the one step that it can tear over many that it cannot", () => {
  type Store = { first: number; second: number };
  const idle = Array.from({ length: 20 }, (_, at) => [
    `sync ${at}`,
    { run: (_: Store, { sync }: HandlerContext<Message>) => sync() },
  ]);
  const store = defineNode<Store, never>({
    name: "store",
    initial: () => ({ first: 0, second: 0 }),
    durable: ["first", "second"],
    unsynced: "prefix",
    on: {},
    actions: {
      ...Object.fromEntries(idle),
      write: {
        run(self, { sync }) {
          self.first++;
          for (let left = 3; left > 0; left--) sync();
          self.second++;
          sync();
        },
      },
    },
  });
  const system = actorSystem({ nodes: { store: [store] }, network: bag({ noop: "consume" }), faults: { restart: 1 } });
  const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy: "uniform", depth: 100 });
  const torn = Array.from({ length: 200 }, (_, run) => {
    runner.play(run);
    const { first, second } = toValues(runner.checked.walk.cells)[0] as Store;
    return first !== second;
  });
  // Four of the 27 outcomes of a crash tear the write.
  expect(torn.filter(Boolean).length).toBeGreaterThan(0.22 * 200);
});

test("a partition outlasts a timeout that is a count of ticks", async () => {
  type Message = { readonly type: "heartbeat" };
  const primary = defineNode<object, Message>({
    name: "primary",
    initial: () => ({}),
    timers: { heartbeat: { after: 100, run: (_, { broadcast }) => broadcast("backup", { type: "heartbeat" }) } },
    on: {},
  });
  const backup = defineNode<{ missed: number }, Message>({
    name: "backup",
    initial: () => ({ missed: 0 }),
    timers: { tick: { after: 100, run: ({ missed }) => ({ missed: missed + 1 }) } },
    on: { heartbeat: () => ({ missed: 0 }) },
  });
  const nodes = { primary: [primary], backup: [backup] };
  const network = bag({ noop: "consume" });
  const system = actorSystem({ nodes, network, time: { delay: 20 }, faults: { partition: 1 } });
  const patient = always<{ nodes: { backup: readonly { missed: number }[] } }>("patient", ({ nodes }) =>
    nodes.backup.some(({ missed }) => missed === 30) ? violation("the backup takes over") : undefined,
  );
  expect((await simulate(modelOf("ticks", system, patient), { seed: 1, runs: 50 })).verdict).toBe("violated");
});

test("schedules finds decides-without-own-vote for most seeds with its default settings", () =>
  expectSchedulesToFind("decides-without-own-vote", [21, 22, 23, 24, 25, 26, 27]));

test("random runs compute a derived number about once for each source", async () => {
  const sources: string[] = [];
  const totalIn = derived((history: readonly number[]) => {
    sources.push(history.join());
    return history.reduce((sum, each) => sum + each, 0);
  });
  type State = { readonly history: readonly number[] };
  const system = transitionSystem<State>({
    initial: { history: [] },
    actions: [1, 2, 3].map((amount) => ({
      name: `add ${amount}`,
      reads: ["history"],
      next: ({ history }: State) => (history.length < 30 ? { history: [...history, amount] } : undefined),
    })),
  });
  const bounded = always<State>("bounded", (state) => (totalIn(state, "history") > 90 ? violation("high") : undefined));
  await simulate(modelOf("sums", system, bounded), { seed: 1, runs: 100, strategy: "uniform" });
  expect(sources.length / new Set(sources).size).toBeLessThan(1.7);
});
