// Each seeded leader election bug is caught with a shortest counterexample, whose message names the servers that
// preempt or wait for others.

import { check } from "synod";
import { describe, expect, test } from "vitest";
import { type BugName, bugs } from "../../../models/leader-election/bugs.ts";
import { leaderElection } from "../../../models/leader-election/index.ts";

const caught = async (name: BugName) => {
  const { asExpected, expected, properties } = await check(leaderElection.configured(name));
  const { counterexample } = properties.find((property) => property.name === expected) ?? {};
  return { asExpected, steps: counterexample?.steps.length, message: counterexample?.evidence.message };
};

test.each(Object.entries(bugs))("%s breaks exactly one rule", (_, { breaks }) => {
  expect(Object.keys(breaks)).toHaveLength(1);
});

describe("seeded bugs", () => {
  const duel = "server 1 takes over in epoch 4, and nothing has been chosen since epoch 0";

  test("catches timeouts that do not grow", async () => {
    expect(await caught("timeout-fixed")).toEqual({ asExpected: true, steps: 11, message: duel });
  });

  test("catches timeouts that are reset by a rival's message", async () => {
    expect(await caught("timeout-reset-by-rival")).toEqual({ asExpected: true, steps: 15, message: duel });
  });

  test("catches a rotation that never skips a crashed server", async () => {
    const message = "server 0 waits in epoch 0, server 1 is gone, server 2 waits in epoch 0";
    expect(await caught("round-robin-stuck")).toMatchObject({
      asExpected: true,
      steps: 0,
      message: expect.stringContaining(message),
    });
  });

  test("catches a leader that resets the timeouts without making progress", async () => {
    const message = "server 0 waits in epoch 2, server 1 asks for votes in epoch 1, server 2 is gone";
    expect(await caught("heartbeat-without-progress")).toMatchObject({
      asExpected: true,
      steps: 10,
      message: expect.stringContaining(message),
    });
  });
});

describe("dueling leaders violate liveness but no invariant", () => {
  test.each([
    ["duel-without-patience", { loop: 4, steps: 14 }],
    ["duel-forgets-patience", { loop: 9, steps: 22 }],
  ] as const)("%s", async (name, { loop, steps }) => {
    const { properties } = await check(leaderElection.configured(name));
    expect(properties).toMatchObject([
      { name: "progress-is-possible", status: "held" },
      { name: "a-value-is-chosen-at-last", status: "violated", counterexample: { loop } },
    ]);
    const run = properties[1]?.counterexample?.steps ?? [];
    expect(run).toHaveLength(steps);
  });
});

test("a fixed timeout works if it happens to be long enough", async () => {
  const lucky = leaderElection({ bug: "timeout-fixed", gone: "0", timeout: 3, delay: 1 });
  expect(await check(lucky)).toMatchObject({ properties: [{ status: "held" }, { status: "held" }] });
});

describe("with ordinary timers", () => {
  test.each(["timeout-fixed", "timeout-reset-by-rival"] as const)("%s is caught", async (bug) => {
    const { properties } = await check(leaderElection({ clock: "timers", gone: "0", bug }));
    expect(properties[0]).toMatchObject({ name: "elections-come-to-an-end", status: "violated" });
  });

  test("epochs cannot be renumbered", () => {
    expect(() => leaderElection.configured("duel", { clock: "timers" })).toThrow("requires clock=ticks");
  });
});
