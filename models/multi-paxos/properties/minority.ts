/** A minority of servers cannot decide anything, no matter how long it is partitioned from the rest. */
import { alwaysEach, violation } from "synod";

interface Learner {
  readonly name: string;
  /** Whether the learner is on the minority side of the partition. */
  readonly isCutOff: boolean;
  readonly learned: readonly { readonly value: string }[];
}

/** Invariant: at most one side of a partition has a majority and can make progress. The other side must wait. */
export const aMinorityDecidesNothing = alwaysEach<{ readonly learners: readonly Learner[] }, Learner>(
  "a-minority-decides-nothing",
  ({ learners }) => learners,
  ({ name, isCutOff, learned }) => {
    const [first] = isCutOff ? learned : [];
    return first && violation(`${name} is cut off from a majority, but has learned ${first.value}`, { learner: name });
  },
  {
    about: "At most one side of a partition has a majority and can make progress. The other side must wait.",
    source: "lecture: basic Paxos, single leader",
  },
);
