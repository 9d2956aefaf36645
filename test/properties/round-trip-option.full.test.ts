// The option `roundTrips`: every answer follows chains of messages from its request through a quorum.
import {
  type Address,
  actorSystem,
  always,
  bag,
  canonicalText,
  check,
  defineNode,
  type Faults,
  fifo,
  type HandlerContext,
  type Observer,
  sameValue,
  scenario,
  set,
  shrink,
  simulate,
  violation,
} from "synod";
import { type Fact, type ObservedMachine, replicatedStateMachine } from "synod/properties";
import { describe, expect, test } from "vitest";
import { Random } from "../../src/random/walk/random.ts";
import { compareSimulated } from "../differential/simulated-runs.ts";
import { modelOf } from "../support/model-of.ts";

const LEMMA = "answers-follow-a-round-trip";
type Message = { type: "read" | "confirm" | "confirmed" | "reply"; round: number };
type Bug = "no confirmation" | "old confirmation";

/** It reads twice under one id. */
const client = defineNode<{ round: number }, Message, Fact>({
  name: "client",
  initial: () => ({ round: 1 }),
  timers: {
    read: {
      enabled: ({ round }) => round <= 2,
      run({ round }, { send, record }) {
        record({ type: "submitted", id: "r", readOnly: true });
        send("server 0", { type: "read", round });
      },
    },
  },
  on: {
    reply(self, { round }, { record }) {
      if (round !== self.round) return;
      record({ type: "answered", id: "r", reply: [] });
      self.round++;
    },
  },
});

const serverWith = (bug?: Bug) =>
  defineNode<{ round: number }, Message, Fact>({
    name: "server",
    initial: () => ({ round: 0 }),
    durable: [],
    on: {
      read(self, { round }, { from, send, broadcast }) {
        self.round = round;
        if (bug === "no confirmation") send(from, { type: "reply", round });
        else broadcast("server", { type: "confirm", round });
      },
      confirm: (_, { round }, { from, send }) => send(from, { type: "confirmed", round }),
      confirmed(self, { round }, { send }) {
        if (self.round === 0 || (round !== self.round && bug !== "old confirmation")) return;
        send("client 0", { type: "reply", round: self.round });
        self.round = 0;
      },
    },
  });

function modelWith(
  bug?: Bug,
  { network = bag({ noop: "leave" }), faults = {} as Faults, roundTrips = { of: "server", quorum: 2 } } = {},
) {
  const { observers, properties } = replicatedStateMachine({ reads: true, roundTrips });
  const server = serverWith(bug);
  const nodes = { server: [server, server, server], client: [client] };
  const system = actorSystem({ nodes, network, faults: { timeout: 2, ...faults }, observers });
  return modelOf(system, ...properties.filter(({ name }) => name === LEMMA));
}

describe.for([{ engine: "explicit" }, { engine: "diagrams" }, { reduce: true }] as const)("with %o", (options) => {
  test("confirmed reads pass", async () => {
    expect(await check(modelWith(), options)).toMatchObject({ verdict: "held", warnings: [] });
  });

  test.for([
    ["no confirmation", 3],
    ["old confirmation", 10],
  ] as const)("%s fails", async ([bug, steps]) => {
    const counterexample = (await check(modelWith(bug), options)).properties[0]?.counterexample;
    expect(counterexample?.steps).toHaveLength(steps);
    expect(JSON.stringify(counterexample)).toContain(
      "client 0 has an answer to r after a round trip through only server 0, but the quorum is 2",
    );
  });
});

test.for([bag({ noop: "consume" }), fifo({ noop: "consume" }), set()])(
  "retries, duplicates and crashes pass on a $kind",
  async (network) => {
    const faults = { timeout: 5, restart: 2, ...(network.kind !== "set" && { duplication: 3 }) };
    const model = modelWith(undefined, { network, faults });
    expect((await simulate(model, { runs: 20, seed: 1, depth: 60 })).failures).toEqual([]);
    expect(compareSimulated(model, 1, { runs: 6 })).not.toContain(LEMMA);
  },
);

test("the failure of a random run shrinks", async () => {
  const model = modelWith("old confirmation", { faults: { timeout: 4, duplication: 2 } });
  const counterexample = (await simulate(model, { runs: 500, seed: 1 })).failures[0]?.counterexample;
  expect((counterexample && (await shrink(model, counterexample)))?.steps).toHaveLength(10);
});

test("only the id of an answered request is kept", () => {
  const steps = [
    "client 0 read",
    "client 0 → server 0 read",
    "server 0 → server 1 confirm",
    "server 1 → server 0 confirmed",
    "server 0 → client 0 reply",
  ];
  expect(scenario(modelWith(), steps.join("\n")).end.observed).toMatchObject({
    stateMachineChains: { open: new Map(), nodes: new Map(), messages: new Map(), answered: new Set(["r"]) },
  });
});

test("the lemma has a witness even without exactly-once", () => {
  const { properties } = replicatedStateMachine({ without: ["exactly-once"], roundTrips: { of: "server", quorum: 2 } });
  expect(properties.map(({ name }) => name)).toContain("a-request-is-answered");
});

test.for([
  [true, "needs the role"],
  [null, "needs the role"],
  [{ of: "server" }, "positive integer"],
  [{ of: "server", quorum: 0 }, "positive integer"],
  [{ of: "server", quorum: 1.5 }, "positive integer"],
  [{ of: "server", quorum: 2, reads: 1 }, "no option reads"],
  [{ of: "replica", quorum: 2 }, "the role replica, which does not exist"],
  [{ of: "server", quorum: 4 }, "at most 3"],
] as const)("%j is refused", async ([roundTrips, problem]) => {
  const checking = async () => check(modelWith(undefined, { roundTrips: roundTrips as never }));
  await expect(checking).rejects.toMatchObject({ code: "SYN006", message: expect.stringContaining(problem) });
});

describe("against a naive happens-before", () => {
  type Entry = { node: Address; kind: "sent" | "received" | "submitted" | "answered"; what: string };

  const journal: Observer<readonly Entry[], Fact> = {
    initial: [],
    observe: (all, fact, node) =>
      fact.type === "submitted" || fact.type === "answered" ? [...all, { node, kind: fact.type, what: fact.id }] : all,
    observeMessage: (all, { kind, ...packet }, node) => [...all, { node, kind, what: canonicalText(packet) }],
  };

  const causes = (one: Entry, later: Entry) =>
    one.node === later.node || (one.kind === "sent" && later.kind === "received" && one.what === later.what);

  /** Returns the servers with an entry that follows a submission and precedes the last entry, which is the answer. */
  function serversBetween(entries: readonly Entry[], first: number): Address[] {
    const answer = entries.at(-1) as Entry;
    const isEarly = entries.slice(0, first).every(({ kind }) => kind !== "received");
    const future = isEarly ? [...entries] : [];
    for (const each of isEarly ? [] : entries.slice(first))
      if ((each.kind === "submitted" && each.what === answer.what) || future.some((one) => causes(one, each)))
        future.push(each);
    const between = [answer];
    for (const each of future.toReversed()) if (between.some((later) => causes(each, later))) between.push(each);
    return [...new Set(between.map(({ node }) => node))].filter((node) => node.startsWith("server")).sort();
  }

  function firstAnswersIn(entries: readonly Entry[]) {
    const open = new Map<string, number>();
    const answered = new Set<string>();
    return entries.flatMap(({ node, kind, what: id }, at) => {
      const first = open.get(id);
      if (kind === "submitted" && first === undefined && (id === "read" || !answered.has(id))) open.set(id, at);
      if (kind !== "answered") return [];
      answered.add(id);
      open.delete(id);
      return first === undefined ? [] : { id, node, servers: serversBetween(entries.slice(0, at + 1), first) };
    });
  }

  const ADDRESSES: readonly Address[] = ["server 0", "server 1", "server 2", "server 3", "client 0"];

  /** It submits, answers and sends one of only two messages, all as its state and a seed dictate. */
  function gossip(seed: number) {
    const run = (self: { turn: number }, { self: address, send, record }: HandlerContext<Message, Fact>) => {
      const random = new Random(1000 * seed + 10 * self.turn++ + ADDRESSES.indexOf(address));
      const id = ["read", "read", "a", "b"][random.below(4)] as string;
      if (self.turn > 3 && random.oneIn(4)) record({ type: "answered", id, reply: null });
      if (random.oneIn(3)) record({ type: "submitted", id, readOnly: id === "read" });
      send(ADDRESSES[random.below(5)] as Address, { type: "read", round: random.below(2) });
    };
    return defineNode<{ turn: number }, Message, Fact>({
      name: "gossip",
      initial: () => ({ turn: 0 }),
      durable: ["turn"],
      start: run,
      restart: run,
      on: { read: (self, _, context) => run(self, context) },
    });
  }

  test.for([bag({ noop: "leave" }), set()])(
    "the first hasty answer and its servers are the same on a $kind",
    async (network) => {
      const outcomes = new Set<string>();
      for (let seed = 0; seed < 6; seed++) {
        const quorum = 2 + (seed % 3);
        // The history would refuse these facts.
        const { stateMachine: _, ...chains } = replicatedStateMachine({
          roundTrips: { of: "server", quorum },
        }).observers;
        const node = gossip(seed);
        const system = actorSystem({
          nodes: { server: [node, node, node, node], client: [node] },
          network,
          faults: { restart: 2, ...(network.kind === "bag" && { duplication: 4 }) },
          observers: { ...chains, journal },
        });
        const isSame = always<ReturnType<typeof system.state>>("same", ({ observed }) => {
          const answers = firstAnswersIn(observed.journal);
          const hasty = answers.find(({ servers }) => servers.length < quorum);
          if (answers.length > 0) outcomes.add(hasty ? "hasty" : "sound");
          const { stateMachineChains } = observed as Partial<ObservedMachine["observed"]>;
          return sameValue(stateMachineChains?.hasty, hasty) ? undefined : violation(canonicalText([hasty]));
        });
        expect((await simulate(modelOf(system, isSame), { runs: 4, seed, depth: 45 })).failures).toEqual([]);
      }
      expect(outcomes).toEqual(new Set(["hasty", "sound"]));
    },
  );
});
