// Turning the output of GNU time into the figures in the report.
import { expect, test } from "vitest";
import { costIn } from "../../bench/lib/process.ts";
import { figuresOf, spread } from "../../bench/search/figures.ts";

test("parses the resource usage of a run", () => {
  expect(costIn("1.50 0.25 2.01 1000\n")).toEqual({ cpu: 1.75, wall: 2.01, rss: 1_024_000 });
});

test("ignores the line that GNU time prints for a failed command", () => {
  expect(costIn("Command exited with non-zero status 1\n0.01 0.00 0.02 8\n").rss).toBe(8192);
});

test.each(["", "time: cannot run pan", "0.01 0.00"])("rejects %j as resource usage", (text) => {
  expect(() => costIn(text)).toThrow("unexpected output from GNU time");
});

test("computes the median of an odd and an even number of runs", () => {
  expect(spread([5, 1, 4, 2, 3])).toEqual({ min: 1, median: 3, max: 5 });
  expect(spread([1, 2])).toEqual({ min: 1, median: 1.5, max: 2 });
});

const costs = [
  { cpu: 4, wall: 5, rss: 5000 },
  { cpu: 2, wall: 3, rss: 3000 },
  { cpu: 1, wall: 9, rss: 3000 },
];

test("computes rates from the median run and subtracts an empty run from bytes per state", () => {
  const { search } = figuresOf({
    checker: "synod",
    counts: { distinct: 100, generated: 400 },
    costs,
    emptyRss: 1000,
    preparation: 0,
  });
  expect(search).toEqual({
    distinct: 100,
    generated: 400,
    rates: { statesPerSecond: 50, transitionsPerSecond: 200 },
    bytesPerState: 30,
    netBytesPerState: 20,
  });
});

test("reports no rate for a run shorter than the clock resolution", () => {
  const [cost] = costs;
  const { search } = figuresOf({
    checker: "spin",
    counts: { distinct: 100, generated: 400 },
    costs: cost ? [{ ...cost, cpu: 0.02 }] : [],
    emptyRss: 1000,
    preparation: 0,
  });
  expect(search?.rates).toBeUndefined();
});
