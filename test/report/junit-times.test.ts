// CI servers compute the time of a suite only by adding up the times of its test cases.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("junit");

const lock = join(import.meta.dirname, "../fixtures/lock.ts");
const timesOf = (element: string, xml: string) =>
  Array.from(xml.matchAll(new RegExp(`<${element} .*?time="([\\d.]+)"`, "g")), ([, time]) => Number(time));

test.each([
  ["check", []],
  ["simulate", ["--seed", "7", "--runs", "100"]],
])("the test case times of a %s add up to the suite times", async (command, options) => {
  await run(folder, [command, lock, "--reporter", "junit", ...options]);
  const xml = readFileSync(join(folder, `reports/${command}.junit.xml`), "utf8");
  const sum = (times: readonly number[]) => times.reduce((total, time) => total + time, 0);
  expect(sum(timesOf("testsuite", xml))).toBeGreaterThan(0);
  expect(sum(timesOf("testcase", xml))).toBeCloseTo(sum(timesOf("testsuite", xml)), 6);
});
