// Cases with known answers for time, disks, partitions and choices. Each threshold is checked on both sides. The cases
// for refinement are in test/refine/chain.test.ts.
import { type Checkable, check } from "synod";
import { leaderElection } from "synod/models/leader-election";
import { etcdReorderedAppends, natsTruncatedLog, raftPartialPartition } from "synod/models/published";
import { describe, expect, test } from "vitest";
import { lease } from "../../bench/time/lease.ts";
import { leaseInTicks } from "../../bench/time/lease-in-ticks.ts";
import { isFull } from "../full.ts";
import { fischer } from "./fischer.ts";
import { twins } from "./twins.ts";
import { unsyncedAcceptor } from "./unsynced-acceptor.ts";
import { watchdog } from "./watchdog.ts";

/** Expects an exhaustive search that reaches every witness and finds no violation. */
async function expectHeld(model: Checkable) {
  const result = await check(model, { engine: "explicit" });
  expect(result.verdict).toBe("held");
  expect(result.witnesses.filter(({ reached }) => !reached)).toEqual([]);
  return result;
}

/** Expects a violation of the property, and returns the counterexample. */
async function expectViolated(model: Checkable, property: string) {
  const { properties } = await check(model, { engine: "explicit" });
  const violated = properties.filter(({ status }) => status === "violated");
  expect(violated.map(({ name }) => name)).toEqual([property]);
  const { steps = [], loop } = violated[0]?.counterexample ?? {};
  return { events: steps.map(({ event }) => event), loop };
}

describe("a lease of 9.5 s against promises of 10 s", () => {
  // 9,500 · (1 + drift) = 10,000 · (1 − drift) at a drift of 1/39, which is 25,641.03 ppm.
  test("is safe with a drift of 25,641 ppm, but not with 25,642", async () => {
    await expectHeld(lease({ ppm: 25_641 }));
    expect((await expectViolated(lease({ ppm: 25_642 }), "one-leader")).events).toHaveLength(7);
  });

  test("has the same counts if all durations are multiplied by 1,000", async () => {
    const { distinct, generated, zones } = await expectHeld(lease());
    expect(await expectHeld(lease.configured("hours"))).toMatchObject({ distinct, generated, zones });
  });

  // With a drift of 2%, the lease ends by 9,690 ms, and no promise ends before 9,800 ms.
  test("tolerates a pause of 109 ms if the leader trusts a flag, but not of 110 ms", async () => {
    await expectHeld(lease({ reads: "by-flag", pauses: 1, longest: 109 }));
    await expectViolated(lease({ reads: "by-flag", pauses: 1, longest: 110 }), "fresh-reads");
  });

  test.runIf(isFull)("tolerates any pause if the leader reads its clock", async () => {
    await expectHeld(lease({ reads: "by-clock", pauses: 1 }));
  });

  test.runIf(isFull)("also holds with hand-written ticks, in 33,587 states", async () => {
    expect(await expectHeld(leaseInTicks())).toMatchObject({ distinct: 33_587 });
  });
});

test("Fischer's mutual exclusion is safe only if the wait exceeds two message delays", async () => {
  await expectHeld(fischer({ delay: 500, wait: 1001 }));
  await expectViolated(fischer({ delay: 500, wait: 1000 }), "exclusion");
});

test("doubling timeouts end an election, and constant ones do not", async () => {
  await expectHeld(leaderElection({ clock: "timers", gone: "0" }));
  await expectViolated(
    leaderElection({ clock: "timers", gone: "0", bug: "timeout-fixed" }),
    "elections-come-to-an-end",
  );
});

test.runIf(isFull)("Paxos loses agreement if acceptors reply before they sync", async () => {
  await expectHeld(unsyncedAcceptor({ syncs: "before-replying" }));
  const { events } = await expectViolated(unsyncedAcceptor({ syncs: "after-replying" }), "agreement");
  expect(events).toContainEqual(expect.objectContaining({ kind: "restart", within: expect.anything() }));
});

test("a write-ahead log has a hole only if the disk keeps any subset of the appends", async () => {
  await expectHeld(etcdReorderedAppends({ members: 1, reorders: false }));
  await expectViolated(etcdReorderedAppends({ members: 1, reorders: true }), "a-majority-can-start");
  await expectHeld(etcdReorderedAppends({ members: 1, reorders: true, bug: false }));
});

test("truncating a log at a corrupt record loses a committed entry", async () => {
  await expectHeld(natsTruncatedLog.configured("fixed"));
  const faulty = natsTruncatedLog.configured("fixed", { bug: true });
  const { events } = await expectViolated(faulty, "leaders-hold-committed-entries");
  expect(events).toContainEqual(expect.objectContaining({ kind: "restart", chose: [0] }));
});

test.runIf(isFull)("one cut link causes a livelock in Raft, but only without pre-vote", async () => {
  await expectHeld(raftPartialPartition({ bug: false }));
  await expectHeld(raftPartialPartition({ links: 0 }));
  const { events, loop } = await expectViolated(raftPartialPartition(), "a-leader-becomes-stable");
  expect(events.slice(0, loop)).toContainEqual(expect.objectContaining({ kind: "partition" }));
  // The loop is no endless split vote: leaders are elected in it.
  const votes = events.slice(loop).filter((event) => event.kind === "deliver" && event.message.type === "vote");
  expect(votes.length).toBeGreaterThan(1);
});

test("four voters tolerate one pair of twins, and three do not", async () => {
  await expectHeld(twins({ voters: 4 }));
  await expectViolated(twins({ voters: 3 }), "one-winner");
});

test("a watchdog must fire, unless it is restarted forever", async () => {
  await expectHeld(watchdog({ fed: false }));
  const { events, loop } = await expectViolated(watchdog({ fed: true }), "barks");
  expect(loop).toBeDefined();
  for (const event of events) expect(event).toMatchObject({ kind: "act", action: "feed" });
});
