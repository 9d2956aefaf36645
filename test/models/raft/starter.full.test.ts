// `synod init --raft` creates a project. test/models/raft/bugs.full.test.ts runs its whole job.
import { expect, test } from "vitest";
import { applyEdits } from "../../edits/paxos-edits.ts";
import { starterProject } from "../paxos/project.ts";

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

test.for([
  [1, ""],
  [0, "self.elapsed = 0;"],
] as const)("a Raft that counts ticks exits with %i if a leader's message does `%s`", async ([status, reset]) => {
  const { folder, synod } = await starterProject("--raft");
  const tick = `tick: { after: 50, run(self, context) {
      if (isLeader(self)) return replicateToAll(self, context);
      if (++self.elapsed < 4 + 2 * context.index) return;
      self.elapsed = 0;
      startElection(self, context);
    } },`;
  const edits = [
    ["initial: initialServer", "initial: () => ({ ...initialServer(), elapsed: 0 })"],
    ["election: { after: [150, 300], enabled: (self) => !isLeader(self), run: startElection },", tick],
    ["heartbeat: { after: 50, enabled: isLeader, run: replicateToAll },", ""],
    ['context.resetTimer("election");', "self.elapsed = 0;"],
    ['  resetTimer("election");\n  return true;', `${reset} return true;`],
  ] as const;
  applyEdits(
    folder,
    edits.map(([right, wrong]) => ({ file: "server.ts", right, wrong })),
    "raft",
  );
  const only = ["--property", "leaders-stay-in-office", "--set", "servers=2", "--runs", "2", "--shrink-time", "0"];
  expect(synod("check", "raft-log/tiny", ...only)).toMatchObject({ status });
});
