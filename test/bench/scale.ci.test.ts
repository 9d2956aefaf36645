// The table of ten times the size must mark every row that grows too fast.
import { expect, test } from "vitest";
import { formatReport, type Sample } from "../../bench/scale/report.ts";

const usual = { cpu: 1, rss: 1e8, isStopped: false };

const reportOf = (large: Partial<Sample>, more = {}) =>
  formatReport([{ name: "check", size: [300, "steps"], usual: [usual], large: [{ ...usual, ...large }], ...more }]);

test.each([
  [{ cpu: 15, rss: 1e9 }, / {2}15\.0 \| +10\.0 \|.*: 0 of 1/s],
  [{ cpu: 16 }, /✗ 16\.0 \| +1\.0 \|.*: 1 of 1/s],
  [{ rss: 11e8 }, / {2}1\.0 \| +✗ 11\.0 \|.*: 1 of 1/s],
  [{ cpu: 5, isStopped: true }, /stopped at 5\.00 s.*✗ 5\.0 \|.*: 1 of 1/s],
])("marks a row by its ratios and its time limit: %j", (large, expected) => {
  expect(reportOf(large)).toMatch(expected);
});

test("gives the reason why a row's work grows faster than its size", () => {
  expect(reportOf({}, { growth: "Every pair is tried." })).toMatch(/\| check \(1\) .*\n1\. Every pair is tried\.$/s);
});
