// A random run proves a liveness violation if it terminates or closes a fair loop without reaching the goal. Random
// runs can never prove that a liveness property holds.

import { endsOnlyWhen, eventually, simulate, transitionSystem, violation } from "synod";
import { expect, test } from "vitest";
import { IndependentRuns } from "../../../src/random/simulate/independent-runs.ts";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { key } from "../../fixtures/key.ts";
import { isKept } from "../../oracle/liveness.ts";
import { type Arrow, FAIRNESS, type Graph, modelOf } from "../../search/analysis/liveness/graphs.ts";
import { knownGraphs } from "../../search/analysis/liveness/known-graphs.ts";

const broken = async (settings: Parameters<typeof key>[0]) => {
  const { verdict, failures } = await simulate(key(settings), { seed: 1, runs: 60, depth: 200 });
  const { property, loop = -1, steps = [] } = failures[0]?.counterexample ?? {};
  return { verdict, property, ends: loop === steps.length };
};

test("a looping run shows that a LIFO queue starves a guest", async () => {
  expect(await broken({ serves: "last" })).toEqual({ verdict: "violated", property: "the-first-gets-in", ends: false });
});

test("a run that may stop shows that a key can be kept forever", async () => {
  expect(await broken({ returns: false })).toEqual({ verdict: "violated", property: "the-first-gets-in", ends: true });
});

test("the violations in a run do not depend on earlier runs", () => {
  const { system, properties } = key({ serves: "last" });
  const runs = new IndependentRuns({ system, properties }, { strategy: "uniform", depth: 200 });
  const lengths = [1, 1, 2, 1].map((seed) => {
    runs.play(seed);
    return runs.runner.failures.map(({ schedule }) => schedule.steps.length);
  });
  expect(lengths[0]).toHaveLength(1);
  expect([lengths[1], lengths[3]]).toEqual([lengths[0], lengths[0]]);
});

test("reports no failure for a liveness property that holds", async () => {
  const { verdict, failures, properties } = await simulate(key({}), { seed: 1, runs: 60, depth: 200 });
  expect({ verdict, failures }).toEqual({ verdict: "no-failure", failures: [] });
  expect(properties).toMatchObject([{ name: "the-first-gets-in", kind: "eventually", status: "no-failure" }]);
});

test("on small graphs, random runs violate exactly the properties that do not hold", async () => {
  const wrong: string[] = [];
  for (const graph of knownGraphs as readonly Graph[])
    for (const fairness of FAIRNESS) {
      const { failures } = await simulate(modelOf(graph, fairness), { seed: 1, runs: 12, depth: 100 });
      if ((failures.length === 0) !== isKept(graph, fairness)) wrong.push(`${fairness} ${JSON.stringify(graph)}`);
    }
  expect(wrong).toEqual([]);
});

test("a cycle is not a violation if a fair step stays enabled, even if the run took that step earlier", () => {
  type State = { readonly done: number; readonly isOn: boolean };
  const system = transitionSystem<State>({
    initial: { done: 0, isOn: false },
    actions: [
      { name: "blink", reads: ["isOn"], next: ({ isOn }) => ({ isOn: !isOn }) },
      { name: "work", reads: ["done"], next: ({ done }) => (done < 3 ? { done: done + 1 } : undefined) },
    ],
  });
  const properties = [eventually<State>("finishes", ({ done }) => done === 3)];
  // `simulate` would reject an invented violation when it replays it.
  const runner = new RandomRunner({ system, properties }, { seed: 1, strategy: "uniform", depth: 50 });
  for (let run = 0; run < 50; run++) runner.play(run);
  expect(runner.failures).toEqual([]);
});

test("reports a deadlocked run with the `missing` evidence", async () => {
  const steps: Arrow[] = [[0, "a", 1]];
  const { system } = modelOf({ steps, promise: "eventually", goal: [1] }, "weak");
  const ends = endsOnlyWhen<{ readonly at: number }>("ends-at-2", ({ at }) => at === 2, {
    missing: ({ at }) => violation(`it is at ${at}`),
  });
  const { failures } = await simulate(
    { name: "stuck", parameters: {}, system, properties: [ends] },
    { seed: 1, runs: 1 },
  );
  expect(failures[0]?.counterexample.evidence.message).toBe("no step is enabled: it is at 1");
});
