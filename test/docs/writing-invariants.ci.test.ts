// Runs the guides to properties and to mutation testing in projects that have installed the package. After an
// intentional change, update the pages with `-u` and review the diff.
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "../support/installed.ts";
import { run } from "../support/run-cli.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const guides = join(import.meta.dirname, "../../docs/guides");
const temp = temporaryFolder("writing-invariants", IN_REPOSITORY);

/** In milliseconds. The timeout is long because each command on a page spawns a process. */
const A_PROCESS_EACH = 600_000;

test.each(["writing-invariants", "liveness", "mutation-testing"])(
  "%s.md shows what its commands print, and has no type errors",
  { timeout: A_PROCESS_EACH },
  async (name) => {
    const folder = installedIn(temp, name);
    if (name === "writing-invariants") expect(await run(folder, ["init", "--paxos"])).toMatchObject({ code: 0 });
    await expectAsShown(join(guides, `${name}.md`), { folder, programOf: programOfNpx });
    expect(typeErrorsIn(folder, { module: "nodenext" }, ["*.ts"])).toBe("");
  },
);
