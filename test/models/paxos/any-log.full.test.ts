// `paxos/any-log` checks the learners on an ideal consensus.
import { always, check, violation } from "synod";
import { paxos } from "synod/models/paxos";
import { expect, test } from "vitest";
import { type Bug, blindBugs, knownBugs } from "../../edits/paxos-bugs.ts";
import { applyEdits } from "../../edits/paxos-edits.ts";
import { paxosProject } from "./project.ts";

const NAMED = ["executes-duplicates", "install-keeps-local-sessions"];
const halves = ["number > acknowledged", "!replies.has(number)"];

test.for([
  ...NAMED.map((name) => [...knownBugs, ...blindBugs].find((each) => each.name === name) as Bug),
  ...halves.map((wrong) => ({
    name: `only ${wrong}`,
    changes: [{ file: "replica.ts", right: halves.join(" && "), wrong }],
  })),
])("it catches $name", async ({ changes }) => {
  const { folder, synod } = await paxosProject();
  applyEdits(folder, changes);
  const { status, stdout } = synod("check", "paxos/any-log", "--engine", "explicit");
  expect(stdout).toMatch(/✗ (?:exactly-once|executed-requests-stay-known)/);
  expect(status).toBe(1);
});

test("it claims nothing about consensus, and skips a property that may depend on it", async () => {
  const model = paxos.withProperties(always("of-votes", () => violation("no votes")));
  const result = await check(model.configured("any-log", { idealSlots: 2, requests: 2 }), { strict: true });
  expect(result.verdict).toBe("held");
  expect(result.leavesOut).toContain("consensus");
  const unchecked = result.unchecked?.map(({ name }) => name);
  expect(unchecked).toEqual(expect.arrayContaining(["agreement", "integrity", "termination", "of-votes"]));
});
