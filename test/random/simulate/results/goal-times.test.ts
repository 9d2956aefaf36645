// Random runs report how long it took to reach a goal, counting only the waits that ended in the goal.
import * as fc from "fast-check";
import { type Eventual, eventually, leadsTo, simulate, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { mergeGoalTimes, summariseGoalTimes } from "../../../../src/random/simulate/results/result.ts";
import { key } from "../../../fixtures/key.ts";

interface Place {
  readonly at: number;
}

/** Simulates runs that count from 0 to 9 and then either stop or wrap around forever. */
async function timesOf(promise: Eventual<Place>, { depth = 30, isRing = false } = {}) {
  const next = ({ at }: Place) => (at < 9 ? { at: at + 1 } : isRing ? { at: 0 } : undefined);
  const system = transitionSystem<Place>({ initial: { at: 0 }, actions: [{ name: "go on", reads: ["at"], next }] });
  const model = { name: "line", parameters: {}, system, properties: [promise] };
  const { properties, verdict } = await simulate(model, { seed: 1, runs: 2, depth, strategy: "uniform" });
  return { verdict, ...properties[0]?.goalTimes };
}

const isAt =
  (...places: number[]) =>
  (place: Place) =>
    places.includes(place.at);

test("measures the steps from the trigger to the goal", async () => {
  expect(await timesOf(eventually("seven", isAt(7)))).toEqual({ verdict: "no-failure", met: [[7, 2]], open: 0 });
  expect(await timesOf(leadsTo("seven", isAt(3, 4), isAt(7)))).toMatchObject({ met: [[4, 2]], open: 0 });
  expect(await timesOf(eventually("zero", isAt(0)))).toMatchObject({ met: [[0, 2]], open: 0 });
});

test("a run can have several waits, including one that is still open at its end", async () => {
  const promise = leadsTo("seven", isAt(3), isAt(7));
  expect(await timesOf(promise, { isRing: true, depth: 25 })).toMatchObject({ met: [[4, 4]], open: 2 });
});

test("records no time for a wait that is cut off or exempted", async () => {
  expect(await timesOf(eventually("seven", isAt(7)), { depth: 5 })).toMatchObject({ met: [], open: 2 });
  expect(await timesOf(eventually("seven", isAt(7), { unless: isAt(5) }))).toMatchObject({ met: [], open: 0 });
});

test("reports no times for a violated property", async () => {
  expect(await timesOf(eventually("ten", isAt(10)))).toEqual({ verdict: "violated" });
  const { properties } = await simulate(key({ serves: "last" }), { seed: 1, runs: 60 });
  expect(properties[0]).not.toHaveProperty("goalTimes");
});

test("histogram statistics match those of a sorted array", async () => {
  const lists = fc.array(fc.array(fc.nat(12)), { maxLength: 4 });
  const exact = fc.property(lists, (parts) => {
    const sorted = parts.flat().sort((a, b) => a - b);
    const of = (share: number) => sorted[Math.ceil(share * sorted.length) - 1];
    const counted = mergeGoalTimes(parts.map((part) => ({ met: part.map((steps) => [steps, 1] as const), open: 1 })));
    expect(counted.open).toBe(parts.length);
    expect(summariseGoalTimes(counted)).toEqual(
      sorted.length === 0
        ? undefined
        : { waits: sorted.length, median: of(0.5), nineOfTen: of(0.9), longest: sorted.at(-1) },
    );
  });
  await fc.assert(exact, { seed: 1 });
});
