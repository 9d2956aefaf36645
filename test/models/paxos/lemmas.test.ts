// The lemmas of Paxos blame only what can do harm.
import { check, scenario, transitionSystem } from "synod";
import { describe, expect, onTestFinished, test } from "vitest";
import { paxos } from "../../../models/paxos/index.ts";
import { learnerLemma } from "../../../models/paxos/lemmas.ts";
import { soundRules } from "../../../models/paxos/server.ts";
import { modelOf } from "../../support/model-of.ts";

test.each([
  [0, "held"],
  [1, "violated"],
])("forgetting request %i: the lemma is %s, since requests start at 1", async (number, verdict) => {
  const stateWith = (acknowledged: number) => ({
    nodes: { server: [{ executed: 1, sessions: new Map([["client 0", { acknowledged, replies: new Map() }]]) }] },
  });
  const system = transitionSystem({
    initial: stateWith(number),
    actions: [{ name: "forget", reads: ["nodes"], next: () => stateWith(number - 1) }],
  });
  expect((await check(modelOf(system, learnerLemma as never))).verdict).toBe(verdict);
});

function replaceRules(rules: Partial<typeof soundRules>): void {
  const sound = { ...soundRules };
  onTestFinished(() => void Object.assign(soundRules, sound));
  Object.assign(soundRules, rules);
}

const exchange = (there: string, back: string) => (from: number, to: number) =>
  `server ${from} -> server ${to} ${there}\nserver ${to} -> server ${from} ${back}`;
const prepare = exchange("prepare", "promise");
const recover = exchange("recover", "known");

test.each([
  ["nobody else has", []],
  ["another server later has", ["server 0 -> server 2 accept"]],
])("the vote of a destroyed leader, which %s cast, does not bind the next leader", (_, late) => {
  const steps = [
    prepare(0, 1),
    "client 0 -> server 0 request",
    "server 0 is destroyed",
    recover(0, 1),
    recover(0, 2),
    ...late,
    "server 1 timeout",
    prepare(1, 0),
    "client 1 -> server 1 request",
  ];
  const { violated, end } = scenario(paxos({ clients: 2, requests: 1, destroys: 1, lemmas: true }), steps.join("\n"));
  expect(end.nodes.server[1]?.votes.get(0)).toMatchObject({ value: { command: "b1" } });
  expect(violated).toEqual([]);
});

describe("any-takeover-is-safe", () => {
  type Rule = typeof soundRules.isLater;
  const firstWins: Rule = (_, other) => other === undefined;
  const lastWins: Rule = () => true;

  /** Server 0 votes for a1, and server 1 for b1 in a later epoch. No takeover of this run sees either vote. */
  function violatedWith(isLater: Rule, { beforeSecondVote = [] as string[], requests = 1 } = {}) {
    replaceRules({ isLater });
    const steps = [
      prepare(0, 1),
      prepare(0, 2),
      "client 0 -> server 0 request",
      "server 1 timeout",
      prepare(1, 2),
      prepare(1, 3),
      ...beforeSecondVote,
      "client 1 -> server 1 request",
    ];
    const model = paxos({ servers: 5, clients: 2, requests, timeouts: 2, rivals: true, lemmas: true });
    return scenario(model, steps.join("\n")).violated;
  }

  test("holds if the latest vote wins", () => {
    expect(violatedWith(soundRules.isLater)).toEqual([]);
  });

  test.each([
    ["first", firstWins],
    ["last", lastWins],
  ])("fails before any such takeover if the vote that is reported %s wins", (_, rule) => {
    expect(violatedWith(rule)).toEqual(["any-takeover-is-safe"]);
  });

  test("allows any proposal if neither vote can be chosen", () => {
    const beforeSecondVote = ["server 4 timeout", prepare(4, 2), "server 4 -> server 3 prepare"];
    expect(violatedWith(firstWins, { beforeSecondVote })).toEqual([]);
  });

  test("does not pass if a takeover proposes nothing", () => {
    expect(violatedWith(() => false)).toEqual(["any-takeover-is-safe"]);
  });

  test("is not checked with long logs", () => {
    expect(violatedWith(firstWins, { requests: 24 })).toEqual([]);
  });
});

const vote = exchange("accept", "accepted");
const OUTAGES = { requests: 1, lossy: true, outage: true, lemmas: true };

describe("the properties take their quorums from `isQuorum`", () => {
  /** A quorum is written as the digits of its servers. */
  function useQuorums(promises: string[], votes: string[]): void {
    replaceRules({
      isQuorum: (some, kind) =>
        ({ promises, votes })[kind].some((quorum) => [...quorum].every((index) => some.has(`server ${Number(index)}`))),
    });
  }

  const decideWith = (voter: number) =>
    scenario(
      paxos({ ...OUTAGES, servers: 4 }),
      [prepare(0, 1), "client 0 -> server 0 request", vote(0, voter)].join("\n"),
    );

  test("a column of a grid may decide, since it meets every row", () => {
    useQuorums(["01", "23"], ["02", "13"]);
    const { violated, end } = decideWith(2);
    expect(end.nodes.server[0]?.executed).toBe(1);
    expect(violated).toEqual([]);
  });

  test("a row may not", () => {
    useQuorums(["01", "23"], ["01", "23"]);
    expect(decideWith(1).violated).toContain("decisions-have-a-quorum");
  });

  test("only those servers stay down that leave both kinds of quorum", () => {
    const ofThree = ["01", "02", "12"];
    useQuorums(ofThree, ofThree);
    expect(scenario(paxos({ ...OUTAGES, servers: 5 }), prepare(0, 1)).violated).toEqual([]);
  });

  test("no single server may be indispensable", () => {
    useQuorums(["01", "02"], ["01", "02"]);
    expect(scenario(paxos(OUTAGES), prepare(0, 1)).violated).toEqual(["termination"]);
  });
});

describe("nothing-is-left-behind", () => {
  const votesOnce: typeof soundRules.mayVote = ({ promised, votes }, epoch, slot) =>
    epoch >= promised && votes.get(slot)?.epoch !== epoch;

  test("fails if a live leader cannot get a lost vote again, even before any vote", () => {
    replaceRules({ mayVote: votesOnce });
    expect(scenario(paxos(OUTAGES), prepare(0, 1)).violated).toEqual(["nothing-is-left-behind"]);
  });

  test("leaves a lost proposal that no client awaits to a takeover", () => {
    const answered = [prepare(0, 1), "client 0 -> server 0 request", vote(0, 1), "server 0 -> client 0 reply"];
    const steps = [...answered, "server 1 timeout", prepare(1, 2)];
    const { violated, end } = scenario(paxos(OUTAGES), steps.join("\n"));
    expect(end.nodes.server[1]?.leadership).toMatchObject({ phase: "leading", next: 1 });
    expect(violated).toEqual([]);
  });
});

test("leaders-propose-new-requests reports only the delivery that it has tried", async () => {
  replaceRules({ isAcknowledged: () => true });
  const result = await check(paxos({ servers: 2, requests: 1, timeouts: 0, lemmas: true }), {
    until: ["leaders-propose-new-requests"],
  });
  expect(JSON.stringify(result)).toContain("if request 1 of client 0 arrived now");
});
