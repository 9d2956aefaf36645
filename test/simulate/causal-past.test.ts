import { actorSystem, always, bag, defineNode, violation } from "synod";
import { expect, test } from "vitest";
import type { Event } from "../../src/define/event.ts";
import type { Subject } from "../../src/simulate/checking/checked-walk.ts";
import { causalPast, repeatCausalPast } from "../../src/simulate/guided/causal-past.ts";
import { Walk } from "../../src/walk/walk.ts";
import { guidedRunOf } from "./guided-run.ts";

type Ping = { type: "ping" };

const peer = defineNode<{ pings: number }, Ping>({
  name: "peer",
  initial: () => ({ pings: 0 }),
  actions: { greet: { run: (_, { broadcast }) => broadcast("peer", { type: "ping" }) } },
  on: { ping: (self) => void self.pings++ },
});

const greet = (node: number): Event => ({ kind: "act", node: `peer ${node}`, action: "greet" });
const ping = (from: number, to: number): Event => ({
  kind: "deliver",
  node: `peer ${to}`,
  from: `peer ${from}`,
  message: { type: "ping" },
});

const systemOn = (network = bag({ noop: "leave" })) => actorSystem({ nodes: { peer: [peer, peer, peer] }, network });
const scheduleWith = (events: Event[]) => ({ initial: 0, steps: events.map((event) => ({ event, choice: 0 })) });

function pastOf(...events: Event[]): Event[] {
  return causalPast(new Walk(systemOn()), scheduleWith(events)).steps.map(({ event }) => event);
}

/** Returns the depth and the end of a run that has repeated the causal past of the last of the events. */
function afterPastOf<State>(subject: Subject<State>, ...events: Event[]) {
  const { run } = guidedRunOf(subject);
  expect([run.follow(scheduleWith(events)), run.hasEnded]).toEqual([true, false]);
  repeatCausalPast(run, run.save());
  return { depth: run.walk.depth, end: run.checked.end };
}

test("the causal past of a step has the earlier steps of its node, and those that sent their messages", () => {
  const run = [greet(0), ping(0, 1), greet(1), ping(1, 2)];
  expect(pastOf(...run)).toEqual(run);
});

test("it leaves out other nodes, and what a sender did after sending", () => {
  expect(pastOf(greet(2), greet(0), ping(2, 0), ping(0, 2), ping(0, 1))).toEqual([greet(0), ping(0, 1)]);
});

test("a run continues from the whole state if a custom network hides the causal past", () => {
  const events = [greet(2), greet(0), ping(0, 1)];
  const custom = systemOn({ ...bag({ noop: "leave" }), deliverable: (inbox) => inbox });
  expect(afterPastOf({ system: systemOn(), properties: [] }, ...events)).toEqual({ depth: 2 });
  expect(afterPastOf({ system: custom, properties: [] }, ...events)).toEqual({ depth: 3 });
});

test("a violation within the causal past ends the run there", () => {
  const inTurn = always<{ nodes: { peer: readonly { pings: number }[] } }>("in-turn", ({ nodes }) =>
    nodes.peer[1]?.pings === 1 && nodes.peer[2]?.pings === 0 ? violation("peer 1 was first") : undefined,
  );
  const subject = { system: systemOn(), properties: [inTurn as never] };
  expect(afterPastOf(subject, greet(0), ping(0, 2), ping(0, 1), greet(1))).toEqual({ depth: 2, end: "violated" });
});
