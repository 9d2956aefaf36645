// The suites stay short enough for their purposes.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listTestFiles } from "../support/files.ts";
import { nameOf, readDurations, TESTS } from "./durations.ts";

const durations = readDurations();

const testFiles = listTestFiles()
  .filter((path) => path.endsWith(".test.ts"))
  .map((path) => nameOf(join(TESTS, path)));

const quickFiles = testFiles.filter((name) => !/\.(ci|full)\./.test(name));

// The figures leave out the build, and the start of Vitest.
test.each([
  { suite: "npm test", minutes: 1, files: quickFiles },
  { suite: "npm run test:ci", minutes: 14, files: testFiles.filter((name) => name.includes(".ci.")) },
  { suite: "npm run test:full", minutes: 150, files: testFiles },
])("the recorded durations of `$suite` add up to at most $minutes min of CPU", ({ minutes, files }) => {
  const seconds = files.reduce((sum, name) => sum + (durations[name] ?? 0), 0);
  expect(seconds).toBeGreaterThan(0);
  expect(seconds).toBeLessThanOrEqual(minutes * 60);
});

test("every test file has a recorded duration", () => {
  const missing = testFiles.filter((name) => !durations[name]);
  expect(missing, "run `npm run test:record-durations -- FILE`").toEqual([]);
});

test("`npm test` has tests for every directory of src/", () => {
  const directories = readdirSync(join(TESTS, "../src")).filter((name) => !name.endsWith(".ts"));
  const isTested = (directory: string) =>
    quickFiles.some(
      (name) =>
        name.startsWith(`${directory}/`) || readFileSync(join(TESTS, name), "utf8").includes(`/src/${directory}/`),
    );
  expect(directories).toContain("report");
  expect(directories.filter((directory) => !isTested(directory))).toEqual([]);
});
