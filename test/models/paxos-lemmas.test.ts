// The lemmas of Paxos blame only what can do harm.
import { check, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { localLemmas } from "../../models/paxos/lemmas.ts";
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
  const lemma = localLemmas.find(({ name }) => name === "executed-requests-stay-known");
  expect((await check(modelOf(system, lemma as never))).verdict).toBe(verdict);
});
