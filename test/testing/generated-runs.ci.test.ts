// What one value of `schedules` is: how much work it takes, and what its verdict covers.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  defineModel,
  defineNode,
  integer,
  schedules,
  simulate,
  transitionSystem,
  violation,
} from "synod";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { modelOf } from "../support/model-of.ts";
import { detailsOf } from "../support/run-details.ts";
import { seeds } from "../support/seeds.ts";

type Counters = { readonly nodes: { readonly counter: readonly { readonly count: number }[] } };

/** Counts to a limit, one step at a time. */
function createCounter(limit: number, onStep = () => {}) {
  const counter = defineNode<{ count: number }, never>({
    name: "counter",
    initial: () => ({ count: 0 }),
    on: {},
    actions: {
      count: {
        enabled: ({ count }) => count < limit,
        run(self) {
          onStep();
          self.count++;
        },
      },
    },
  });
  return actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "consume" }) });
}

const avoid = (name: string, bad: number) =>
  always<Counters>(name, ({ nodes }) => (nodes.counter[0]?.count === bad ? violation("a bad count") : undefined));

test("`holds` is true of the states, even for a lemma that fast runs only sample", async () => {
  const lemma = { ...avoid("lemma", 58), role: "auxiliary" as const };
  const model = modelOf(createCounter(60), avoid("bounded", 61), lemma);
  // With `runSeed` there are no preliminary runs, which would find the violation for all values.
  for (const runSeed of seeds(12)) {
    const [run] = await fc.sample(schedules(model, { runSeed }), { numRuns: 1 });
    expect(run).toMatchObject({ holds: false, failure: { property: "lemma" }, states: { length: 59 } });
  }
});

test("a failure of the preliminary runs fails a test of a single value", async () => {
  const next = () => Array.from({ length: 40 }, (_, at) => ({ drawn: at + 1 }));
  const system = transitionSystem({ initial: { drawn: 0 }, actions: [{ name: "draw", reads: [], next }] });
  const right = always<{ drawn: number }>("right", ({ drawn }) => (drawn === 17 ? violation("wrong") : undefined));
  const runs = schedules(modelOf(system, right), { depth: 1, strategy: "uniform" });
  const property = fc.property(runs, ({ holds }) => holds);
  for (const seed of seeds(10)) expect((await detailsOf(property, { seed, numRuns: 1 })).failed).toBe(true);
});

describe("inside `chain`", () => {
  test("a model gets no simulation of its own", async () => {
    let steps = 0;
    const createRuns = (limit: number) =>
      schedules(
        createCounter(limit, () => void steps++),
        { strategy: "uniform" },
      );
    await fc.sample(fc.constant(5).chain(createRuns), { seed: 1, numRuns: 1 });
    const stepsInChain = steps;
    steps = 0;
    await fc.sample(createRuns(5), { seed: 1, numRuns: 1 });
    expect(stepsInChain).toBeLessThan(steps);
  });

  test("a trivial model neither fails the test nor stops shrinking", async () => {
    const runs = fc.nat(9).chain((limit) => schedules(modelOf(createCounter(limit), avoid("low", 3))));
    const property = fc.property(runs, ({ holds }) => holds);
    const { counterexample, counterexamplePath } = await detailsOf(property, { seed: 1 });
    expect(counterexample?.[0].events).toHaveLength(3);
    const again = await detailsOf(property, { seed: 1, path: counterexamplePath ?? "", endOnFailure: true });
    expect(again.counterexample?.[0].events).toEqual(counterexample?.[0].events);
  });
});

describe("a property that only some draws have", () => {
  const drawn = defineModel({
    name: "counter",
    about: "a counter with a limit",
    parameters: { limit: integer({ default: 2, min: 1, max: 9, about: "the highest count" }) },
    configurations: [{ name: "drawn", about: "any limit", draw: { limit: [2, 5] }, runs: 10 }],
    build: ({ limit }) => ({
      system: createCounter(limit),
      properties: [avoid("bounded", limit + 1), ...(limit > 2 ? [avoid("low", 4)] : [])],
    }),
  }).configured("drawn");

  test("is removed with all the others", async () => {
    const runs = await fc.sample(schedules({ ...drawn, properties: [] }), { seed: 1, numRuns: 10 });
    expect(runs.map(({ failure }) => failure)).toEqual(runs.map(() => undefined));
    expect(Math.max(...runs.map(({ events }) => events.length))).toBe(5);
  });

  test("stays if the others are replaced", async () => {
    const replaced = { ...drawn, properties: [avoid("mine", 9)] };
    expect((await simulate(replaced, { seed: 1 })).verdict).toBe("violated");
  });

  test("is checked by default, and if it is the only one named", async () => {
    expect((await simulate(drawn, { seed: 1 })).verdict).toBe("violated");
    await expect(expect(drawn).toHold("low")).rejects.toThrow("a bad count");
  });
});
