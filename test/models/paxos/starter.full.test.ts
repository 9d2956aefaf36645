// The project of `synod init --paxos` tells unsafe changes of its protocol from safe ones.

import { expect, test } from "vitest";
import { blindBugs, breakingLemmas, knownBugs } from "../../edits/paxos-bugs.ts";
import { applyEdits, edits, named, withQuorums } from "../../edits/paxos-edits.ts";
import { aimedBugs, lectureBugs } from "../../edits/paxos-gap-bugs.ts";
import { paxosStalls } from "../../edits/stalls.ts";
import { paxosProject } from "./project.ts";

async function editedProject(...changes: ReturnType<typeof withQuorums>[]) {
  const project = await paxosProject();
  applyEdits(project.folder, changes);
  return project;
}

test.each(edits)("$wrong violates $violates", async (edit) => {
  const { status, stdout } = (await editedProject(edit)).synod("check", edit.at, "--property", edit.violates);
  expect(stdout).toContain(`✗ ${edit.violates} `);
  expect(status).toBe(1);
});

test("an added timer does not hide a stall", async () => {
  const { synod } = await editedProject(named.addsHeartbeat, named.votesOnlyInFirstEpoch);
  expect(synod("check", "--set", "servers=2", "--set", "timeouts=2").stdout).toContain("✗ termination ");
});

test("`any-takeover-is-safe` says what to edit if a takeover involves a choice", async () => {
  const right = "promisers.add(context.from);";
  const { synod } = await editedProject({ file: "leader.ts", right, wrong: `${right} context.choose([1, 2]);` });
  const { status, stdout } = synod("check", "paxos/drawn", "--shrink-time", "0", "--property", "any-takeover-is-safe");
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/no takeover can be tried.* in takeovers.ts. Set `chose`/);
  expect(status).toBe(2);
});

test("`any-takeover-is-safe` sees a proposal that waits for a timer", async () => {
  const accept = '{ type: "accept", epoch, slot, value }';
  const flush = `flush: {
    enabled: ({ leadership }) => leadership?.unsent?.length > 0,
    run: ({ leadership }, context) => leadership.unsent.splice(0).forEach((message) => toAll(message, context)),
  },`;
  const { synod } = await editedProject(
    { file: "leader.ts", right: "open: new Map()", wrong: "open: new Map(), unsent: []" },
    { file: "leader.ts", right: "function toAll", wrong: "export function toAll" },
    { file: "server.ts", right: "takeOver }", wrong: "takeOver, toAll }" },
    { file: "server.ts", right: "timers: {", wrong: `timers: { ${flush}` },
    { file: "leader.ts", right: `toAll(${accept}, context);`, wrong: `leading.unsent.push(${accept});` },
    { file: "leader.ts", right: "other === undefined || vote.epoch > other.epoch", wrong: "true" },
  );
  const only = ["--set", "servers=5", "--property", "any-takeover-is-safe"];
  const { stdout } = synod("check", "paxos/drawn", "--shrink-time", "0", ...only);
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(/took over with .*, it would propose/);
});

test("a server may take a snapshot in the step in which it learns", async () => {
  const { synod } = await editedProject(named.snapshotsWhenLearning);
  expect(synod("check", "paxos/pipelining", "--strict")).toMatchObject({ status: 0 });
});

test("a client may submit from an action", async () => {
  const { synod } = await editedProject(named.submitsFromAction);
  expect(synod("check", "paxos/burst", "--strict")).toMatchObject({ status: 0 });
});

test("a quorum of one vote is safe with promises from all, but survives no outage or lost disk", async () => {
  const { synod, node } = await editedProject(withQuorums("promises: servers, votes: 1"));
  const { models, simulations } = JSON.parse(synod("check", "--strict", "--no-statistics", "--reporter=json").stdout);
  expect(models).toMatchObject([
    ...new Array(6).fill({ verdict: "held" }),
    { verdict: "violated" },
    { verdict: "held" },
  ]);
  expect(simulations).toMatchObject([{ verdict: "violated" }, { verdict: "violated" }]);
  expect(synod("check", "paxos/drawn", "--set", "destroys=0").stdout).toContain("✗ termination ");
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0 });
});

test.each(Object.entries(breakingLemmas))(
  "within the runs of the job, the lemma %s fails for %s",
  async (lemma, bug) => {
    const { changes = [] } =
      [...knownBugs, ...blindBugs, ...lectureBugs, ...aimedBugs, ...paxosStalls].find(({ name }) => name === bug) ?? {};
    const { synod } = await editedProject(...changes);
    const { stdout } = synod("check", "paxos/drawn", "--shrink-time", "0", "--property", lemma);
    expect(stdout).toContain(`✗ ${lemma} `);
  },
);

test("the project passes a small search, and fails with quorums of one", async () => {
  const { synod } = await paxosProject();
  expect(synod("check", "paxos/model.ts", "--set", "requests=1", "--strict")).toMatchObject({ status: 0 });
  const { status, stdout } = synod("check", "paxos/pipelining", "--set", "quorum=1");
  expect(stdout).toContain("✗ agreement");
  expect(status).toBe(1);
});

test("a search says what it leaves out, and a lemma says what it is", async () => {
  const { folder, synod } = await paxosProject();
  expect(synod("check", "paxos/burst").stdout).toContain(
    "not covered: a third server; a second client; leader changes",
  );
  applyEdits(folder, [{ file: "replica.ts", right: '["promised", "votes"]', wrong: '["votes"]' }]);
  expect(synod("check", "paxos/crash").stdout).toMatch(
    /✗ promises-are-kept.*\n +the promise of epoch \d+ is taken back \(edit this lemma/s,
  );
});
