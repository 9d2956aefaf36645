// The distributions of the random numbers. exact-runs.ci.test.ts pins their sequence.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { deriveRunSeed, Random } from "../../../src/random/walk/random.ts";

test("below returns every number in its range and no others", async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 20 }), (seed, count) => {
      const random = new Random(seed);
      const drawn = new Set(Array.from({ length: 50 * count }, () => random.below(count)));
      expect([...drawn].sort((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, number) => number));
    }),
    { numRuns: 50, seed: 1 },
  );
});

test("magnitude returns each order of magnitude about equally often", () => {
  const random = new Random(7);
  const drawn = Array.from({ length: 4000 }, () => random.magnitude(8));
  expect(Math.min(...drawn)).toBe(1);
  expect(Math.max(...drawn)).toBeLessThanOrEqual(256);
  expect(drawn.filter((number) => number <= 16).length).toBeGreaterThan(2000);
  expect(drawn.filter((number) => number > 128).length).toBeGreaterThan(150);
});

test("each run of a simulation gets a different seed", () => {
  const seeds = new Set(Array.from({ length: 100_000 }, (_, run) => deriveRunSeed(1, run)));
  expect(seeds.size).toBe(100_000);
});

test("consecutive seeds give uniformly distributed first numbers", () => {
  const first = Array.from({ length: 1000 }, (_, seed) => new Random(seed).below(10));
  const counts = Array.from({ length: 10 }, (_, digit) => first.filter((each) => each === digit).length);
  for (const count of counts) expect(Math.abs(count - 100)).toBeLessThan(40);
});
