// The stored projects compile against today's package, and pass a small search. projects.full.test.ts runs their
// whole checks and their tests.
import { expect, test } from "vitest";
import { fixServicesProject, restoreProject, STARTERS, upgradeProject } from "./projects.ts";

test.each(STARTERS)("the stored %s project has no type errors after the changelog's upgrade steps", async (starter) => {
  const { folder, node } = await restoreProject(starter);
  upgradeProject(starter, folder);
  expect(node("typescript/bin/tsc", "--noEmit")).toMatchObject({ status: 0, stdout: "" });
});

test.each([
  ["lock", "lock/three"],
  ["paxos", "paxos/burst"],
  ["raft", "raft-log/"],
  ["replication", "log/"],
] as const)("the stored %s project passes the search %s after those steps", async (starter, configuration) => {
  const { folder, synod } = await restoreProject(starter);
  upgradeProject(starter, folder);
  const { status, stdout } = synod("check", configuration, "--strict", "--reporter", "json");
  expect({ status, report: JSON.parse(stdout) }).toMatchObject({
    status: 0,
    report: { models: [{ verdict: "held" }] },
  });
});

test("the stored services project fails with the bug that it is meant to show, and passes once it is fixed", async () => {
  const { folder, synod } = await restoreProject("services");
  const violation = /^✗ a-seat-for-each-ticket {2}tickets {2}violated after 12 steps/m;
  expect(synod("check")).toMatchObject({ status: 1, stdout: expect.stringMatching(violation) });
  fixServicesProject(folder);
  expect(synod("check", "--strict")).toMatchObject({ status: 0, stdout: expect.stringMatching(/^PASS /m) });
});
