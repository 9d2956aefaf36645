// The job of `logModel` catches a read without a round trip, which takes several terms and hundreds of steps.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { root } from "../../support/started.ts";

const cwd = temporaryFolder("ra");

function checkWith(...options: string[]) {
  const command = [
    "check",
    join(import.meta.dirname, "ra.fixture.ts"),
    "--bail",
    "--shrink-time",
    "0",
    "--workers",
    "1",
  ];
  return spawnSync(process.execPath, [join(root, "dist/cli.cjs"), ...command, ...options], { cwd, encoding: "utf8" });
}

test.each(["1", "2", "3"])("synod check fails with seed %s", (seed) => {
  const stdout = expect.stringContaining("✗ answers-follow-a-round-trip");
  expect(checkWith("--seed", seed)).toMatchObject({ status: 1, stdout });
});
