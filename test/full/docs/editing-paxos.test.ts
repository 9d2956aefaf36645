// Runs every command of docs/guides/editing-paxos.md in an empty project and compares the output.
import { join } from "node:path";
import { expect, test } from "vitest";
import { installedIn, programOfNpx, typeErrorsIn } from "../../e2e/installed.ts";
import { expectAsShown } from "../../e2e/walkthrough.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";

const page = join(import.meta.dirname, "../../../docs/guides/editing-paxos.md");
const folder = installedIn(temporaryFolder("editing-paxos", IN_REPOSITORY), "my-paxos");

test("the guide shows what its commands print, and has no type errors", { timeout: 600_000 }, async () => {
  await expectAsShown(page, { folder, programOf: programOfNpx });
  expect(typeErrorsIn(folder, { module: "nodenext" }, ["paxos"])).toBe("");
});
