// Long runs in a large state space end far from the shortest counterexample.

import { actorSystem, always, bag, defineNode, scenario, shrink, transitionSystem, violation } from "synod";
import { expect, test } from "vitest";
import { WorkAllowance } from "../../../src/base/allowance.ts";
import { CandidateRunner, STEP_WORK } from "../../../src/random/shrink/candidate-runner.ts";
import { lowerNumbers } from "../../../src/random/shrink/lower-numbers.ts";
import { shrinkRun } from "../../../src/random/shrink/shrink.ts";
import { modelOf } from "../../support/model-of.ts";
import { model, property } from "./long-walk.ts";

/** Server 1 is elected, and then discards a vote. Server 0 could have done the same without an election. */
const WITH_AN_ELECTION = `
  server 1 timeout
  server 1 -> server 2 prepare
  server 2 -> server 1 promise
  client 0 -> server 1 request number 1
  client 0 -> server 1 request number 2
  server 1 -> server 2 accept epoch 1, slot 0
  server 2 -> server 1 accepted
  server 1 take a snapshot
  server 1 -> server 2 accept epoch 1, slot 1`;

test("removes an unnecessary election", async () => {
  const { steps } = scenario(model.system, WITH_AN_ELECTION);
  expect((await shrink(model, { property, initial: 0, steps }))?.steps).toHaveLength(8);
});

/** Returns limits that allow so many steps, which are far too few to try every chunk of a run. */
const limitSteps = (steps: number) => ({ allowance: new WorkAllowance(STEP_WORK * steps) });

test("removes many unrelated actions at once", async () => {
  type Counters = Record<string, number>;
  const names = Array.from({ length: 21 }, (_, at) => `v${at}`);
  const system = transitionSystem<Counters>({
    initial: Object.fromEntries(names.map((name) => [name, 0])),
    actions: names.map((name) => ({ name, reads: [name], next: (state) => ({ [name]: (state[name] ?? 0) + 1 }) })),
  });
  const fits = always<Counters>("fits", ({ v0 = 0 }) => (v0 < 100 ? undefined : violation("overflow")));
  const round = names.slice(1).map((name) => `${name}\nv0\n`);
  const { steps } = scenario(system, round.join("").repeat(5));
  const shrunk = await shrinkRun(modelOf(system, fits), { property: "fits", initial: 0, steps }, limitSteps(3000));
  expect(shrunk?.steps).toHaveLength(100);
});

test("removes an unrelated node, an unrelated action, and the surplus of a needed one", async () => {
  type Counter = { count: number; noise: number };
  const counter = defineNode<Counter, { type: "none" }>({
    name: "counter",
    initial: () => ({ count: 0, noise: 0 }),
    on: {},
    actions: { tick: { run: (self) => void self.count++ }, hum: { run: (self) => void self.noise++ } },
  });
  const system = actorSystem({ nodes: { counter: [counter, counter, counter] }, network: bag({ noop: "consume" }) });
  const fits = always<{ nodes: { counter: readonly Counter[] } }>("fits", ({ nodes }) =>
    [120, 101].some((limit, at) => (nodes.counter[at]?.count ?? 0) < limit) ? undefined : violation("overflow"),
  );
  const round = "counter 2 tick\ncounter 0 hum\ncounter 1 tick\ncounter 1 tick\ncounter 0 tick\n";
  const { steps } = scenario(system, round.repeat(120));
  const shrunk = await shrinkRun(modelOf(system, fits), { property: "fits", initial: 0, steps }, limitSteps(50_000));
  expect(shrunk?.steps).toHaveLength(221);
});

test("renumbers the nodes of a large role without trying every pair", () => {
  const voter = defineNode<{ hasVoted: boolean }, never>({
    name: "voter",
    initial: () => ({ hasVoted: false }),
    on: {},
    actions: { vote: { enabled: ({ hasVoted }) => !hasVoted, run: () => ({ hasVoted: true }) } },
  });
  const system = actorSystem({
    nodes: { voter: Array.from({ length: 60 }, () => voter) },
    network: bag({ noop: "leave" }),
  });
  const few = always<{ nodes: { voter: readonly { hasVoted: boolean }[] } }>("few", ({ nodes }) =>
    nodes.voter.filter(({ hasVoted }) => hasVoted).length < 12 ? undefined : violation("twelve votes"),
  );
  const { steps } = scenario(system, Array.from({ length: 12 }, (_, at) => `voter ${5 * at + 4} vote`).join("\n"));
  const runs = new CandidateRunner(system, [few], 0);
  const voters = lowerNumbers(runs, runs.internSteps(steps)).map(({ event }) => "node" in event && event.node);
  expect(new Set(voters)).toEqual(new Set(Array.from({ length: 12 }, (_, at) => `voter ${at}`)));
  expect(runs.tries).toBeLessThan(1000);
});
