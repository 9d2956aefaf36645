// The benchmark aborts if a checker does not find every state.
import { expect, test } from "vitest";
import { rumur } from "../../bench/search/checkers/rumur.ts";
import { node } from "../../bench/search/checkers/yardsticks.ts";
import { verifiedCounts } from "../../bench/search/counts.ts";

const JOB = { model: "two-phase-commit", size: { rms: 3 }, distinct: 288 };
const printing = (distinct: number) =>
  `No error found.\nState Space Explored:\n\t${distinct} states, 1145 rules fired in 0s.\n`;

test("accepts a run that finds every state", () => {
  expect(verifiedCounts(rumur, JOB, printing(288))).toEqual({ distinct: 288, generated: 1_146 });
});

test("rejects a run that misses a state", () => {
  expect(() => verifiedCounts(rumur, JOB, printing(287))).toThrow(
    "rumur found 287 states in two-phase-commit rms=3, expected 288",
  );
});

test("returns no counts for a tool that is not a checker", () => {
  expect(verifiedCounts(node, JOB, "")).toBeUndefined();
});
