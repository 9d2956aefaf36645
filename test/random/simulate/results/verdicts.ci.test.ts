// A simulation can report a violation or that no run failed, but never that a property holds.

import {
  always,
  type Checkable,
  leadsTo,
  type Property,
  possible,
  simulate,
  sometimes,
  step,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../../models/basic-paxos/index.ts";
import { tickingClock } from "../../../support/clock.ts";
import { evaluateAtEnd, replay } from "../../../support/steps.ts";

interface State {
  readonly at: number;
}

const system = transitionSystem<State>({
  initial: [{ at: 0 }, { at: 1 }],
  actions: [
    { name: "count", reads: ["at"], next: ({ at }) => (at < 5 ? { at: at + 1 } : undefined) },
    { name: "jump", reads: ["at"], next: ({ at }) => (at === 2 ? { at: 5 } : undefined) },
  ],
});

function simulated(properties: readonly Property<State>[], more: Partial<Checkable<State>> = {}, runs = 100) {
  return simulate({ name: "counter", parameters: {}, system, properties, ...more }, { seed: 1, runs });
}

const reaches = (goal: number) => sometimes<State>(`reaches ${goal}`, ({ at }) => at === goal);
const below = (limit: number) =>
  always<State>(`below ${limit}`, ({ at }) => (at < limit ? undefined : violation(`at ${at}`)));
const oneByOne = step<State>("one by one", (before, after) =>
  after.at <= before.at + 1 ? undefined : violation(`from ${before.at} to ${after.at}`),
);

test("reports no-failure when no run fails", async () => {
  const result = await simulated([below(6), reaches(5)]);
  expect(result).toMatchObject({ verdict: "no-failure", asExpected: true, runs: 100, cut: 0, failures: [] });
  expect(result.witnesses).toMatchObject([{ name: "reaches 5", about: "", run: 1 }]);
});

test("stops at the first failure, which replays through the reducers", async () => {
  const { verdict, failures, runs } = await simulated([below(4), reaches(5)]);
  expect(verdict).toBe("violated");
  expect(failures).toHaveLength(1);
  const [failure] = failures;
  const { property, initial, steps, evidence } = failure?.counterexample ?? {};
  expect(failure?.run).toBe(runs);
  expect(property).toBe("below 4");
  const again = replay(system.fresh(), initial ?? -1, steps ?? []);
  expect(evaluateAtEnd(system, below(4), again)).toEqual(evidence);
});

test("a step property violation fails the run that takes the step", async () => {
  const { failures } = await simulated([oneByOne]);
  const { steps = [], evidence } = failures[0]?.counterexample ?? {};
  expect(steps.at(-1)?.event).toMatchObject({ action: "jump" });
  expect(evidence?.message).toBe("from 2 to 5");
});

test("a violation in an initial state is a failure with no steps", async () => {
  const result = await simulated([below(0)]);
  expect(result).toMatchObject({ verdict: "violated", runs: 1, failures: [{ counterexample: { steps: [] } }] });
});

test("refuses a model whose properties no run can check", async () => {
  const returns = possible<State>("returns", ({ at }) => at === 0);
  await expect(simulated([returns, reaches(5)])).rejects.toMatchObject({ code: "SYN025" });
  expect(await simulated([returns, below(6)])).toMatchObject({ verdict: "no-failure" });
});

test("an unreached witness makes the simulation vacuous", async () => {
  // A wrong pass would throw, since the verdict is compared with the record of what was checked.
  const result = await simulated([below(6), reaches(7)]).catch(String);
  expect(result).toMatchObject({
    verdict: "inconclusive",
    asExpected: false,
    inconclusive: { kind: "vacuous", witnesses: ["reaches 7"], actions: [] },
  });
});

test("a liveness property that no run triggers makes the simulation vacuous", async () => {
  const endsAfter = (from: number) =>
    leadsTo<State>(
      "ends",
      ({ at }) => at === from,
      ({ at }) => at === 5,
    );
  expect(await simulated([endsAfter(7)])).toMatchObject({ inconclusive: { kind: "vacuous", witnesses: ["ends"] } });
  expect(await simulated([endsAfter(2)])).toMatchObject({ verdict: "no-failure" });
});

test("a never-enabled action makes the simulation vacuous unless it is declared idle", async () => {
  const never = { name: "never", reads: ["at"] as const, next: () => undefined };
  const idler = transitionSystem<State>({ initial: { at: 0 }, actions: [never] });
  expect(await simulated([], { system: idler })).toMatchObject({
    inconclusive: { kind: "vacuous", actions: ["never"] },
  });
  expect(await simulated([], { system: idler, idle: ["never"] })).toMatchObject({ verdict: "no-failure" });
  expect(await simulated([], { idle: ["jump"] })).toMatchObject({ verdict: "no-failure", notIdle: ["jump"] });
});

test("continues past other violations to find the expected one, and reports all of them", async () => {
  const result = await simulated([below(3), oneByOne], { expect: { violates: "one by one" } });
  expect(result).toMatchObject({ verdict: "violated", asExpected: true, expected: "one by one" });
  expect(result.failures.map(({ counterexample }) => counterexample.property).sort()).toEqual([
    "below 3",
    "one by one",
  ]);
});

test("is inconclusive if the expected violation is not found", async () => {
  const result = await simulated([below(6)], { expect: { violates: "below 6" } });
  expect(result).toMatchObject({
    verdict: "inconclusive",
    asExpected: false,
    inconclusive: { kind: "missed", property: "below 6" },
  });
});

test("counts runs that are cut off at the depth limit", async () => {
  const endless = transitionSystem<State>({
    initial: { at: 0 },
    actions: [{ name: "turn", reads: ["at"], next: ({ at }) => ({ at: (at + 1) % 3 }) }],
  });
  const model = { name: "wheel", parameters: {}, system: endless, properties: [] };
  expect(await simulate(model, { seed: 1, runs: 5, depth: 20, strategy: "uniform" })).toMatchObject({
    cut: 5,
    steps: 100,
  });
});

test("ends a run when only stuttering steps remain", async () => {
  const stuttering = transitionSystem<State>({
    initial: { at: 0 },
    actions: [
      { name: "stay", reads: ["at"], next: ({ at }) => ({ at }) },
      { name: "go", reads: ["at"], next: ({ at }) => (at < 3 ? { at: at + 1 } : undefined) },
    ],
  });
  const model = { name: "stays", parameters: {}, system: stuttering, properties: [reaches(3)] };
  const result = await simulate(model, { seed: 1, runs: 50, strategy: "uniform" });
  expect(result).toMatchObject({ verdict: "no-failure", cut: 0 });
  expect(result.steps).toBeGreaterThanOrEqual(50 * 4);
  expect(result.steps).toBeLessThan(50 * 12);
});

test("the time limit makes the result inconclusive only if a number of runs was requested", async () => {
  const model = { name: "counter", parameters: {}, system, properties: [reaches(5)] };
  tickingClock(0.1);
  expect(await simulate(model, { seed: 1, runs: 10_000_000, time: 0.2 })).toMatchObject({
    verdict: "inconclusive",
    inconclusive: { kind: "limit", limit: "time" },
  });
  expect(await simulate(model, { seed: 1, time: 0.2 })).toMatchObject({ verdict: "no-failure" });
});

test("an interrupt stops the simulation and reports the coverage so far", async () => {
  const stop = new AbortController();
  const result = await simulate(basicPaxos(), {
    seed: 1,
    runs: 10_000_000,
    signal: stop.signal,
    onProgress: ({ runs }) => runs > 100 && stop.abort(),
  });
  expect(result).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "limit", limit: "interrupted" } });
  expect(result.runs).toBeGreaterThan(100);
  expect(result.coverage.states).toBeGreaterThan(100);
});

test("stops at the memory limit", async () => {
  expect(await simulate(basicPaxos(), { seed: 1, runs: 1_000_000, maxMemory: 1 })).toMatchObject({
    inconclusive: { kind: "limit", limit: "memory" },
  });
});

test("rejects an invalid seed, strategy or depth", async () => {
  await expect(simulate(basicPaxos(), { seed: 1, depth: 1e6 })).rejects.toMatchObject({ code: "SYN004" });
  await expect(simulate(basicPaxos(), { seed: 1, depth: 0 })).rejects.toMatchObject({ code: "SYN004" });
  await expect(simulate(basicPaxos(), { seed: -1 })).rejects.toMatchObject({ code: "SYN004" });
  await expect(simulate(basicPaxos(), { seed: 1, strategy: "lucky" })).rejects.toMatchObject({ code: "SYN004" });
});

test("abandons a run at the time limit and reports no verdict", async () => {
  const slow = transitionSystem<{ readonly n: number }>({
    initial: { n: 0 },
    actions: [
      {
        name: "wait",
        reads: ["n"],
        next: ({ n }) => {
          let waited = 0;
          while (waited < 3e7) waited++;
          return { n: n + waited / 3e7 };
        },
      },
    ],
  });
  const model = { name: "slow", parameters: {}, system: slow, properties: [] };
  const result = await simulate(model, { seed: 1, time: 0.2 });
  const inconclusive = { kind: "limit", limit: "time" };
  expect(result).toMatchObject({ runs: 0, steps: 0, verdict: "inconclusive", inconclusive });
});
