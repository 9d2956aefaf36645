/**
 * A promise reports all of the acceptor's votes in the requested slots, whether decided or not, and is recorded before
 * it is sent. A single omitted vote could be the only visible trace of a decision.
 */
import { alwaysEach, stepEach, violation } from "synod";
import { isSameVote, type SlotVote, type Voter, voteText } from "../../../properties/shared/slot-vote.ts";

/** A promise in flight to a leader. */
export interface PromiseInFlight {
  readonly acceptor: string;
  readonly epoch: number;
  /** The promise covers the slots from `from` (inclusive) to `to` (exclusive). Omit both to cover all slots. */
  readonly from?: number;
  readonly to?: number;
  readonly votes: readonly SlotVote[];
}

/** The view read by `promisesTellAll`. */
export interface PromisesInFlightView {
  /** All acceptors, in a stable order. Votes in slots before `base` have been deleted. */
  readonly acceptors: readonly (Voter & { readonly base?: number })[];
  readonly promisesInFlight: readonly PromiseInFlight[];
}

/** The view read by `promisesTellAllWhenSent`. */
export interface SentPromisesView extends PromisesInFlightView {
  /** Returns the promises that were not yet in flight in the previous state. */
  promisesSince(before: SentPromisesView): readonly PromiseInFlight[];
}

type Acceptor = PromisesInFlightView["acceptors"][number];

const name = "promises-tell-all";
const about = {
  about: "A promise is recorded before it is sent, and reports every vote in the requested slots.",
  source: "lecture: epochs",
};

/** Invariant: every promise in flight has been recorded and reports all votes in the requested slots. */
export const promisesTellAll = alwaysEach<PromisesInFlightView, Acceptor>(
  name,
  ({ acceptors }) => acceptors,
  (acceptor, { promisesInFlight }) => findingAmong(promisesInFlight, acceptor),
  about,
);

/** Like `promisesTellAll`, but checks a promise only when it is sent, so a reduced search can drop stale promises. */
export const promisesTellAllWhenSent = stepEach<SentPromisesView, Acceptor>(
  name,
  ({ acceptors }) => acceptors,
  (_, acceptor, { before, after }) => findingAmong(after.promisesSince(before), acceptor),
  about,
);

function findingAmong(promises: readonly PromiseInFlight[], acceptor: Acceptor) {
  for (const promise of promises) {
    const finding = promise.acceptor === acceptor.name ? findingIn(promise, acceptor) : undefined;
    if (finding !== undefined) return finding;
  }
  return undefined;
}

/**
 * An acceptor casts no votes in earlier epochs after promising, so any such votes it has now already existed then.
 * Nothing can be concluded about slots in which it has since voted in this epoch or a later one.
 */
function findingIn(promise: PromiseInFlight, { name, promised, votes, base = 0 }: Acceptor) {
  const { epoch } = promise;
  if (promised < epoch) return violation(`${name} sent a promise for epoch ${epoch} without recording it`, { promise });
  const own = votes.filter(isAskedFor(promise));
  const omitted = own.find(
    (vote) => vote.epoch < epoch && !promise.votes.some((reported) => isSameVote(reported, vote)),
  );
  if (omitted !== undefined) {
    const what = `without reporting its vote for ${textOf(omitted)}`;
    return violation(`${name} promised epoch ${epoch} ${what}`, { promise, votes });
  }
  const invented = promise.votes.find((reported) => {
    if ((reported.slot ?? 0) < base) return false;
    const vote = own.find(({ slot }) => slot === reported.slot);
    return vote === undefined || (vote.epoch < epoch && !isSameVote(vote, reported));
  });
  if (invented === undefined) return undefined;
  return violation(
    `${name} promised epoch ${epoch} and reported a vote for ${textOf(invented)}, which it does not have`,
    {
      promise,
      votes,
    },
  );
}

function isAskedFor({ from = 0, to = Number.POSITIVE_INFINITY }: PromiseInFlight) {
  return ({ slot = 0 }: SlotVote) => slot >= from && slot < to;
}

function textOf(vote: SlotVote): string {
  return vote.slot === undefined ? voteText(vote) : `${voteText(vote)} in slot ${vote.slot}`;
}
