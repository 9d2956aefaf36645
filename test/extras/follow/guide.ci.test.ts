// Runs the examples of the guide to trace validation. After an intended change, update it with `-u`.
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { ended, root, start } from "../../support/started.ts";
import { expectAsShownInProject } from "../../support/user-project.ts";

const folder = temporaryFolder("follow-guide", IN_REPOSITORY);

test("the examples of recorded histories produce the output shown", async () => {
  const project = join(folder, "trace-validation");
  await expectAsShownInProject("docs/extras/trace-validation.md", project, "module", "## Recorded histories");
});

test("synod follow reads a log from standard input", async () => {
  const child = start(["follow", join(root, "test/extras/follow/requests.fixture.ts"), "-", "--out", folder]);
  child.stdin?.end('{"step":"send","n":1}\n{"step":"ask","n":1}\n');
  expect(await ended(child)).toMatchObject({ code: 0, stdout: expect.stringContaining("all 2 lines") });
});
