// The kill matrix of a shipped model.
import { type Model, simulate } from "synod";
import { expect, test } from "vitest";
import { leaderElection } from "../../../models/leader-election/index.ts";
import { metAtRandom, mutantsOf } from "../../../src/mutants/seeded/seeded.ts";
import { ROUND } from "../../../src/simulate/runner.ts";

const signal = new AbortController().signal;

test("each seed needs as many runs as a standalone simulation, and the median is reported", async () => {
  const mutant = mutantsOf(leaderElection as unknown as Model).find(
    ({ name }) => name === "leader-election/timeout-reset-by-rival",
  );
  if (mutant === undefined) throw new Error("the bug has another name");
  const model = mutant.build();
  const properties = model.properties.filter(({ name }) => name === mutant.expected);
  const alone: number[] = [];
  for (let seed = 1; seed <= 9; seed++)
    alone.push((await simulate({ ...model, properties }, { seed, runs: 20_000 })).failures[0]?.run ?? 0);
  const median = alone.toSorted((a, b) => a - b)[4] as number;
  expect(median).toBeGreaterThan(ROUND);
  // The measurement ends with the round of the median, so the slowest seeds do not have to finish.
  const within = Math.ceil(median / ROUND) * ROUND;
  const met = alone.filter((runs) => runs <= within).length;
  expect(met).toBeLessThan(9);
  expect(await metAtRandom(mutant, { seeds: 9, runs: 20_000 }, signal)).toMatchObject({ runs: median, within, met });
});
