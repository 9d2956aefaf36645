/**
 * The learner finds out which value was chosen. It either receives the result from the proposer or counts the
 * acceptors' votes itself, which gives "less latency but more messages".
 */
import { type Address, defineNode } from "synod";
import type { Message, Value, Vote } from "./messages.ts";
import { including } from "./ordered-set.ts";
import { majority } from "./quorum.ts";

export interface Learner {
  decided: Value | null;
}

export interface CountingLearner extends Learner {
  /** The votes received so far, sorted. Cleared once the learner has decided. */
  heard: HeardVote[];
}

export interface HeardVote extends Vote {
  readonly from: Address;
}

/** The learner's safety rules. Each seeded bug in bugs.ts breaks exactly one rule. */
export interface LearnerRules {
  /** Whether two votes count towards the same quorum. */
  countTogether(a: Vote, b: Vote): boolean;
}

export const learnerRules: LearnerRules = {
  /** A quorum must consist of votes from a single epoch. All votes in one epoch are for the same value. */
  countTogether: (a, b) => a.epoch === b.epoch,
};

/**
 * A learner that receives the result from the proposer, which counts the votes. The first result is final (integrity).
 */
export const notifiedLearner = defineNode<Learner, Message>({
  name: "learner",
  initial: () => ({ decided: null }),
  on: {
    learn(self, { value }) {
      self.decided ??= value;
    },
  },
});

/** A learner that counts votes itself and decides once it has a quorum in one epoch. */
export function countingLearner({ acceptors, rules }: { readonly acceptors: number; readonly rules: LearnerRules }) {
  return defineNode<CountingLearner, Message>({
    name: "learner",
    initial: () => ({ decided: null, heard: [] }),
    on: {
      accepted(self, { epoch, value }, { from }) {
        if (self.decided !== null) return;
        const vote = { from, epoch, value };
        self.heard = including(self.heard, vote, textOf);
        const voters = self.heard.filter((other) => rules.countTogether(other, vote)).map((other) => other.from);
        if (new Set(voters).size < majority(acceptors)) return;
        self.decided = value;
        self.heard = [];
      },
    },
  });
}

const textOf = ({ from, epoch, value }: HeardVote) => `${epoch} ${from} ${value}`;
