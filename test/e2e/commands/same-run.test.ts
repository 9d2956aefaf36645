// Configurations that fail with the same run print it once. Reports for machines keep every trace.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../folder.ts";
import { run } from "../../run-cli.ts";

const folder = temporaryFolder("same-run");
const model = join(import.meta.dirname, "same-run.fixture.ts");

test("with --verbose, a later configuration refers to the first one with its run, and keeps its command", async () => {
  const { code, stdout } = await run(folder, ["check", model, "--verbose", "--reporter", "text,junit"]);
  const [, first, spare, reworded, faster] = stdout.split(/^✗ /m);
  const reference = "the same run as above, under small in twice\n";
  expect(code).toBe(1);
  expect(first).toContain("count: 1 → 2");
  expect(spare).toContain(`twice/spare  violated after 2 steps\n    ${reference}`);
  expect(spare).toContain("synod replay reports/traces/twice.spare.small.json");
  expect(spare).not.toContain("count: ");
  // Another message is still shown, and so are the same events with other effects.
  expect(reworded).toContain(`too high\n    ${reference}`);
  expect(faster).toContain("count: 1 → 3");
  expect(readFileSync(join(folder, "reports/check.junit.xml"), "utf8").match(/count: 1 → 2/g)).toHaveLength(3);
});

test("an error refers only to the same error", async () => {
  const names = ["twice/spare", "twice/reworded"].map((name) => `${model}/${name}`);
  const { stdout } = await run(folder, ["check", model, ...names, "--set", "throws=true"]);
  const [, , spare, reworded] = stdout.split(/^✗ /m);
  expect(spare).toContain("the same error and run as above, in twice\n");
  expect(reworded).toContain("count: 1 → 2");
});
