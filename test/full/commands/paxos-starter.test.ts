// The project of `synod init --paxos` tells unsafe changes of its protocol from safe ones.

import { expect, test } from "vitest";
import { blindBugs, breakingLemmas, knownBugs } from "../../e2e/commands/paxos-bugs.ts";
import { applyEdits, edits, withQuorums } from "../../e2e/commands/paxos-edits.ts";
import { paxosProject } from "../../e2e/commands/paxos-project.ts";
import { holdsForMostSeeds, seedWhere } from "../../seeds.ts";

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

test("a client that never resends violates termination in random runs", async () => {
  const { synod } = await editedProject({ file: "client.ts", right: "waiting.size > 0", wrong: "false" });
  expect(synod("simulate", "paxos/large", "--seed", "1", "--runs", "20").stdout).toContain("✗ termination ");
});

/** Whether the project's test of a configuration reports the violation, with a seed in place of its own. */
const isCaught =
  (edit: ReturnType<typeof withQuorums>, configuration: string, property: string) => async (seed: number) => {
    const { node } = await editedProject(edit, { file: "model.test.ts", right: "seed: 1", wrong: `seed: ${seed}` });
    const { status, stderr } = node("vitest/vitest.mjs", "run", "-t", configuration);
    return status === 1 && stderr.includes(property);
  };

test("the random runs of its tests reach a gap in the log, which the routine searches do not", async () => {
  const wrong = '?? { client: "client 0", number: 9, command: "a9" }';
  const edit = { file: "leader.ts", right: "?? NOOP", wrong };
  expect(await holdsForMostSeeds(7, isCaught(edit, "gap", "integrity"))).toBe(true);
});

test("the random runs of its tests catch a leader that adopts an outdated vote", async () => {
  const edit = { file: "leader.ts", right: " || vote.epoch > other.epoch", wrong: "" };
  // Too many seeds miss this bug to require a majority.
  await expect(seedWhere(isCaught(edit, "duel", "agreement"), 6)).resolves.toBeDefined();
});

test("an added timer does not hide a stall", async () => {
  const heartbeat =
    'heartbeat: { run: (_, { broadcast }) => broadcast("client", { type: "reply", number: 0, reply: "" }) }';
  const { synod } = await editedProject(
    { file: "server.ts", right: "timers: {", wrong: `timers: { ${heartbeat},` },
    { file: "replica.ts", right: "epoch >= promised", wrong: "epoch === 0 && epoch >= promised" },
  );
  expect(synod("check", "--set", "servers=2", "--set", "timeouts=2").stdout).toContain("✗ termination ");
});

test("a server may take a snapshot in the step in which it learns", async () => {
  const right = "_, plain) {\n        plain();";
  const wrong =
    "context, plain) { plain(); if (self.executed >= self.snapshot.executed + 2) takeSnapshot(self, context);";
  const { synod } = await editedProject({ file: "snapshots.ts", right, wrong });
  expect(synod("check", "paxos/pipelining", "--strict")).toMatchObject({ status: 0 });
});

test("a client may submit from an action", async () => {
  const wrong = "actions: { submit: { fair: true, enabled: ({ sent }) => sent === 0, run: requestMore } }";
  const { synod } = await editedProject({ file: "client.ts", right: "start: requestMore", wrong });
  expect(synod("check", "paxos/burst", "--strict")).toMatchObject({ status: 0 });
});

test("flexible quorums that intersect pass the check and the tests", async () => {
  const { synod, node } = await editedProject(withQuorums("promises: servers, votes: 1"));
  expect(synod("check", "--strict")).toMatchObject({ status: 0 });
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0 });
});

test.each(Object.entries(breakingLemmas))("the lemma %s fails for %s", async (lemma, bug) => {
  const { changes = [] } = [...knownBugs, ...blindBugs].find(({ name }) => name === bug) ?? {};
  const { synod } = await editedProject(...changes);
  const { stdout } = synod("simulate", "paxos/drawn", "--seed", "1", "--shrink-time", "0", "--property", lemma);
  expect(stdout).toContain(`✗ ${lemma} `);
});
