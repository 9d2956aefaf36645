// The lemmas of Paxos blame only what can do harm.
import { check, scenario, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { paxos } from "../../models/paxos/index.ts";
import { learnerLemma } from "../../models/paxos/lemmas.ts";
import { modelOf } from "../model-of.ts";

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
