// Larger cases with known answers for time, disks and partitions.
import { raftPartialPartition } from "synod/models/published";
import { describe, expect, test } from "vitest";
import { lease } from "../fixtures/lease.ts";
import { leaseInTicks } from "../fixtures/lease-in-ticks.ts";
import { unsyncedAcceptor } from "../modelling/actors/unsynced-acceptor.ts";
import { expectHeld, expectViolated } from "./verdicts.ts";

describe("a lease of 9.5 s against promises of 10 s", () => {
  test("tolerates any pause if the leader reads its clock", async () => {
    await expectHeld(lease({ reads: "by-clock", pauses: 1 }));
  });

  test("also holds with hand-written ticks, in 33,587 states", async () => {
    expect(await expectHeld(leaseInTicks())).toMatchObject({ distinct: 33_587 });
  });
});

test("Paxos loses agreement if acceptors reply before they sync", async () => {
  await expectHeld(unsyncedAcceptor({ syncs: "before-replying" }));
  const { events } = await expectViolated(unsyncedAcceptor({ syncs: "after-replying" }), "agreement");
  expect(events).toContainEqual(expect.objectContaining({ kind: "restart", within: expect.anything() }));
});

test("one cut link causes a livelock in Raft, but only without pre-vote", async () => {
  await expectHeld(raftPartialPartition({ bug: false }));
  await expectHeld(raftPartialPartition({ links: 0 }));
  const { events, loop } = await expectViolated(raftPartialPartition(), "a-leader-becomes-stable");
  expect(events.slice(0, loop)).toContainEqual(expect.objectContaining({ kind: "partition" }));
  // The loop is no endless split vote: leaders are elected in it.
  const votes = events.slice(loop).filter((event) => event.kind === "deliver" && event.message.type === "vote");
  expect(votes.length).toBeGreaterThan(1);
});
