// In-place runs take the same steps as the checked walk, and leave every verdict to it.
import fc from "fast-check";
import { actorSystem, always, bag, check, defineNode, fifo, schedules, set, simulate, step, violation } from "synod";
import { expect, test } from "vitest";
import { paxos } from "../../../models/paxos/index.ts";
import { inPlaceText } from "../../../src/report/in-place.ts";
import { heuristicsWithout } from "../../../src/simulate/heuristics.ts";
import { merged } from "../../../src/simulate/results/conclusion.ts";
import { ROUND, Runner } from "../../../src/simulate/runner.ts";
import { compareInPlace } from "../../differential/in-place-runs.ts";
import { modelOf } from "../../model-of.ts";

type Peer = { log: number[]; copy: number[]; seen: Map<number, { times: number }>; mark?: number | undefined };
type Log = { type: "log"; log: number[] };
type View = { nodes: { peer: readonly Peer[] } };

/** Its handlers have the habits that go wrong on mutable objects, unless those are copied. */
function peers({ network = bag({ noop: "leave" }), onLog = (_: Peer) => {}, padding = 0, timeouts = 9 } = {}) {
  const peer = defineNode<Peer, Log, { length: number }>({
    name: "peer",
    initial: () => ({ log: [], copy: [], seen: new Map(), padding: new Array(padding).fill(0) }),
    durable: ["log"],
    timers: {
      append: {
        run(self, { broadcast, index }) {
          self.log.push(index);
          broadcast("peer", { type: "log", log: self.log });
        },
      },
    },
    actions: {
      alias: { run: (self) => void Object.assign(self, { copy: self.log, mark: undefined }) },
    },
    on: {
      log(self, { log }, { record, choose }) {
        onLog(self);
        if (log.length < self.log.length) return;
        const seen = self.seen.get(log.length);
        if (seen === undefined) self.seen.set(log.length, { times: 1 });
        else seen.times++;
        self.log = log;
        if (log.length === 2) self.mark = choose([1, 2]);
        record({ length: log.length });
      },
    },
  });
  const lengths = {
    initial: new Set<object>(),
    observe: (old: Set<object>, event: object) => new Set([...old, event]),
  };
  const faults = { timeout: timeouts, restart: 2, ...(network.kind !== "set" && { loss: 2, duplication: 2 }) };
  return actorSystem({ nodes: { peer: [peer, peer, peer] }, network, faults, observers: { lengths } });
}

const shorterThan = (limit: number) =>
  always<View>("short", ({ nodes }) =>
    nodes.peer.some(({ log }) => log.length >= limit) ? violation("long") : undefined,
  );
const remembers = step<View>("remembers", (before, after) =>
  (after.nodes.peer[1]?.seen.size ?? 0) < (before.nodes.peer[1]?.seen.size ?? 0) ? violation("forgot") : undefined,
);
const large = (onLog?: (self: Peer) => void) =>
  modelOf(peers({ padding: 50, timeouts: 20, ...(onLog && { onLog }) }), shorterThan(50));

/** The walk passes a proxy, a draft or an audit's copy. Only in place is the state the same plain object again. */
function onlyInPlace(misbehave: (self: Peer) => void) {
  const known = new WeakSet<object>();
  return (self: Peer) => {
    if (known.has(self.seen)) misbehave(self);
    known.add(self.seen);
  };
}
const overflowing = () => large(onlyInPlace((self) => void Object.assign(self, { log: new Array(50).fill(0) })));

test.each([
  ["bag", bag({ noop: "leave" }), "duplicate"],
  ["consuming bag", bag({ noop: "consume" }), "duplicate"],
  ["fifo", fifo(), "lose"],
  ["set", set(), "deliver"],
])("every step agrees with the walk, on a %s", (_, network, kind) => {
  const system = peers({ network });
  const quiet = always<ReturnType<typeof system.state>>("quiet", (state) =>
    state.network.ofType("log").length > 4 ? violation("busy") : undefined,
  );
  const few = always<ReturnType<typeof system.state>>("few", ({ observed }) =>
    observed.lengths.size > 2 ? violation("many lengths") : undefined,
  );
  const seen = compareInPlace(modelOf(system, shorterThan(3), remembers, quiet, few), 1, { runs: 60 });
  expect([...seen]).toEqual(expect.arrayContaining([kind, "restart", "short", "remembers", "quiet"]));
});

test("steady runs have every fault, and agree with the walk", () => {
  const seen = compareInPlace(modelOf(peers()), 1, { runs: 60, depth: 40, onlySteady: true });
  expect([...seen]).toEqual(expect.arrayContaining(["timeout", "act", "restart", "lose", "duplicate"]));
});

test("Paxos takes the same steps in place", () => {
  expect(compareInPlace(paxos.configured("large"), 1, { runs: 4, depth: 60 })).toContain("timeout");
});

test("a pass counts the in-place runs apart, and they leave the other runs as they are", async () => {
  const result = await simulate(large(), { seed: 1, runs: 6 });
  const without = new Runner(large(), { seed: 1, heuristics: heuristicsWithout("episodes,inPlaceWaves") });
  for (let run = 0; run < 6; run++) without.play(run);
  expect(result.runs).toBe(6);
  expect(without.inPlaceTotals.runs).toBe(0);
  expect(result.steps - (result.inPlace?.steps ?? 0)).toBe(without.checked.steps);
  expect(inPlaceText(result)).toMatch(/^plus \d+ in-place runs \(.* of the steps\), checked for invariants only$/);
});

test("a small model gets none", async () => {
  const result = await simulate(modelOf(peers({ timeouts: 1 }), shorterThan(9)), { seed: 1, runs: 20 });
  expect(result.inPlace).toBeUndefined();
});

test("a round has the same in-place runs after other rounds", () => {
  const [first, second] = [[], [0, 1, 2, 3]].map((earlier) => {
    const runner = new Runner(large(), { seed: 1, audit: "none" });
    for (const run of earlier) runner.play(run);
    const { steps } = runner.inPlaceTotals;
    for (let run = ROUND; run < ROUND + 6; run++) runner.play(run);
    return runner.inPlaceTotals.steps - steps;
  });
  expect(first).toBeGreaterThan(0);
  expect(second).toBe(first);
});

test("a violation in place is reported with its trace and its strategy", async () => {
  const { failures } = await simulate(modelOf(peers(), shorterThan(6)), { seed: 1, runs: 1, strategy: "in-place" });
  expect(failures).toMatchObject([{ run: 1, strategy: "in-place", counterexample: { property: "short" } }]);
});

test.each([
  ["throws", () => JSON.parse(""), "SYN010"],
  ["stores an invalid value", (self: Peer) => Object.assign(self, { copy: [Number.NaN] }), "SYN012"],
])("a handler that %s in place fails with its run", async (_, misbehave, code) => {
  const model = large((self) => void (self.log.length > 5 && misbehave(self)));
  await expect(simulate(model, { seed: 1, runs: 1, strategy: "in-place" })).rejects.toMatchObject({
    code,
    run: { random: { strategy: "in-place" } },
  });
});

test("a limit stops a batch within a run", () => {
  let steps = 0;
  const runner = new Runner(large(), { strategy: "in-place", isOver: () => ++steps >= 300 });
  expect([runner.play(0), steps]).toEqual(["left", 300]);
});

test("a suspect run that does not replay is a warning, in any shard", async () => {
  const unconfirmed = expect.objectContaining({ name: "unconfirmed-run", subject: "short" });
  const first = await simulate(large(), { seed: 1, runs: 1, shard: { part: 1, of: 2 } });
  const second = await simulate(overflowing(), { seed: 1, runs: ROUND + 6, shard: { part: 2, of: 2 } });
  expect(second.failures).toEqual([]);
  expect(second.namedWarnings).toContainEqual(unconfirmed);
  expect(merged([first, second]).namedWarnings).toContainEqual(unconfirmed);
});

test("a property whose run does not replay leaves the others their in-place runs", async () => {
  const { inPlace } = await simulate(overflowing(), { seed: 1, runs: 5, strategy: "in-place" });
  expect(inPlace?.runs).toBeGreaterThan(10);
});

test("a limit that strikes while a failure is being confirmed does not lose it", () => {
  const isOver = () => runner.checked.steps > 0;
  const runner: Runner<View> = new Runner<View>(modelOf(peers(), shorterThan(2)), { strategy: "in-place", isOver });
  expect(runner.play(0)).toBe("violated");
});

test("a check reports a suspect run that does not replay", async () => {
  const stop = new AbortController();
  const { namedWarnings } = await check(overflowing(), {
    signal: stop.signal,
    onProgress: ({ guided }) => void ((guided?.runs ?? 0) > 8 && stop.abort()),
  });
  expect(namedWarnings?.map(({ name }) => name)).toContain("unconfirmed-run");
});

test("strict schedules fail on a suspect run that does not replay", () => {
  const runs = schedules(overflowing(), { strict: true });
  expect(() => fc.sample(runs, { seed: 1, numRuns: 400 })).toThrow("[unconfirmed-run: short]");
});

test("guided runs say when they are cut off", async () => {
  const { cut } = await simulate(large(), { seed: 1, runs: 3, depth: 3, strategy: "guided" });
  expect(cut).toBe(3);
});

test("an unknown heuristic is refused", () => {
  expect(() => heuristicsWithout("forgottenStates,sweep")).toThrow('there is no heuristic "sweep"');
});
