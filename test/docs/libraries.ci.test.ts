// Runs docs/guides/libraries.md in an empty project and compares the output. After an intentional change, update the
// page with `-u` and review the diff.
import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { installForGuide } from "../libraries/install.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { installedIn } from "../support/installed.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const root = join(import.meta.dirname, "../..");
const folder = temporaryFolder("libraries-guide", IN_REPOSITORY);

test("the commands in the guide produce the output shown", async () => {
  installForGuide(folder);
  const programOf = (command: string) => [process.execPath, join(root, "dist/cli.cjs"), ...command.split(" ").slice(2)];
  await expectAsShown(join(root, "docs/guides/libraries.md"), { folder, programOf });
});

test("the sync engine to which the guide links passes its check", () => {
  const cwd = installedIn(folder, "sync-engine");
  cpSync(join(root, "docs/examples/sync-engine"), cwd, { recursive: true });
  const args = [join(root, "dist/cli.cjs"), "check", "model.ts"];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  expect([status, stdout]).toEqual([0, expect.stringContaining("✓ sync  no violation")]);
});
