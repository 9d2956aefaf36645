// `synod init --raft` creates a project. test/release/raft-bugs.test.ts runs its whole job.
import { expect, test } from "vitest";
import { applyEdits } from "../../edits/paxos-edits.ts";
import { starterProject } from "./paxos-project.ts";

test("its tests pass, and one server gets no warning", async () => {
  const { node, synod } = await starterProject("--raft");
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0 });
  expect(synod("check", "raft-log/", "--set", "servers=1", "--set", "thorough=true", "--strict")).toMatchObject({
    status: 0,
  });
});

test.for([
  ["leaders-stay-in-office", 2, '  resetTimer("election");\n  return true;', "return true;"],
  ["termination", 1, "already a majority.\n  advanceCommitIndex(self, leadership, context);", ""],
] as const)("%s catches its bug with %i servers", async ([property, servers, right, wrong]) => {
  const { folder, synod } = await starterProject("--raft");
  applyEdits(folder, [{ file: "server.ts", right, wrong }], "raft");
  const { stdout } = synod("check", "raft-log/tiny", "--set", `servers=${servers}`, "--shrink-time", "0");
  expect(stdout).toContain(`✗ ${property} `);
});
