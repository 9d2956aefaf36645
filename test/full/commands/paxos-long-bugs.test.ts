// With generous bounds and no other flag, random runs find the bugs that need a history.

import { expect, test } from "vitest";
import { paxosProject } from "../../e2e/commands/paxos-project.ts";
import { longBugs } from "../../edits/paxos-bugs.ts";
import { applyEdits } from "../../edits/paxos-edits.ts";

const BOUNDS = ["requests=60", "outstanding=5", "timeouts=40", "restarts=10", "lossy=true", "losses=30"];
/** Most seeds need fewer than ten runs. */
const OPTIONS = ["--runs", "60", "--seed", "1", "--workers", "1", "--shrink-time", "0"];

test.each(longBugs)("synod simulate fails on $name", async ({ changes }) => {
  const { folder, synod } = await paxosProject();
  applyEdits(folder, changes);
  const { status, stdout } = synod("simulate", "paxos", ...BOUNDS.flatMap((each) => ["--set", each]), ...OPTIONS);
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringMatching(/✗ .* violated/) });
});
