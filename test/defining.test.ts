// Runs the examples of the pages below in a user project and compares the output. After an intended change, update the
// pages with `npm run test:full -- test/defining.test.ts -u` and review the diff.
import { basename, join } from "node:path";
import { test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "./folder.ts";
import { expectAsShownInProject } from "./user-project.ts";

const projects = temporaryFolder("defining", IN_REPOSITORY);

/** In milliseconds. The timeout is long because each command on the page spawns a process. */
const A_PROCESS_EACH = 180_000;

test.each([
  ["reference/models", "commonjs"],
  ["reference/actor-systems", "commonjs"],
  ["reference/transition-systems", "commonjs"],
  ["reference/values", "commonjs"],
  ["guides/faults-and-time", "module"],
])(
  "the examples in docs/%s.md produce the output shown",
  async (path, type) => {
    await expectAsShownInProject(`docs/${path}.md`, join(projects, basename(path)), type);
  },
  A_PROCESS_EACH,
);
