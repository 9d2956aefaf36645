// On random definitions, the search with decision diagrams must agree with the explicit search.
import fc from "fast-check";
import { test, vi } from "vitest";
import { isFull } from "../full.ts";
import { kinds } from "./kinds.ts";

vi.setConfig({ testTimeout: isFull ? 3_600_000 : 1_000_000 });

/** The number of cases of each kind in the default suite and in the full suite. */
test.each<[kind: keyof typeof kinds, cases: number, full: number]>([
  ["diagrams of actors", 4, 3_000],
  ["diagrams of transition systems", 4, 3_000],
  ["diagrams of extended nodes", 5, 2_000],
  ["diagrams of unions", 3, 1_000],
  ["diagrams and terminal states", 3, 1_000],
  ["derived values and exceptions", 2, 2_000],
])("%s", async (kind, cases, full) => {
  const numRuns = isFull ? full : cases;
  // Shrinking takes minutes, so it is left to run.ts.
  await fc.assert<unknown>(kinds[kind], { numRuns, seed: 1, endOnFailure: true });
});
