// Reports and hints print parameters in a form that can be passed to `--set`.
import { expect, test } from "vitest";
import { wrapText } from "../../../../src/report/parts/layout.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const folder = temporaryFolder("settings");
const checked = (...args: readonly string[]) => run(folder, ["check", "replicated-log/takeover", ...args]);

test.each([
  ["integrity", "replicated-log/takeover has it with --set facts=true."],
  ["truncates-behind-snapshot", "has it with --set extension=snapshots."],
  ["agrement", "Did you mean agreement?"],
])("the hint for the missing property %s is: %s", async (property, hint) => {
  expect(await checked("--property", property)).toMatchObject({ code: 2, stderr: expect.stringContaining(hint) });
});

test("a value with spaces is quoted, in the heading and in commands", async () => {
  const { stdout } = await checked("--set", "impatient=servers 0 and 1", "--max-memory", "1M", "--verbose");
  expect(stdout).toContain("impatient='servers 0 and 1'");
  expect(stdout).toContain("--set 'impatient=servers 0 and 1'");
});

test("a line does not break within a quoted value", () => {
  expect(wrapText("with a='b c d' e=f", 11)).toEqual(["with", "a='b c d'", "e=f"]);
});
