// The full suite stays short enough to be run on one commit.
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nameOf, readDurations, TESTS } from "./durations.ts";

const TWO_HOURS = 7_200;

const durations = readDurations();

const testFiles = readdirSync(TESTS, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".test.ts"))
  .map((path) => nameOf(join(TESTS, path)));

test("the recorded durations add up to at most two hours of CPU time", () => {
  const seconds = testFiles.reduce((sum, name) => sum + (durations[name] ?? 0), 0);
  expect(seconds).toBeGreaterThan(0);
  expect(seconds).toBeLessThanOrEqual(TWO_HOURS);
});
