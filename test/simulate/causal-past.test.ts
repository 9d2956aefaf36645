import { actorSystem, bag, defineNode } from "synod";
import { expect, test } from "vitest";
import type { Event } from "../../src/define/event.ts";
import { causalPast } from "../../src/simulate/guided/causal-past.ts";
import { Walk } from "../../src/simulate/walk/walk.ts";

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

function pastOf(...events: Event[]): Event[] {
  const walk = new Walk(actorSystem({ nodes: { peer: [peer, peer, peer] }, network: bag({ noop: "leave" }) }));
  const { steps } = causalPast(walk, { initial: 0, steps: events.map((event) => ({ event, choice: 0 })) });
  return steps.map(({ event }) => event);
}

test("the causal past of a step has the earlier steps of its node, and those that sent their messages", () => {
  const run = [greet(0), ping(0, 1), greet(1), ping(1, 2)];
  expect(pastOf(...run)).toEqual(run);
});

test("it leaves out other nodes, and what a sender did after sending", () => {
  expect(pastOf(greet(2), greet(0), ping(2, 0), ping(0, 2), ping(0, 1))).toEqual([greet(0), ping(0, 1)]);
});
