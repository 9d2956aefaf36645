// The built-in refinements have the state counts that TLC finds, and fail for a seeded bug and for a wrong mapping.
import { type Checkable, check, refines, simulate } from "synod";
import { commitRefinement, refinesTransactionCommit } from "synod/models/commit-refinement";
import { consensus } from "synod/models/consensus";
import { type LamportPaxosView, lamportPaxos } from "synod/models/lamport-paxos";
import { paxosRefinement, refinesVoting } from "synod/models/paxos-refinement";
import { transactionCommit } from "synod/models/transaction-commit";
import { type TwoPhaseCommitView, twoPhaseCommit } from "synod/models/two-phase-commit";
import { type VotingView, voting } from "synod/models/voting";
import { describe, expect, test } from "vitest";
import { engines, type Sound, testSound } from "./sound-refinements.ts";

const sound: readonly Sound[] = [
  ["consensus", 4, () => consensus()],
  ["transaction-commit", 34, () => transactionCommit()],
  ["commit-refinement", 288, () => commitRefinement()],
  ["two-phase-commit with the refinement", 288, () => twoPhaseCommit.withProperties(refinesTransactionCommit)()],
];

describe("a small refinement", () => {
  for (const each of sound) testSound(each, 40);
});

test("a function may add a refinement of a model whose own properties it does not return", () => {
  const { properties } = lamportPaxos.withProperties(refinesVoting)();
  expect(properties.map(({ name }) => name)).toContain("refines-voting");
  expect(properties.flatMap(({ warnings = [] }) => warnings)).toEqual([]);
});

const anyVoteChooses = refines("wrong", consensus({ values: 2 }), ({ votes }: VotingView) => ({
  chosen: new Set(votes.flat().map(({ value }) => value)),
}));

const onlyLatestVotes = refines("wrong", voting({ ballots: 2 }), ({ acceptors }: LamportPaxosView) => ({
  votes: acceptors.map(({ votes }) => votes.slice(-1)),
  maxBal: acceptors.map(({ maxBal }) => maxBal),
}));

const allCommitAtOnce = refines("wrong", transactionCommit(), ({ participants, tm }: TwoPhaseCommitView) => ({
  rmState: participants.map(({ state }) => (tm.state === "committed" ? "committed" : state)),
}));

const broken: readonly (readonly [name: string, property: string, steps: number, model: () => Checkable])[] = [
  ["voting with its bug", "refines-consensus", 4, () => voting({ ballots: 2, bug: "votes-for-any-value" })],
  ["Paxos with its bug", "refines-voting", 4, () => paxosRefinement({ bug: "one-promise-is-enough" })],
  ["TwoPhase with its bug", "refines-transaction-commit", 6, () => commitRefinement({ bug: "one-vote-is-missing" })],
  ["voting, if any vote chooses", "wrong", 4, () => voting.withProperties(anyVoteChooses)({ ballots: 2 })],
  ["Paxos, if earlier votes are forgotten", "wrong", 10, () => lamportPaxos.withProperties(onlyLatestVotes)()],
  ["TwoPhase, if all commit at once", "wrong", 7, () => twoPhaseCommit.withProperties(allCommitAtOnce)()],
];

describe.each(broken)("%s", (_, property, steps, model) => {
  test.each(engines)(`violates ${property} in ${steps} steps with the engine %s`, async (engine) => {
    const { properties } = await check(model(), { engine });
    expect(properties.find(({ name }) => name === property)?.counterexample?.steps).toHaveLength(steps);
  });

  test("fails in random runs", async () => {
    const { failures } = await simulate(model(), { seed: 1, runs: 2000 });
    expect(failures).toMatchObject([{ counterexample: { property } }]);
  });
});
