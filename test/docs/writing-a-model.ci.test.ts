// Runs the examples of the guides to modelling in a user project and compares the output. After an intended change,
// update the pages with `-u` and review the diff.
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "../support/installed.ts";
import { run } from "../support/run-cli.ts";
import { expectAsShown } from "../support/walkthrough.ts";

const projects = temporaryFolder("defining", IN_REPOSITORY);

/** In milliseconds. The timeout is long because each command on the page spawns a process. */
const A_PROCESS_EACH = 180_000;

test.each(["writing-a-model", "faults-and-time"])(
  "the examples in docs/guides/%s.md produce the output shown, and have no type errors",
  async (name) => {
    const folder = installedIn(projects, name);
    // This guide continues in the project of getting-started.md.
    if (name === "writing-a-model") expect(await run(folder, ["init"])).toMatchObject({ code: 0 });
    await expectAsShown(join(import.meta.dirname, `../../docs/guides/${name}.md`), {
      folder,
      programOf: programOfNpx,
    });
    expect(typeErrorsIn(folder, { module: "esnext", moduleResolution: "bundler" }, ["protocols"])).toBe("");
  },
  A_PROCESS_EACH,
);
