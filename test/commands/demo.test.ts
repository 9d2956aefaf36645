// The demo that new users run first.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("demo");

test("the demo finds a seeded bug and writes its HTML page", async () => {
  const { code, stdout } = await run(folder, ["demo"], { env: { COLUMNS: "80" } });
  expect(code).toBe(0);
  expect(stdout).toMatch(/^In Raft, each server votes/);
  expect(stdout).toContain("violated after 7 steps, as expected\n");
  expect(stdout).toContain("step 4 is the cause:\n    happened: votedFor: server 0 → –\n");
  const [, page = ""] = /HTML report: +(.*)\n/.exec(stdout) ?? [];
  expect(page).toMatch(/\.html$/);
  expect(existsSync(join(folder, page))).toBe(true);
  expect(stdout).toMatch(/Run synod init to create a protocol of your own, and synod check to check it\.\n$/);
});
