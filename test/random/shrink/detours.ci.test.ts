// Runs that are long because they go round in circles, or take the long way to a state.
import * as fc from "fast-check";
import { type Run, schedules, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { WorkAllowance } from "../../../src/base/allowance.ts";
import { shrinkRun } from "../../../src/random/shrink/shrink.ts";
import { detailsOf } from "../../support/run-details.ts";
import { seedWhere } from "../../support/seeds.ts";
import { blinking, runOf } from "./blinking.ts";

interface Track {
  readonly place: number;
}

test("the parts between equal states are cut out even if there is no time for anything else", async () => {
  const shrunk = await shrinkRun(blinking(50), runOf(50, ["blink", "blink", "count"]), { time: 1e-9 });
  expect(shrunk).toMatchObject({ before: 150, steps: { length: 50 }, stoppedBy: "time" });
});

test("the search gets its turn before delta debugging has spent the budget on a long run", async () => {
  const shrunk = await shrinkRun(blinking(600), runOf(600, ["blink", "count"]), { allowance: new WorkAllowance(1e6) });
  expect(shrunk).toMatchObject({ before: 1200, steps: { length: 600 }, isShortest: true });
});

test("delta debugging continues if the search finds nothing", async () => {
  const effort = { time: 1e6, maxStates: 1, isQuick: true };
  const shrunk = await shrinkRun(blinking(150), runOf(150, ["blink", "count"]), effort);
  expect(shrunk).toMatchObject({ steps: { length: 150 }, isShortest: false });
});

test("a run that fails the test's own predicate shrinks to a shortest run to its last state", async () => {
  // Random runs hardly ever jump, since that works only in the initial state.
  const steps = Array.from({ length: 20 }, (_, way) => ({
    name: "step",
    args: { way },
    reads: ["place"] as const,
    next: ({ place }: Track) => ({ place: place + 1 }),
  }));
  const jump = {
    name: "jump",
    reads: ["place"] as const,
    next: ({ place }: Track) => (place === 0 ? { place: 5 } : undefined),
  };
  const track = transitionSystem<Track>({ initial: { place: 0 }, actions: [...steps, jump] });
  const runsWith = (runSeed: number) => schedules(track, { strategy: "uniform", depth: 10, runSeed });
  const omitsJump = async (seed: number) =>
    (await fc.sample(runsWith(seed), { numRuns: 1 }))[0]?.states[1]?.place === 1;
  const runs = runsWith(await seedWhere(omitsJump, 10));
  const lengths: number[] = [];
  const isNear = ({ states, events }: Run<Track>) => {
    if (states.every(({ place }) => place < 6)) return true;
    lengths.push(events.length);
    return false;
  };
  await detailsOf(fc.property(runs, isNear), { seed: 1 });
  expect(lengths.slice(-2)).toEqual([6, 2]);
});
