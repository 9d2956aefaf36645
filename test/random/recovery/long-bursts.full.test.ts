// A workload that goes on without timers is one long burst, which the fault-free runs of a search must share.
import { actorSystem, bag, check, defineNode, recovers, scenario } from "synod";
import { expect, test } from "vitest";
import { createFaultFreeTally, runWithTally } from "../../../src/modelling/define/fault-free-tally.ts";
import { modelOf } from "../../support/model-of.ts";
import type { StateOf } from "./clusters.ts";

type Next = { readonly type: "next" };

/** A node counts to `length` by sending itself messages, and an observer counts along. A timer resends a lost one. */
function createWorkload(length: number) {
  const counter = defineNode<{ count: number }, Next, Next>({
    name: "counter",
    initial: () => ({ count: 0 }),
    start: (_, { self, send }) => send(self, { type: "next" }),
    on: {
      next(state, next, { self, send, record }) {
        if (state.count === length) return;
        state.count++;
        record(next);
        send(self, next);
      },
    },
    timers: {
      retry: { enabled: ({ count }) => count < length, run: (_, { self, send }) => send(self, { type: "next" }) },
    },
  });
  return actorSystem({
    nodes: { counter: [counter] },
    network: bag({ noop: "consume" }),
    faults: { timeout: 0 },
    observers: { seen: { initial: 0, observe: (seen: number) => seen + 1 } },
  });
}

type Workload = StateOf<ReturnType<typeof createWorkload>>;

/** Returns the work of the fault-free runs from every tenth state of a workload. */
function measureWork(length: number, options: { readonly inFlight?: "lost" }): number {
  const system = createWorkload(length);
  const property = recovers<Workload>("done", ({ observed }) => observed.seen === length, options);
  const { states } = scenario(system, "counter 0 -> counter 0 next\n".repeat(length));
  const tally = createFaultFreeTally("verdicts");
  runWithTally(tally, () => {
    for (const state of states.filter((_, at) => at % 10 === 0)) expect(property.check(state)).toBeUndefined();
  });
  return tally.work;
}

test.each([{}, { inFlight: "lost" } as const])("the work grows linearly with the workload, with %j", (options) => {
  expect(measureWork(1500, options)).toBeLessThan(7 * measureWork(300, options));
});

test("a goal counts even if it is true in only one state of a long burst", () => {
  const system = createWorkload(500);
  expect(
    recovers<Workload>("passes", ({ observed }) => observed.seen === 333).check(scenario(system, "").end),
  ).toBeUndefined();
});

test("a workload that outlasts the deadline is a violation", async () => {
  const done = recovers<Workload>("done", ({ observed }) => observed.seen === 1000, { within: 2, inFlight: "lost" });
  expect((await check(modelOf(createWorkload(1000), done))).properties[0]).toMatchObject({
    counterexample: { steps: [], evidence: { details: { isStuckForGood: false } } },
  });
});
