// An effect of a strategy that is too small to show with one seed.
import { simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { seeds } from "../../seeds.ts";

test("novelty covers more states than uniform in the same number of runs", async () => {
  const model = basicPaxos.configured("three-epochs");
  const states = async (strategy: string) => {
    let sum = 0;
    for (const seed of seeds(12)) sum += (await simulate(model, { seed, runs: 512, strategy })).coverage.states;
    return sum;
  };
  // The gain is about 4 %, and varies by as much between seeds.
  expect(await states("novelty")).toBeGreaterThan(await states("uniform"));
});
