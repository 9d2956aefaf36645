// Habits that the search tolerates must mean the same in random runs, whose simulator gives reducers mutable copies.

import { actorSystem, always, bag, type Checkable, check, defineNode, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { RandomRunner, ROUND_LENGTH } from "../../../../src/random/simulate/runner.ts";
import { IN_DOUBT } from "../../../support/doubts.ts";

/** A model of equal nodes, whose only property is that none of them is bad. */
function modelOf(definition: object, { nodes = 1, ...options }: Record<string, unknown> = {}): Checkable {
  const node = defineNode({ name: "node", on: {}, ...definition } as never);
  const system = actorSystem({
    network: bag({ noop: "leave" }),
    nodes: { node: Array<typeof node>(nodes as number).fill(node) },
    ...options,
  });
  const isGood = always<{ nodes: { node: { isBad?: boolean }[] } }>("good", ({ nodes }) =>
    nodes.node.some(({ isBad }) => isBad) ? violation("bad") : undefined,
  );
  return { name: "habit", parameters: {}, system, properties: [isGood] } as Checkable;
}

type Pair = { isBad: boolean; count: number; left: object; right: object };

test("a guard that compares equal objects by identity sees what it sees in the search", () => {
  const model = modelOf({
    initial: () => ({ isBad: false, count: 0, left: { x: 1 }, right: { x: 1 } }),
    actions: {
      spoil: { enabled: (self: Pair) => self.left !== self.right, run: (self: Pair) => void Object.assign(self, BAD) },
      count: { enabled: (self: Pair) => self.count < 3, run: (self: Pair) => void self.count++ },
    },
  });
  const runner = new RandomRunner(model, { audit: "none" });
  expect([0, 1, 2, 3].map((run) => runner.play(run))).not.toContain("violated");
});

const BAD = { isBad: true };

type Voter = { isBad: boolean; round: number; votes: number[] };
type Sender = { self: string; from: string; send(to: string, message: object): void };

test("a handler that runs within a step cannot change a constant that the step has assigned", async () => {
  const none: number[] = [];
  const model = modelOf({
    toSelf: "at once",
    initial: () => ({ isBad: false, round: 0, votes: [9] }),
    actions: {
      begin: {
        enabled: (self: Voter) => self.round < 3,
        run(self: Voter, context: Sender) {
          self.round++;
          self.votes = none;
          context.send(context.self, { type: "vote" });
        },
      },
    },
    on: {
      vote(self: Voter) {
        self.isBad = self.votes.push(0) > 1;
      },
    },
  });
  const doubted = { ...IN_DOUBT, warnings: expect.arrayContaining([expect.stringContaining("a constant object")]) };
  expect(await simulate(model, { seed: 1, runs: 20 })).toMatchObject(doubted);
  expect(none).toEqual([]);
  expect(await check(model)).toMatchObject(doubted);
});

/** Returns the states that the second round visits, on a runner that may have played some of the first. */
function secondRound(model: Checkable, seed: number, runsBefore: number): number[] {
  let states: number[] = [];
  const runner = new RandomRunner(model, { seed, strategy: "guided", watch: (walk) => states.push(walk.fingerprint) });
  for (let run = 0; run < runsBefore; run++) runner.play(run);
  states = [];
  for (let run = ROUND_LENGTH; run < ROUND_LENGTH + 4; run++) runner.play(run);
  return states;
}

type Pinger = { isBad: boolean; peers: Record<string, true>; pings: number; sent: number };

test("guided runs do not depend on the order in which a node sends to the keys of an object", () => {
  const definition = {
    initial: () => ({ isBad: false, peers: {}, pings: 0, sent: 0 }),
    actions: {
      greet: {
        enabled: (self: Pinger) => self.sent === 0,
        run(self: Pinger, { broadcast }: { broadcast(role: string, message: object): void }) {
          self.sent = 1;
          broadcast("node", { type: "hello" });
        },
      },
      ping: {
        enabled: (self: Pinger) => self.sent > 0 && self.sent < 4,
        run(self: Pinger, { send }: Sender) {
          self.sent++;
          for (const peer of Object.keys(self.peers)) send(peer, { type: "ping" });
        },
      },
    },
    on: {
      hello(self: Pinger, _: object, { from }: Sender) {
        self.peers[from] = true;
      },
      ping: (self: Pinger) => void self.pings++,
    },
  };
  const model = () => modelOf(definition, { nodes: 4 });
  expect(secondRound(model(), 1, 6)).toEqual(secondRound(model(), 1, 0));
});
