// Runs every command of docs/guides/getting-started.md in an empty project and compares the output. After an
// intentional change, update the page with `-u` and review the diff.
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "../support/installed.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const page = join(import.meta.dirname, "../../docs/guides/getting-started.md");
const folder = installedIn(temporaryFolder("guide", IN_REPOSITORY), "my-lock");

test("the commands in the guide produce the output shown", { timeout: 600_000 }, async () => {
  await expectAsShown(page, { folder, programOf: programOfNpx });
});

test("the finished project has no type errors, regardless of its TypeScript settings", () => {
  const bundler = { module: "esnext", moduleResolution: "bundler" };
  for (const module of [{ module: "nodenext" }, bundler]) expect(typeErrorsIn(folder, module, ["protocols"])).toBe("");
});
