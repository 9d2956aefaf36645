// A report must list the skipped checkers with the reason for each, and every plot must have axes.
import { expect, test } from "vitest";
import { withKept } from "../../../bench/kept.ts";
import { readOptions } from "../../../bench/options.ts";
import { reportText } from "../../../bench/report.ts";
import { ROWS } from "../../../bench/suite.ts";
import { howToInstall, SPIN, versionOf } from "../../../bench/tools.ts";
import { svg } from "../../../src/report/parts/plot.ts";

const machine = { cpu: "some CPU", cores: 2, memory: 2 ** 34, platform: "linux x64", versions: { node: "20.0.0" } };

test("lists a peer that is not installed as skipped, with a hint", () => {
  const [row] = ROWS;
  if (row === undefined) throw new Error("there are no rows");
  const text = reportText({
    machine,
    date: "2000-01-01",
    results: [{ row, figures: [], skipped: [{ checker: "spin", why: howToInstall(SPIN) }] }],
    growth: [],
  });
  expect(text).toContain("**spin** was skipped: `spin` is not installed (Debian: `apt-get install spin`).");
  expect(text).toMatch(/^\| spin +\| skipped/m);
});

test("keeps rows measured earlier the same day on the same machine", () => {
  const [one, two] = ROWS.map((row) => ({ row, figures: [], skipped: [] }));
  if (one === undefined || two === undefined) throw new Error("there are too few rows");
  const again = { ...one, skipped: [{ checker: "spin", why: "again" } as const] };
  const before = { machine, date: "2000-01-01", results: [one, two], growth: [one] };
  const now = { machine, date: "2000-01-01", results: [again], growth: [] };
  expect(withKept(now, before)).toEqual({ ...before, results: [again, two], growth: [again] });
  expect(withKept(now, { ...before, date: "1999-12-31" })).toBe(now);
  expect(withKept(now, undefined)).toBe(now);
});

test("reports no version for a missing tool", () => {
  expect(versionOf({ ...SPIN, program: "no-such-checker" })).toBeUndefined();
});

test("labels the plot axes with powers of ten and supports dark mode", () => {
  const series = [
    {
      name: "synod",
      points: [
        { x: 1e4, y: 2e5 },
        { x: 1e6, y: 9e5 },
      ],
    },
  ];
  const picture = svg("distinct states", [{ title: "states per CPU second", series }]);
  for (const text of [
    "distinct states",
    "states per CPU second",
    "synod",
    ">4<",
    ">6<",
    "prefers-color-scheme: dark",
  ]) {
    expect(picture).toContain(text);
  }
  // Both axes span two decades, so the first point is at the left edge and the last is at the right edge.
  expect(picture).toContain('points="52,');
  expect(picture).not.toContain("NaN");
});

test("--quick defaults to one run per row", () => {
  expect(readOptions(["--quick"])).toMatchObject({ isQuick: true, runs: 1 });
  expect(readOptions(["--quick", "--runs", "3"])).toMatchObject({ isQuick: true, runs: 3 });
  expect(readOptions([])).toMatchObject({ isQuick: false, runs: 5 });
});

test.each([
  [["--runs", "0"], "--runs must be a positive integer"],
  [["--fast"], "--fast"],
])("rejects the arguments %j", (args, message) => {
  expect(() => readOptions(args)).toThrow(message);
});
