/**
 * The variables and actions of Voting.tla, with their TLA+ names. Acceptors vote in numbered ballots. There are no
 * messages: an acceptor sees the state of all the others.
 */
import { type Action, type System, transitionSystem } from "synod";
import { quorumsOf } from "../lamport-paxos/quorum.ts";
import { type Size, upTo, type Value, type Vote, valuesUpTo } from "../lamport-paxos/state.ts";

/** Both variables are indexed by acceptor. */
export interface VotingState {
  /** The votes that it has cast, sorted by ballot. */
  readonly votes: readonly (readonly Vote[])[];
  /** It will cast no vote in an earlier ballot. */
  readonly maxBal: readonly number[];
}

type Quorum = readonly number[];

/** Returns the value that acceptor a has voted for in ballot b, or undefined if DidNotVoteAt(a, b). */
export function voteAt({ votes }: Pick<VotingState, "votes">, a: number, b: number): Value | undefined {
  return votes[a]?.find(({ ballot }) => ballot === b)?.value;
}

/**
 * No other value than v has been or can be chosen before ballot b. The quorum has left those ballots, and either it has
 * not voted in them, or a member has voted for v in the last one in which any has voted (c).
 */
export function showsSafeAt(state: VotingState, quorum: Quorum, b: number, v: Value): boolean {
  if (!quorum.every((a) => (state.maxBal[a] as number) >= b)) return false;
  const c = upTo(b).findLast((d) => quorum.some((a) => voteAt(state, a, d) !== undefined));
  return c === undefined || quorum.some((a) => voteAt(state, a, c) === v);
}

function increaseMaxBal(a: number, b: number): Action<VotingState> {
  return {
    name: "IncreaseMaxBal",
    args: { a, b },
    reads: ["maxBal"],
    next: ({ maxBal }) => (b > (maxBal[a] as number) ? { maxBal: maxBal.with(a, b) } : undefined),
  };
}

function voteFor(a: number, b: number, v: Value, isSafe: (state: VotingState) => boolean): Action<VotingState> {
  return {
    name: "VoteFor",
    args: { a, b, v },
    reads: ["votes", "maxBal"],
    next(state) {
      const { votes, maxBal } = state;
      if ((maxBal[a] as number) > b || voteAt(state, a, b) !== undefined) return undefined;
      if (votes.some((_, c) => (voteAt(state, c, b) ?? v) !== v) || !isSafe(state)) return undefined;
      return { votes: votes.with(a, [...(votes[a] ?? []), { ballot: b, value: v }]), maxBal: maxBal.with(a, b) };
    },
  };
}

/** A seeded bug replaces `showsSafe`. */
export function systemOf({ acceptors, values, ballots }: Size, showsSafe = showsSafeAt): System<VotingState> {
  const quorums = quorumsOf(acceptors);
  const actionsOf = (a: number, b: number) => [
    increaseMaxBal(a, b),
    ...valuesUpTo(values).map((v) => voteFor(a, b, v, (state) => quorums.some((q) => showsSafe(state, q, b, v)))),
  ];
  return transitionSystem<VotingState>({
    initial: { votes: upTo(acceptors).map(() => []), maxBal: upTo(acceptors).map(() => -1) },
    actions: upTo(acceptors).flatMap((a) => upTo(ballots).flatMap((b) => actionsOf(a, b))),
  });
}
