// Cases with known answers for time, disks, partitions and choices. Each threshold is checked on both sides. The cases
// for refinement are in test/models/refinements.full.test.ts.
import { leaderElection } from "synod/models/leader-election";
import { etcdReorderedAppends, natsTruncatedLog } from "synod/models/published";
import { describe, expect, test } from "vitest";
import { lease } from "../fixtures/lease.ts";
import { fischer } from "../modelling/actors/fischer.ts";
import { twins } from "../modelling/actors/twins.ts";
import { watchdog } from "../modelling/actors/watchdog.ts";
import { expectHeld, expectViolated } from "./verdicts.ts";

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
