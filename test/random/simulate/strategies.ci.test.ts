// The choosers bias the steps without ruling any out, and each must have its intended effect.

import { type Event, simulate } from "synod";
import { describe, expect, test } from "vitest";
import { RunPacing } from "../../../src/random/simulate/paced/pacing.ts";
import { Random } from "../../../src/random/walk/random.ts";
import { RandomWalk } from "../../../src/random/walk/walk.ts";
import { lock } from "../../fixtures/lock.ts";

const anyWalk = new RandomWalk(lock().system);
const moveOf = (event: Event) => anyWalk.toMove(event);

test.each(["uniform", "paced", "guided", "in-place"])("%s reaches all 33 states of the lock", async (strategy) => {
  // On average, each needs fewer than 100 runs.
  const { coverage, verdict } = await simulate(lock(), { seed: 1, runs: 750, strategy });
  expect({ verdict, states: coverage.states }).toEqual({ verdict: "no-failure", states: 33 });
});

/** Returns 200 paced runs of 10 steps, in which the given events are always pending. */
function runsAmong(pending: readonly Event[]): Event[][] {
  const events = pending.map(moveOf);
  return Array.from({ length: 200 }, (_, seed) => {
    const pace = new RunPacing(new Random(seed));
    let last: (typeof events)[number] | undefined;
    return Array.from({ length: 10 }, (_, depth) => {
      last = events[pace.choose(events, { last, depth })];
      return pending[events.indexOf(last as (typeof events)[number])] as Event;
    });
  });
}

describe("a paced run", () => {
  // The lock has none of these nodes, so they all count as having one role.
  const peers = ["peer 0", "peer 1", "peer 2"] as const;
  const crashes = peers.map((node): Event => ({ kind: "restart", node }));
  const timeouts = peers.map((node): Event => ({ kind: "timeout", node, timer: "election" }));
  const ping: Event = { kind: "deliver", node: "peer 1", from: "peer 0", message: { type: "ping" } };
  const shareOf = (events: readonly Event[], passes: (event: Event) => boolean) =>
    events.filter(passes).length / events.length;
  const eventsAfter = (runs: Event[][], passes: (event: Event, at: number, run: Event[]) => boolean) =>
    runs.flatMap((run) => run.slice(1).filter((_, at) => passes(run[at] as Event, at, run)));

  test("mostly delivers, however many faults are pending", () => {
    const events = runsAmong([...crashes, ping]).flat();
    expect(shareOf(events, (event) => event === ping)).toBeGreaterThan(0.6);
  });

  test("takes a fault if nothing else is pending", () => {
    expect(runsAmong(crashes).flat()).not.toContain(undefined);
  });

  test("often takes a fault early, and still waits before it repeats it", () => {
    const runs = runsAmong([...crashes, ping]);
    const early = runs.filter(([first]) => first !== ping);
    expect(early.length / runs.length).toBeGreaterThan(0.3);
    const later = early.flatMap((run) => run.slice(1));
    expect(shareOf(later, (event) => event === ping)).toBeGreaterThan(0.7);
  });

  test.each(["restart", "destroy"] as const)("tends to %s the node that has just reacted", (kind) => {
    const faults = peers.map((node): Event => ({ kind, node }));
    const next = eventsAfter(runsAmong([...faults, ping]), (event) => event === ping);
    const struck = next.filter((event) => event !== ping);
    expect(shareOf(struck, (event) => event === faults[1])).toBeGreaterThan(0.55);
  });

  test("often fires a timer at a second node at once", () => {
    const isFirstTimeout = (event: Event, at: number, run: Event[]) => event !== ping && run[at - 1] === ping;
    const next = eventsAfter(runsAmong([...timeouts, ping]), isFirstTimeout);
    expect(shareOf(next, (event) => event !== ping)).toBeGreaterThan(0.37);
  });
});
