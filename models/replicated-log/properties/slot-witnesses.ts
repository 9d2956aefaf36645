/**
 * Witnesses that the log really consists of several decisions, including out-of-order decisions, adopted values and
 * noops that fill gaps. Without them, a check of Multi-Paxos might exercise nothing beyond basic Paxos.
 */
import { sometimes } from "synod";
import { indexBySlot } from "../../../properties/shared/by-slot.ts";
import { NOOP } from "../../../properties/shared/replay.ts";
import type { Decision } from "../../../properties/single-value/decision.ts";
import type { Proposal } from "../../../properties/single-value/one-value-per-epoch.ts";

interface ChosenView {
  /** The decisions implied by all votes ever cast, with their epochs. */
  readonly chosen: readonly Decision[];
}

/** The view read by `anEarlierVoteIsAdopted`. */
export interface ChosenProposalsView extends ChosenView {
  /** Every proposal ever made. */
  readonly proposals: readonly Proposal[];
}

/** Witness: a value proposed by an earlier leader is chosen in a later leader's epoch. */
export const anEarlierVoteIsAdopted = sometimes<ChosenProposalsView>(
  "an-earlier-vote-is-adopted",
  (view) => {
    const requests = view.chosen.filter(({ value }) => value !== NOOP);
    if (requests.length === 0) return false;
    const proposedIn = indexBySlot(view.proposals);
    return requests.some(({ slot, epoch = 0, value }) =>
      proposedIn(slot).some((each) => each.value === value && each.epoch < epoch),
    );
  },
  { about: "A value proposed by an earlier leader is chosen in a later leader's epoch.", source: "lecture: epochs" },
);

/** Witness: a noop fills a gap, so that later slots can be executed. */
export const aNoopIsChosen = sometimes<ChosenView>(
  "a-noop-is-chosen",
  ({ chosen }) => chosen.some(({ value }) => value === NOOP),
  { about: "A noop fills a gap, so that later slots can be executed.", source: "lecture: noops" },
);

/** Witness: a slot is chosen before its predecessor. */
export const aLaterSlotIsChosenFirst = sometimes<ChosenView>(
  "a-later-slot-is-chosen-first",
  ({ chosen }) => {
    const decided = new Set(chosen.map(({ slot = 0 }) => slot));
    return chosen.some(({ slot = 0 }) => slot > 0 && !decided.has(slot - 1));
  },
  { about: "A slot is chosen before its predecessor.", source: "lecture: pipelining" },
);
