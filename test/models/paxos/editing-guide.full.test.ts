// Runs every command of docs/guides/editing-paxos.md and adding-reads.md in a new project and compares the output.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "../../support/installed.ts";
import { run } from "../../support/run-cli.ts";
import { expectAsShown } from "../../support/walkthrough.ts";

const guides = join(import.meta.dirname, "../../../docs/guides");
const folder = installedIn(temporaryFolder("editing-paxos", IN_REPOSITORY), "my-paxos");

test("the guides show what their commands print, and have no type errors", async () => {
  expect(await run(folder, ["init", "--paxos"])).toMatchObject({ code: 0 });
  for (const page of ["editing-paxos.md", "adding-reads.md"])
    await expectAsShown(join(guides, page), { folder, programOf: programOfNpx });
  expect(typeErrorsIn(folder, { module: "nodenext" }, ["paxos"])).toBe("");
});

// These edit the project that the guide has left. Both searches belong to its `synod check`.
test.for([
  {
    what: "waits for no confirmation",
    right: "isConfirmed(read) && ",
    wrong: "",
    search: "paxos/two-reads",
    violates: "answers-follow-a-round-trip",
  },
  {
    what: "does not wait for the adopted slots",
    right: " && executed >= read.after",
    wrong: "",
    search: "paxos/read",
    violates: "exactly-once",
  },
  {
    what: "counts the confirmation of an earlier one",
    right: "const read = reads.get(id);",
    wrong: "for (const read of reads.values())",
    search: "paxos/two-reads",
    violates: "answers-follow-a-round-trip",
  },
])("a read that $what fails the check", ({ right, wrong, search, violates }) => {
  const file = join(folder, "paxos/reads.ts");
  const correct = readFileSync(file, "utf8");
  onTestFinished(() => writeFileSync(file, correct));
  writeFileSync(file, correct.replace(right, wrong));
  const [program = "", ...args] = programOfNpx(`npx synod check ${search}`) ?? [];
  const { status, stdout } = spawnSync(program, args, { cwd: folder, encoding: "utf8" });
  expect(stdout).toContain(`${violates}  ${search}  violated`);
  expect(status).toBe(1);
});
