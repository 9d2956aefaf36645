// A job ends with one short trace and its explanation, or with what its passes cover.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { scenario } from "synod";
import { expect, test } from "vitest";
import { toPrintable, truncateToWidth } from "../../src/report/parts/layout.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { screenOf } from "../support/screen.ts";
import { rally } from "./one-screen.fixture.ts";

const folder = temporaryFolder("one-screen");
const model = join(import.meta.dirname, "one-screen.fixture.ts");

const check = (words: readonly string[] = [], { isTTY = false, columns = 80 } = {}) =>
  run(folder, ["check", model, "--workers", "1", ...words], { isTTY, env: { COLUMNS: `${columns}`, NO_COLOR: "1" } });
const stepsIn = (stdout: string) => stdout.split("\n\n")[1] ?? "";

test("the guarantee gets the only trace, which its message, the other failures and the outcome follow", async () => {
  const { code, stdout, stderr } = await check();
  expect(code).toBe(1);
  expect(stdout.match(/^✗ \S+/gm)).toEqual(["✗ ends-in-time"]);
  expect(stdout).toMatch(
    / 8 {2}peer.*round 8 is too late.*replay.*ends-early in rally\/lemmas\n[^\n]*--property NAME\n\nFAIL {2}4 failed[^\n]*\n$/s,
  );
  expect(stderr.match(/the check goes on/g)).toHaveLength(1);
});

test("a step has one line, with the short fields of its message and the field that the property reads", async () => {
  const [heading, ...lines] = stepsIn((await check()).stdout).split("\n");
  expect(heading).toMatch(/^ +# +from → to +event, and its effect on the receiver$/);
  for (const [at, line] of lines.slice(0, 7).entries())
    expect(line).toMatch(new RegExp(`^ +${at + 1} .*entries \\[.*commit 100000${at} +round = ${at + 1}`));
  expect((await check(["--verbose"])).stdout).toContain("a long remark about 1000003");
});

test.each([40, 53, 67, 80])("at %i columns, no number is cut off, and the steps are a scenario", async (columns) => {
  const steps = stepsIn((await check([], { columns })).stdout);
  expect(steps.split("\n").filter(({ length }) => length > columns)).toEqual([]);
  expect(steps).not.toMatch(/\b\d{2,6}\b|\d…/);
  expect(scenario(rally(), steps).violated).toEqual(["ends-in-time"]);
});

test("truncated text ends before a number", () => {
  expect([truncateToWidth("commit 123456", 11), toPrintable("commit -1.5 and so on", 10)]).toEqual([
    "commit …",
    "commit …",
  ]);
});

test("a second failure of a property is drawn only for a reporter that shows it", async () => {
  const exists = (extension: string) => existsSync(join(folder, `reports/traces/rally.nine.ends-in-time.${extension}`));
  await check(["--reporter", "text,junit"]);
  expect(readFileSync(join(folder, "reports/check.junit.xml"), "utf8").match(/✗ ends-in-time/g)).toHaveLength(3);
  expect(exists("html")).toBe(true);
  await check();
  expect([exists("json"), exists("html")]).toEqual([true, false]);
});

test("a terminal replaces its early traces, and names a command that replays the last one", async () => {
  const { text, stdout, stderr } = await check([], { isTTY: true });
  expect(stderr).toContain("violated after");
  expect(screenOf(text)).toBe(stdout);
  expect(stdout).toContain("replay: synod replay\n");
  expect((await run(folder, ["replay"])).stdout.split("\n")[0]).toBe(stdout.split("\n")[0]);
});

test("an exception in several configurations gets its first trace and its shortest", async () => {
  const { code, stdout } = await check(["--set", "throws=true"]);
  expect([code, stdout.match(/^✗ .*/gm)]).toEqual([
    2,
    [expect.stringContaining("rally/drawn  threw"), "✗ ends-early  rally/lemmas  threw after 2 steps"],
  ]);
  expect(stdout).toMatch(/also thrown in .*\nERROR /s);
});

test("a pass separates searches from samples, and guarantees from the user's properties", async () => {
  const { code, stdout } = await check(["--set", "slack=50"]);
  expect(code).toBe(0);
  expect(stdout).toMatch(/^Exhaustive search.* states\n✓ rally\/lemmas +with .* 9\n/);
  expect(stdout).toMatch(/prove nothing \(seed 1\) +runs\n✓ rally\/drawn /);
  expect(stdout).toMatch(/\nends-in-time +in 3 of 3 searches +yes\nmine +not checked +yes\n/);
  expect(stdout).toMatch(/\nends-early +in 1 of 3 searches /);
  expect(stdout).toMatch(/Only random runs cover: long logs.*\nNot covered: crashes\.\n/);
  expect(stdout).toMatch(/\nPASS {2}no violation in 3 exhaustive searches and \d+ random runs /);
});

test("the last line agrees with the exit code if a report cannot be written", async () => {
  mkdirSync(join(folder, "blocked/check.html"), { recursive: true });
  const { code, stdout } = await check(["--set", "slack=50", "--reporter", "text,html", "--out", "blocked"]);
  expect([code, stdout.match(/^[A-Z]{4,}/gm)]).toEqual([2, ["ERROR"]]);
});
