/**
 * A simplified Fast Paxos whose actions read three of four voters, so that a search spends its time in calls of the
 * model. Rounds 0 and 2 are fast, and 1 and 3 are classic. A voter's state is its vote in each round.
 */
import { always, defineModel, step, transitionSystem, violation } from "synod";

const VOTERS = ["v0", "v1", "v2", "v3"];
const QUORUMS = VOTERS.map((absent) => VOTERS.filter((voter) => voter !== absent));
const ROUNDS = [0, 1, 2, 3];
const FAST_ROUNDS = [0, 2];
const RECOVERIES = [
  { fast: 0, classic: 1 },
  { fast: 0, classic: 3 },
  { fast: 2, classic: 3 },
];
const VALUES = [1, 2, 3];
const NONE = 0;
/** What the coordinator asks for in a fast round. */
const ANY = -1;

const open = (round) => ({
  name: "open",
  args: { round },
  reads: ["asked"],
  next: ({ asked }) => [{ asked: asked.with(round, ANY) }],
});

const vote = (voter, round) => ({
  name: "vote",
  args: { voter, round },
  reads: ["asked", voter],
  next({ asked, [voter]: votes }) {
    const last = votes.findLastIndex((value) => value !== NONE);
    if (asked[round] === NONE || last >= round) return [];
    const preferred = last < 0 ? VALUES : [votes[last]];
    const choices = asked[round] === ANY ? preferred : [asked[round]];
    return choices.map((value) => ({ [voter]: votes.with(round, value) }));
  },
});

const decide = (quorum) => ({
  name: "decide",
  args: { quorum },
  reads: quorum,
  next: (state) =>
    state[quorum[0]]
      .filter((value, round) => value !== NONE && quorum.every((voter) => state[voter][round] === value))
      .map((decided) => ({ decided })),
});

/** After a collision in a fast round, asks for one of the most frequent values in a classic round. */
const recover = (quorum) => ({
  name: "recover",
  args: { quorum },
  reads: ["asked", ...quorum],
  next: (state) =>
    RECOVERIES.flatMap(({ fast, classic }) => {
      const { asked } = state;
      const seen = quorum.map((voter) => state[voter][fast]);
      const distinct = new Set(seen).size;
      if (asked[classic] !== NONE || seen.includes(NONE) || distinct === 1) return [];
      const earlier = asked[1] || asked[3];
      const mostVotes = distinct === 2 ? 2 : 1;
      return VALUES.filter((value) => seen.filter((each) => each === value).length === mostVotes)
        .filter((value) => earlier === NONE || earlier === value)
        .map((value) => ({ asked: asked.with(classic, value) }));
    }),
});

const blank = ROUNDS.map(() => NONE);
const initial = { asked: blank, decided: NONE, ...Object.fromEntries(VOTERS.map((voter) => [voter, blank])) };
const actions = [
  ...FAST_ROUNDS.map(open),
  ...VOTERS.flatMap((voter) => ROUNDS.map((round) => vote(voter, round))),
  ...QUORUMS.flatMap((quorum) => [decide(quorum), recover(quorum)]),
];

const properties = [
  step("decides-once", (before, after) =>
    before.decided === NONE || before.decided === after.decided ? undefined : violation("the decision changes"),
  ),
  always("was-proposed", (state) => {
    const hasProposed = (voter) => FAST_ROUNDS.some((round) => state[voter][round] === state.decided);
    return state.decided === NONE || VOTERS.some(hasProposed) ? undefined : violation("nobody proposed the decision");
  }),
];

export default defineModel({
  name: "fast-paxos",
  about: "Simplified Fast Paxos",
  build: () => ({ system: transitionSystem({ initial, actions }), properties }),
});
