// Runs docs/guides/libraries.md in an empty project and compares the output. After an intentional change, update the
// page with `-u` and review the diff.
import { join } from "node:path";
import { test } from "vitest";
import { installForGuide } from "../libraries/install.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const root = join(import.meta.dirname, "../..");
const folder = temporaryFolder("libraries-guide", IN_REPOSITORY);

test("the commands in the guide produce the output shown", async () => {
  installForGuide(folder);
  const programOf = (command: string) => [process.execPath, join(root, "dist/cli.cjs"), ...command.split(" ").slice(2)];
  await expectAsShown(join(root, "docs/guides/libraries.md"), { folder, programOf });
});
