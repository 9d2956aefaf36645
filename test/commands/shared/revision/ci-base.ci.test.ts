// Which commit is the base of a push. ci-base.full.test.ts runs the commands in the checkouts of CI jobs.
import { join } from "node:path";
import { expect, test } from "vitest";
import { resolveBase } from "../../../../src/commands/shared/revision/ci-base.ts";
import { gitProject } from "../../../support/git-project.ts";

test.for([
  { forced: false, expected: "before" },
  { forced: true, expected: "parent" },
] as const)("with forced: $forced, the base is the commit $expected", async ({ forced, expected }) => {
  const { folder, write, git, commit } = gitProject();
  const [before = "", parent, first] = [1, 2, 3, 4].map((limit) => {
    write({ "limit.js": `export const limit = ${limit};` });
    return git("rev-parse", commit());
  });
  write({ "reports/event.json": JSON.stringify({ before, forced, commits: [{ id: first }] }) });
  const env = {
    GITHUB_ACTIONS: "true",
    GITHUB_EVENT_NAME: "push",
    GITHUB_EVENT_PATH: join(folder, "reports/event.json"),
  };
  expect((await resolveBase(folder, undefined, env)).commit).toBe({ before, parent }[expected]);
});
