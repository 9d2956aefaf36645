/** The intermediate goals of staged searches. In each, a message in flight could mislead its receiver. */
import { type Property, sometimes } from "synod";
import { aPromiseOutlivesItsAcceptor, aVoteOutlivesItsAcceptor } from "../properties/recovers-in-silence.ts";
import type { MultiPaxosView } from "./view.ts";

const aPrepareOutlivesItsLeader = sometimes<MultiPaxosView>(
  "a-prepare-outlives-its-leader",
  ({ replicas, network }) =>
    replicas.some(
      ({ name, incarnation, isRecovering, promised }) =>
        incarnation > 0 &&
        !isRecovering &&
        network.ofType("prepare").some(({ from, message }) => from === name && message.epoch > promised),
    ),
  { about: "A prepare from a destroyed server is still in flight, and its replacement has no record of that epoch." },
);

const aPromiseIsForOtherSlots = sometimes<MultiPaxosView>(
  "a-promise-is-for-other-slots",
  ({ promisesInFlight, leaders, acceptors }) =>
    promisesInFlight.some(({ leader, acceptor, epoch, from }) => {
      const receiver = leaders.find(({ name }) => name === leader);
      if (receiver?.phase !== "preparing" || receiver.epoch !== epoch || receiver.from === from) return false;
      return acceptors.some(({ name, votes }) => name === acceptor && votes.some(({ slot }) => slot === receiver.from));
    }),
  { about: "A promise has the epoch that a leader prepares, but is for other slots, so it omits a vote that matters." },
);

const aDeletedSlotLooksLikeAGap = sometimes<MultiPaxosView>(
  "a-deleted-slot-looks-like-a-gap",
  ({ promisesInFlight, acceptors }) =>
    promisesInFlight.some(
      ({ leader, base, votes }) =>
        base !== undefined &&
        votes.length > 0 &&
        acceptors.some((each) => each.name === leader && each.votes.length === 0),
    ),
  { about: "A promise reports a vote after a deleted slot to a leader that has no votes of its own." },
);

export const landmarks: readonly Property<MultiPaxosView>[] = [
  aPromiseOutlivesItsAcceptor,
  aVoteOutlivesItsAcceptor,
  aPrepareOutlivesItsLeader,
  aPromiseIsForOtherSlots,
  aDeletedSlotLooksLikeAGap,
];
