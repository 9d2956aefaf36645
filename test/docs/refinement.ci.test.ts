// Runs docs/guides/refinement.md in an empty project and compares the output. After an intentional change, update the
// page with `-u` and review the diff.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const root = join(import.meta.dirname, "../..");
const folder = temporaryFolder("refinement-guide", IN_REPOSITORY);

test("the commands in the guide produce the output shown", async () => {
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(root, join(folder, "node_modules/synod"));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
  const programOf = (command: string) => [process.execPath, join(root, "dist/cli.cjs"), ...command.split(" ").slice(2)];
  await expectAsShown(join(root, "docs/guides/refinement.md"), { folder, programOf });
});
