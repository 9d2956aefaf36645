// A report must list the skipped checkers with the reason for each.
import { expect, test } from "vitest";
import { readArguments } from "../../bench/lib/arguments.ts";
import { howToInstall, SPIN, versionOf } from "../../bench/lib/tools.ts";
import { reportText } from "../../bench/search/report.ts";
import { ROWS } from "../../bench/search/suite.ts";

const readOptions = (args: readonly string[]) => readArguments(args, ["quick", "runs"]);

test("lists a peer that is not installed as skipped, with a hint", () => {
  const [row] = ROWS;
  if (row === undefined) throw new Error("there are no rows");
  const text = reportText([{ row, figures: [], skipped: [{ checker: "spin", why: howToInstall(SPIN) }] }]);
  expect(text).toContain("**spin** was skipped: `spin` is not installed (Debian: `apt-get install spin`).");
  expect(text).toMatch(/^\| spin +\| skipped/m);
});

test("reports no version for a missing tool", () => {
  expect(versionOf({ ...SPIN, program: "no-such-checker" })).toBeUndefined();
});

test("--quick defaults to one run per row", () => {
  expect(readOptions(["--quick"])).toMatchObject({ quick: true, runs: 1 });
  expect(readOptions(["--quick", "--runs", "3"])).toMatchObject({ quick: true, runs: 3 });
  expect(readOptions([])).toMatchObject({ runs: undefined });
});

test.each([
  [["--runs", "0"], "--runs must be a positive integer"],
  [["--fast"], "--fast"],
  [["--check"], "--check does not apply"],
])("rejects the arguments %j", (args, message) => {
  expect(() => readOptions(args)).toThrow(message);
});
