// Longer series of the comparisons in test/differential/. New cases are the job of `npm run fuzz`.
import fc from "fast-check";
import { test } from "vitest";
import { comparisonOf, kinds } from "../differential/kinds.ts";

test.each(Object.keys(kinds))("%s", async (kind) => {
  // `npm test` uses seed 1. Shrinking takes minutes, so it is left to `npm run fuzz -- --seed 2 KIND`.
  await fc.assert(comparisonOf(kind), { numRuns: 40, seed: 2, endOnFailure: true });
});
