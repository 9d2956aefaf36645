// `eventuallyAlways` requires a goal to become true and stay true, in searches, random runs and replays.

import {
  type AboutEventual,
  actorSystem,
  alwaysEventually,
  bag,
  check,
  defineNode,
  eventuallyAlways,
  over,
  simulate,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { evaluateAtEnd, replay } from "../../../../src/modelling/trace/replay.ts";
import { isKept } from "../../../oracle/liveness.ts";
import { type Arrow, FAIRNESS, type Graph, modelOf } from "./graphs.ts";
import { compareRandomGraphs, lastingGraph, tracked } from "./random-graphs.ts";

const RUNS = { seed: 1, runs: 12, depth: 60 };

const lasting = (goal: readonly number[], ...steps: readonly Arrow[]): Graph => ({
  promise: "eventuallyAlways",
  goal,
  steps,
});

const flapping = lasting([1], [0, "elect", 1], [1, "depose", 0]);

test("a leadership that flaps satisfies alwaysEventually, but not eventuallyAlways", async () => {
  expect(await tracked({ ...flapping, promise: "alwaysEventually" }, "weak")).toMatchObject({ status: "held" });
  expect(await tracked(flapping, "weak")).toMatchObject({
    status: "violated",
    counterexample: { loop: 0, evidence: { message: "this loop repeats forever, and the goal does not stay true" } },
  });
});

test("a goal may be lost before it lasts, and a loop within the goal needs no fairness", async () => {
  const settling = lasting([0, 2, 3], [0, "depose", 1], [1, "elect", 2], [2, "beat", 3], [3, "beat", 2], [3, "end", 4]);
  const result = await tracked({ ...settling, goal: [0, 2, 3, 4] }, "strong");
  expect(result).toMatchObject({ status: "held", restsOn: ["elect"] });
});

test("a run that ends after it has lost the goal is a violation", async () => {
  const { counterexample } = await tracked(lasting([0], [0, "depose", 1]), "nothing");
  expect(counterexample).toMatchObject({ loop: 1, evidence: { message: "no step is enabled, and the goal is false" } });
});

test("only strong fairness ends the flapping if the way out is not always enabled", async () => {
  const graph = lasting([1, 2], ...flapping.steps, [1, "settle", 2]);
  expect([(await tracked(graph, "weak")).status, (await tracked(graph, "strong")).status]).toEqual([
    "violated",
    "held",
  ]);
});

test("verdicts and loop lengths match the naive algorithm on random graphs", () =>
  compareRandomGraphs(40, lastingGraph));

test("random runs find a loop that passes through the goal, even if the goal is seen through a view", async () => {
  const model = modelOf(flapping, "weak");
  const properties = over(({ at }: { readonly at: number }) => at, [eventuallyAlways("kept", (at) => at === 1)]);
  const { failures } = await simulate({ ...model, properties }, RUNS);
  expect(failures.map(({ counterexample }) => [counterexample.loop, counterexample.steps.length])).toEqual([[0, 2]]);
});

test("random runs violate exactly the persistent goals that do not hold on random graphs", async () => {
  const wrong: string[] = [];
  for (const graph of Array.from({ length: 15 }, (_, seed) => lastingGraph(seed)))
    for (const fairness of FAIRNESS) {
      const { failures } = await simulate(modelOf(graph, fairness), RUNS);
      if ((failures.length === 0) !== isKept(graph, fairness)) wrong.push(`${fairness} ${JSON.stringify(graph)}`);
    }
  expect(wrong).toEqual([]);
});

test("a replayed loop is a violation if any of its states lacks the goal, and names that state", async () => {
  const { system } = modelOf(flapping, "weak");
  const { counterexample } = await tracked({ ...flapping, promise: "eventually", goal: [] }, "weak");
  const { steps = [] } = counterexample ?? {};
  // This loop begins and ends in state 1.
  const run = replay(system, 0, [...steps, ...steps.slice(0, 1)], 1);
  const missing = ({ at }: { readonly at: number }) => violation(`in state ${at}`);
  const messageOf = (create: typeof eventuallyAlways, goal: readonly number[]) =>
    evaluateAtEnd(
      system,
      create("kept", ({ at }) => goal.includes(at), { missing }),
      run,
    )?.message;
  expect(messageOf(eventuallyAlways, [1])).toEqual(expect.stringMatching(/does not stay true: in state 0$/));
  expect(messageOf(eventuallyAlways, [0, 1])).toBeUndefined();
  expect(messageOf(alwaysEventually, [1])).toBeUndefined();
});

type Server = { terms: number; isLeader: boolean };
type View = { readonly nodes: { readonly server: readonly Readonly<Server>[] } };

/** A server elects itself, and a timer deposes it. The timeout budget runs out while it leads for the second time. */
async function deposed(isTimerFair: boolean, about: AboutEventual<View> = {}) {
  const server = defineNode<Server, { readonly type: "none" }>({
    name: "server",
    initial: () => ({ terms: 0, isLeader: false }),
    actions: {
      elect: {
        fair: true,
        enabled: ({ isLeader }) => !isLeader,
        run: (self) => void Object.assign(self, { terms: self.terms + 1, isLeader: true }),
      },
    },
    timers: {
      depose: {
        fair: isTimerFair,
        enabled: ({ isLeader }) => isLeader,
        run: (self) => void Object.assign(self, { isLeader: false }),
      },
    },
    on: { none: () => {} },
  });
  const system = actorSystem({ nodes: { server: [server] }, network: bag({ noop: "leave" }), faults: { timeout: 1 } });
  const stays = eventuallyAlways<View>("stays", ({ nodes }) => nodes.server[0]?.isLeader === true, about);
  return (await check({ name: "deposed", parameters: {}, system, properties: [stays] })).properties[0];
}

test("a bound leaves the property undecided even where the goal holds", async () => {
  const cutOff = { bounds: ["timeout budget"], steps: 3, goalHolds: true };
  expect(await deposed(true)).toMatchObject({ status: "unknown", cutOff });
});

test("upTo and unless exempt a run that stops at a bound", async () => {
  expect(await deposed(false, { upTo: ["timeout budget"] })).toMatchObject({ status: "held" });
  const unless = ({ nodes }: View) => nodes.server[0]?.terms === 2;
  expect(await deposed(false, { unless })).toMatchObject({ status: "held" });
});

test("the property is vacuous if every run flaps until it is exempt", async () => {
  const vacuous = { status: "unknown", saysNothing: expect.stringContaining("every run would") };
  expect(await deposed(true, { upTo: ["timeout budget"] })).toMatchObject(vacuous);
  expect(await deposed(true, { unless: ({ nodes }) => nodes.server[0]?.terms === 2 })).toMatchObject(vacuous);
});
