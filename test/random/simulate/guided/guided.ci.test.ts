// Guided runs continue from unusual states. They reach what independent runs do not, in every kind of model.
import * as fc from "fast-check";
import { always, type Checkable, schedules, simulate, transitionSystem, violation } from "synod";
import { describe, expect, test } from "vitest";
import { combinationLock } from "../../../fixtures/combination-lock.ts";
import { detailsOf } from "../../../support/run-details.ts";
import { seedWhere } from "../../../support/seeds.ts";

const verdictOf = async (model: Checkable, strategy: string, runs: number) =>
  (await simulate(model, { seed: 1, strategy, runs })).verdict;

describe("guided runs find", () => {
  test("the end of a chain of unlikely steps in a transition system", async () => {
    expect(await verdictOf(combinationLock() as Checkable, "uniform", 500)).toBe("no-failure");
    // Half of the seeds need about 100 runs, and one in ten over 1,000.
    expect(await verdictOf(combinationLock() as Checkable, "portfolio", 4000)).toBe("violated");
  });

  test("a bug at the end of a long path on which no state is unusual", async () => {
    const next = ({ count }: { count: number }) => ({ count: count + 1 });
    const system = transitionSystem({ initial: { count: 0 }, actions: [{ name: "add", reads: ["count"], next }] });
    const low = always<{ count: number }>("low", ({ count }) => (count === 200 ? violation("too high") : undefined));
    const model = { name: "counter", parameters: {}, system, properties: [low] };
    expect(await verdictOf(model as Checkable, "guided", 1)).toBe("violated");
  });
});

test("schedules offers guided runs, and the seed and the path reproduce their failure", async () => {
  const checked = (options: Pick<fc.Parameters, "seed" | "path" | "endOnFailure">, strategy = "guided") =>
    detailsOf(
      fc.property(schedules(combinationLock(), { strategy }), ({ holds }) => holds),
      { numRuns: 20, ...options },
    );
  const seed = await seedWhere(async (seed) => (await checked({ seed, endOnFailure: true })).failed, 20);
  const first = await checked({ seed });
  expect(first.counterexample?.[0].events).toHaveLength(12);
  const again = await checked({ seed: first.seed, path: first.counterexamplePath ?? "", endOnFailure: true });
  expect(again.counterexample?.[0].events).toEqual(first.counterexample?.[0].events);
  expect((await checked({ seed }, "uniform")).failed).toBe(false);
});
