// Symmetry reduction: states that differ only by a permutation of symmetric nodes are explored once, but properties are
// checked on every permutation.

import {
  type ActorState,
  actorSystem,
  always,
  bag,
  type Checkable,
  type CheckOptions,
  type CheckResult,
  check,
  defineNode,
  type Property,
  possible,
  set,
  sometimes,
  step,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { lamportPaxos } from "../../../../models/lamport-paxos/index.ts";
import { twoPhaseCommit } from "../../../../models/two-phase-commit/index.ts";

const reduce: CheckOptions = { reduce: true };

test.each([
  [3, 80, 288],
  [5, 314, 8_832],
])("two-phase commit with %i resource managers has %i states up to symmetry", async (rms, distinct, standsFor) => {
  const { reduction, ...result } = await check(twoPhaseCommit({ rms }), reduce);
  expect(result).toMatchObject({ verdict: "held", distinct });
  expect(reduction?.standsFor).toBe(standsFor);
  expect(reduction?.alike).toEqual([Array.from({ length: rms }, (_, rm) => `rm ${rm}`)]);
});

test("detects symmetric acceptors in a transition system", async () => {
  const { distinct, reduction } = await check(lamportPaxos(), reduce);
  expect({ distinct, standsFor: reduction?.standsFor }).toEqual({ distinct: 857, standsFor: 3_921 });
});

type Message = { readonly type: "token" };

interface Player {
  tokens: number;
  readonly seat: number;
}

/** Each player can pass its token to any other. Its seat is a plain number, not an address. */
const player = defineNode<Player, Message>({
  name: "player",
  initial: (index) => ({ tokens: 1, seat: index * index }),
  on: {
    token(self) {
      self.tokens += 1;
    },
  },
  actions: {
    pass: {
      enabled: ({ tokens }) => tokens > 0,
      run(self, { broadcast }) {
        self.tokens -= 1;
        if (self.tokens === 0) broadcast("table", { type: "token" });
      },
    },
  },
});

const table = defineNode<{ tokens: number }, Message>({
  name: "table",
  initial: () => ({ tokens: 0 }),
  on: {
    token(self) {
      self.tokens += 1;
    },
  },
});

type Game = ActorState<{ player: (typeof player)[]; table: (typeof table)[] }, Record<never, never>>;

function game(...properties: readonly Property<Game>[]): Checkable<Game> {
  const system = actorSystem({
    nodes: { player: [player, player, player], table: [table] },
    network: bag({ noop: "leave" }),
  });
  return { name: "game", parameters: {}, system, properties, idle: ["player: token"] } as Checkable<Game>;
}

/** Returns a check's results for properties and witnesses, without the state counts. */
const outcomeOf = ({ verdict, properties, witnesses }: CheckResult) => ({
  verdict,
  properties: properties.map(({ name, status, counterexample }) => [name, status, counterexample?.steps.length]),
  witnesses: witnesses.map(({ name, steps }) => [name, steps]),
});

/** These properties single out the first and last players, so no two players are symmetric with respect to them. */
const lastKeeps = always<Game>(
  "the last keeps it",
  ({
    nodes: {
      player: [first, , last],
    },
  }) => (last?.tokens === 0 && first?.tokens === 1 ? violation("the last gave it away before the first") : undefined),
);
const lastIsFirst = step<Game>("the last is not first", (before, after) =>
  before.nodes.table[0]?.tokens === 0 && after.nodes.table[0]?.tokens === 1 && after.nodes.player[2]?.tokens === 0
    ? violation("the last came first")
    : undefined,
);
const onlyLast = sometimes<Game>("only the last is poor", ({ nodes }) =>
  nodes.player.every(({ tokens }, at) => (tokens === 0) === (at === 2)),
);

test("symmetry depends on behaviour, not on the data that nodes store", async () => {
  const { distinct, reduction } = await check(game(), { reduce: true });
  const full = await check(game());
  expect(reduction).toMatchObject({ alike: [["player 0", "player 1", "player 2"]], standsFor: full.distinct });
  expect(distinct).toBeLessThan(full.distinct / 2);
});

test.each([[lastKeeps], [lastIsFirst], [onlyLast]])(
  "a property may refer to one of the symmetric nodes: %o",
  async (property) => {
    const full = await check(game(property));
    const reduced = await check(game(property), reduce);
    expect(outcomeOf(reduced)).toEqual(outcomeOf(full));
    expect(reduced.reduction?.alike).toHaveLength(1);
  },
);

test("a goal that refers to one node breaks the symmetry", async () => {
  const goal = possible<Game>("the last can be poor alone", ({ nodes }) => nodes.player[2]?.tokens === 0, {
    unless: ({ nodes }) => nodes.player[0]?.tokens === 0,
  });
  const reduced = await check(game(goal), reduce);
  expect(outcomeOf(reduced)).toEqual(outcomeOf(await check(game(goal))));
  expect(reduced.reduction).toMatchObject({
    alike: [],
    notAlike: expect.arrayContaining(["player 0 and player 1 are not symmetric for the last can be poor alone"]),
  });
});

test("checks `possible` when symmetric nodes have lost different messages", async () => {
  type Call = { readonly type: "call" | "answer"; readonly number: number; readonly count?: number };
  const client = defineNode<{ number: number; open: number | null }, Call>({
    name: "client",
    initial: () => ({ number: 0, open: null }),
    actions: {
      call: {
        enabled: ({ open, number }) => open === null && number < 2,
        run(self, { broadcast }) {
          self.number += 1;
          self.open = self.number;
          broadcast("server", { type: "call", number: self.number });
        },
      },
    },
    on: {
      answer(self, { number }) {
        if (self.open === number) self.open = null;
      },
    },
  });
  const server = defineNode<{ last: number; count: number }, Call>({
    name: "server",
    initial: () => ({ last: 0, count: 0 }),
    on: {
      call(self, { number }, { from, send }) {
        if (self.last === number) return send(from, { type: "answer", number, count: self.count });
        self.last = number;
        self.count = Math.min(2, self.count + 1);
      },
    },
  });
  type Seen = { readonly nodes: { readonly server: readonly { readonly count: number }[] } };
  const counts = (goal: number) =>
    possible<Seen>(`count ${goal}`, ({ nodes }) => nodes.server.every(({ count }) => count === goal));
  const system = () => actorSystem({ nodes: { client: [client], server: [server, server] }, network: set() });
  for (const [goal, verdict] of [
    [2, "held"],
    [3, "violated"],
  ] as const) {
    const model = { name: "calls", parameters: {}, system: system(), properties: [counts(goal)] };
    expect(await check(model, reduce)).toMatchObject({ verdict });
  }
});

type Vote = { readonly type: "vote" };

const voter = defineNode<{ readonly here: true }, Vote>({
  name: "voter",
  initial: () => ({ here: true }),
  start: (_, { broadcast }) => broadcast("usher", { type: "vote" }),
  on: {},
});

/** A node that remembers one voter, using `first` to choose between two. */
const usher = (first: (a: string, b: string) => string) =>
  defineNode<{ met: string; votes: number }, Vote>({
    name: "usher",
    initial: () => ({ met: "", votes: 0 }),
    on: {
      vote(self, _, { from }) {
        self.met = self.met === "" ? from : first(self.met, from);
        self.votes += 1;
      },
    },
  });

test.each([
  ["the first voter", (met: string) => met, true],
  ["the voter with the lowest address", (met: string, from: string) => (met < from ? met : from), false],
])("detects whether voters are symmetric when a node remembers %s", async (_, first, areAlike) => {
  const build = () => {
    const nodes = { voter: [voter, voter, voter], usher: [usher(first)] };
    const system = actorSystem({ nodes, network: bag({ noop: "consume" }) });
    return { name: "hall", parameters: {}, system, properties: [] } as Checkable;
  };
  const { distinct } = await check(build());
  const { reduction } = await check(build(), { reduce: "nodes" });
  expect(reduction?.standsFor).toBe(distinct);
  expect(reduction?.alike.flat().includes("voter 0")).toBe(areAlike);
  expect(reduction?.notAlike.some((why) => why.includes("has two counterparts"))).toBe(!areAlike);
});

test("nodes stay symmetric when a fault handler reaches a bound", async () => {
  const node = defineNode<{ steps: number; restarts: number }, { readonly type: "ping" }>({
    name: "node",
    initial: () => ({ steps: 0, restarts: 0 }),
    durable: ["restarts"],
    on: {
      ping(self) {
        if (self.steps < 2) self.steps += 1;
      },
    },
    actions: {
      act: {
        enabled: ({ steps }) => steps === 0,
        run(self) {
          self.steps += 1;
        },
      },
    },
    restart(self, { reached, broadcast }) {
      if (self.restarts === 1) return reached("restarts of one");
      self.restarts += 1;
      broadcast("node", { type: "ping" });
    },
  });
  const system = actorSystem({
    nodes: { node: [node, node, node] },
    network: bag({ noop: "consume" }),
    bounds: { "restarts of one": 1 },
    faults: { restart: 3 },
  });
  const { reduction } = await check({ name: "alike", parameters: {}, system, properties: [] }, reduce);
  expect(reduction).toMatchObject({ alike: [["node 0", "node 1", "node 2"]], notAlike: [] });
});
