// `--time` limits the run of `synod torture`, not the checks that follow it.
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { synod } from "../../../support/started.ts";

const out = temporaryFolder("torture-time-limit");

test("a long history is checked after the time limit", async () => {
  const file = join(import.meta.dirname, "slow-check.ts");
  const { stdout, stderr } = await synod("torture", file, "--time", "2", "--seed", "1", "--out", out);
  expect(stdout, stderr).toContain("the history is linearizable");
});
