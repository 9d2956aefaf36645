// The regression check compares ratios with a baseline and its tolerance. It fails if there was nothing to compare.
import { expect, test } from "vitest";
import type { Figures } from "../../bench/search/figures.ts";
import { ratiosOf } from "../../bench/search/ratios.ts";
import { compared, regressionText } from "../../bench/search/regression.ts";
import { ROWS } from "../../bench/search/suite.ts";

const baseline = { tolerance: 0.25, ratios: { "a: synod/spin": 4, "b: synod/yardstick": 0.2 } };

test("passes when all ratios are within the tolerance", () => {
  const { compared: rows, passes } = compared(baseline, { "a: synod/spin": 5, "b: synod/yardstick": 0.17 });
  expect(rows.map(({ outcome }) => outcome)).toEqual(["as before", "as before"]);
  expect(passes).toBe(true);
});

test("fails when one ratio exceeds the tolerance", () => {
  const { compared: rows, passes } = compared(baseline, { "a: synod/spin": 5.1, "b: synod/yardstick": 0.1 });
  expect(rows.map(({ outcome }) => outcome)).toEqual(["slower", "faster"]);
  expect(passes).toBe(false);
});

test("reports a missing peer and decides based on the others", () => {
  const regression = compared(baseline, { "b: synod/yardstick": 0.2, "c: synod/rumur": 1 });
  expect(regression.passes).toBe(true);
  expect(regressionText(regression)).toBe(`Ratios of CPU time
  b: synod/yardstick: 0.2 before, 0.2 now: as before
  a: synod/spin: not measured in this run
  c: synod/rumur: not in the baseline
No regression.
`);
});

test("fails when nothing was compared", () => {
  const regression = compared(baseline, {});
  expect(regression.passes).toBe(false);
  expect(regressionText(regression)).toContain("Nothing could be compared.");
});

test("computes a ratio as Synod's CPU time divided by the peer's", () => {
  const [row] = ROWS;
  if (row === undefined) throw new Error("there are no rows");
  const figures = [figuresAt("synod", 3), figuresAt("spin", 2), figuresAt("yardstick", 12)];
  expect(ratiosOf([{ row, figures, skipped: [] }])).toEqual({
    [`${row.name}: synod/spin`]: 1.5,
    [`${row.name}: synod/yardstick`]: 0.25,
  });
});

test("does not compare against a run that lasted only a few clock ticks", () => {
  const [row] = ROWS;
  if (row === undefined) throw new Error("there are no rows");
  expect(ratiosOf([{ row, figures: [figuresAt("synod", 3), figuresAt("spin", 0.02)], skipped: [] }])).toEqual({});
});

test.each(["plain", "diagrams", "from source"] as const)("does not compare Synod with itself as %s", (checker) => {
  const [row] = ROWS;
  if (row === undefined) throw new Error("there are no rows");
  expect(ratiosOf([{ row, figures: [figuresAt("synod", 3), figuresAt(checker, 2)], skipped: [] }])).toEqual({});
});

function figuresAt(checker: Figures["checker"], seconds: number): Figures {
  const same = { min: seconds, median: seconds, max: seconds };
  return { checker, runs: 1, cpu: same, wall: same, rss: same, emptyRss: 1, preparation: 0, search: undefined };
}
