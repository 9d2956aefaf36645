// The job of `logModel` passes the guide's Raft, and catches the bugs that were planted in it.

import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { applyEdits, type Edit } from "../../edits/paxos-edits.ts";
import { raftMistakes } from "../../edits/public-mistakes.ts";
import { raftBugs } from "../../edits/raft-bugs.ts";
import { raftStalls } from "../../edits/stalls.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { passesIn } from "../../support/passes.ts";
import { root } from "../../support/started.ts";

const parent = temporaryFolder("raft");

function checkWith(changes: readonly Edit[], ...options: string[]) {
  const cwd = mkdtempSync(join(parent, "project-"));
  cpSync(join(root, "starter/raft"), join(cwd, "raft"), { recursive: true });
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ type: "module" }));
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(root, join(cwd, "node_modules/synod"));
  applyEdits(cwd, changes, "raft");
  const command = ["check", "raft/model.ts", "--strict", "--bail", "--shrink-time", "0", "--workers", "1"];
  return spawnSync(process.execPath, [join(root, "dist/cli.cjs"), ...command, ...options], { cwd, encoding: "utf8" });
}

test("the unchanged server passes", () => {
  const { status, stdout } = checkWith([]);
  expect([status, passesIn(stdout)]).toEqual([0, { searched: 2, random: 3 }]);
});

test("a server that sends one entry in each message passes", () => {
  const changes = [
    {
      file: "server.ts",
      right: "entriesAfter(self, prevLogIndex),",
      wrong: "entriesAfter(self, prevLogIndex).slice(0, 1),",
    },
    {
      file: "server.ts",
      right: "// A delayed reply must not undo a later one.",
      wrong: "const hasMore = matchIndex > follower.matchIndex && matchIndex < lastIndex(self);",
    },
    {
      file: "server.ts",
      right: "follower.round = Math.max(follower.round, round);",
      wrong:
        "follower.round = Math.max(follower.round, round);\nif (hasMore) replicateTo(self, self.leadership, follower, context);",
    },
  ];
  expect(checkWith(changes)).toMatchObject({ status: 0 });
});

test.each([...raftBugs, ...raftMistakes, ...raftStalls])("synod check fails on $name", ({ changes }) => {
  let ran = checkWith(changes);
  // With two leaders in a term, a handler may throw in a fault-free run before any run has shown the violation.
  if (/✗ termination .* threw after .*the log has no\s+entry/s.test(ran.stdout))
    ran = checkWith(changes, "--property", "epochs-have-one-leader");
  expect(ran).toMatchObject({ status: 1, stdout: expect.stringMatching(/✗ .* violated/) });
});
