// The heading of a result with `--verbose`.
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("verbose");

test('a model without parameters has no dangling "with"', async () => {
  const model = join(import.meta.dirname, "../fixtures/no-parameters.ts");
  const { stdout } = await run(folder, ["check", model, "--verbose"]);
  expect(stdout.split("\n")[0]).toBe("✓ idle  no violation");
});
