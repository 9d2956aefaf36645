/**
 * A server that has lost its disk neither promises nor votes until it has learned what it may have promised and voted
 * for before. Messages that it sent before the loss may still arrive, but it sends no new promises or votes.
 */
import { sometimes, stepEach, violation } from "synod";
import { isSameVote, type SlotVote } from "../../../properties/shared/slot-vote.ts";

/** A replica that may be recovering from a disk loss. */
export interface RecoveringReplica {
  readonly name: string;
  /** How many times this server has been destroyed and replaced. */
  readonly incarnation: number;
  /** Whether the replica has lost its disk and has not yet recovered its state. */
  readonly isRecovering: boolean;
}

/** The view read by `recoversInSilence`. */
export interface RecoveryView {
  /** All replicas, in a stable order. */
  readonly replicas: readonly RecoveringReplica[];
  readonly promisesInFlight: readonly { readonly acceptor: string; readonly epoch: number }[];
  readonly votesInFlight: readonly (SlotVote & { readonly acceptor: string })[];
}

/** Step property: a server that has lost its disk sends no promises or votes until it has recovered. */
export const recoversInSilence = stepEach<RecoveryView, RecoveringReplica>(
  "recovers-in-silence",
  ({ replicas }) => replicas,
  (was, is, { before, after }) => {
    const { name } = is;
    if (!is.isRecovering || was.incarnation !== is.incarnation) return undefined;
    const promise = newOf(
      name,
      (view) => view.promisesInFlight,
      before,
      after,
      (a, b) => a.epoch === b.epoch,
    );
    if (promise !== undefined)
      return violation(`${name} has promised epoch ${promise.epoch} while it is recovering`, { promise });
    const vote = newOf(name, (view: RecoveryView) => view.votesInFlight, before, after, isSameVote);
    if (vote === undefined) return undefined;
    return violation(`${name} has voted for ${vote.value} in epoch ${vote.epoch} while it is recovering`, { vote });
  },
  {
    about: "A server that has lost its disk sends no promises or votes until it has recovered.",
    source: "lecture: failure recovery",
  },
);

/** Returns a message from the acceptor that was not in flight before the step. */
function newOf<View, Sent extends { readonly acceptor: string }>(
  acceptor: string,
  inFlight: (view: View) => readonly Sent[],
  before: View,
  after: View,
  isSame: (one: Sent, other: Sent) => boolean,
): Sent | undefined {
  const own = (view: View) => inFlight(view).filter((each) => each.acceptor === acceptor);
  const sent = own(after);
  if (sent.length === 0) return undefined;
  const earlier = own(before);
  return sent.find((one) => !earlier.some((each) => isSame(each, one)));
}

/** Witness: the replacement of a destroyed server completes its recovery. */
export const aServerRecovers = sometimes<{ readonly replicas: readonly RecoveringReplica[] }>(
  "a-server-recovers",
  ({ replicas }) => replicas.some(({ incarnation, isRecovering }) => incarnation > 0 && !isRecovering),
  { about: "The replacement of a destroyed server completes its recovery.", source: "lecture: failure recovery" },
);

/** Witness: the replacement of a destroyed server executes at least one slot. */
export const aReplacedLearnerCatchesUp = sometimes<{
  readonly learners: readonly { readonly incarnation: number; readonly executed: number }[];
}>(
  "a-replaced-learner-catches-up",
  ({ learners }) => learners.some(({ incarnation, executed }) => incarnation > 0 && executed > 0),
  { about: "The replacement of a destroyed server executes at least one slot.", source: "lecture: failure recovery" },
);

/** The view read by `aPromiseOutlivesItsAcceptor`. */
export interface ForgottenPromiseView {
  readonly replicas: readonly (RecoveringReplica & { readonly promised: number })[];
  readonly promisesInFlight: readonly { readonly acceptor: string; readonly epoch: number }[];
}

/** Witness: a promise from a destroyed server is still in flight, and its replacement has no record of it. */
export const aPromiseOutlivesItsAcceptor = sometimes<ForgottenPromiseView>(
  "a-promise-outlives-its-acceptor",
  ({ replicas, promisesInFlight }) =>
    replicas.some(
      ({ name, incarnation, isRecovering, promised }) =>
        incarnation > 0 &&
        !isRecovering &&
        promisesInFlight.some(({ acceptor, epoch }) => acceptor === name && epoch > promised),
    ),
  {
    about: "A promise from a destroyed server is still in flight, and its replacement has no record of it.",
    source: "lecture: failure recovery",
  },
);

/** The view read by `aVoteOutlivesItsAcceptor`. */
export interface ForgottenVoteView {
  readonly replicas: readonly (RecoveringReplica & { readonly votes: readonly SlotVote[] })[];
  readonly votesInFlight: readonly (SlotVote & { readonly acceptor: string })[];
}

/** Witness: a vote from a destroyed server is still in flight, and its replacement has no record of it. */
export const aVoteOutlivesItsAcceptor = sometimes<ForgottenVoteView>(
  "a-vote-outlives-its-acceptor",
  ({ replicas, votesInFlight }) =>
    replicas.some(
      ({ name, incarnation, isRecovering, votes }) =>
        incarnation > 0 &&
        !isRecovering &&
        votesInFlight.some((vote) => vote.acceptor === name && !votes.some((own) => isSameVote(own, vote))),
    ),
  {
    about: "A vote from a destroyed server is still in flight, and its replacement has no record of it.",
    source: "lecture: failure recovery",
  },
);

/** The view read by `aRecoveredServerIsCounted`. */
export interface RecoveredLeaderView {
  readonly replicas: readonly RecoveringReplica[];
  /** The leader of epoch 0 needs no promises. */
  readonly leaders: readonly { readonly phase: string; readonly epoch: number; readonly promises: readonly string[] }[];
}

/** Witness: a leader's quorum includes a promise from a server that was destroyed and has recovered. */
export const aRecoveredServerIsCounted = sometimes<RecoveredLeaderView>(
  "a-recovered-server-is-counted",
  ({ replicas, leaders }) =>
    leaders.some(
      ({ phase, epoch, promises }) =>
        phase === "leading" &&
        epoch > 0 &&
        replicas.some(({ name, incarnation, isRecovering }) => {
          return incarnation > 0 && !isRecovering && promises.includes(name);
        }),
    ),
  {
    about: "A leader's quorum includes a promise from a server that was destroyed and has recovered.",
    source: "lecture: failure recovery",
  },
);
