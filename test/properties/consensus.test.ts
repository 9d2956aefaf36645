// Tests each consensus property on states that satisfy and violate it, including the evidence message.

import {
  agreement,
  aValueIsChosen,
  aValueIsDecided,
  chosenBy,
  decidesOnce,
  decidesOnlyWishes,
  laterEpochAdoptsEarlierVote,
  learnsOnlyChosen,
  neverLearnsOtherwise,
  onceChosenAlwaysChosen,
  oneValuePerEpoch,
  promisesNeverGoBack,
  twoProposersActive,
  validity,
} from "synod/properties";
import { describe, expect, test } from "vitest";

const decided = (by: string, value: string, slot?: number) => ({ by, value, ...(slot !== undefined && { slot }) });
const cast = (acceptor: string, epoch: number, value: string) => ({ acceptor, epoch, value });

describe("chosen", () => {
  const votes = [cast("A", 0, "a"), cast("B", 1, "a"), cast("C", 1, "b"), cast("B", 2, "a")];

  test("a value is chosen only by a quorum of votes in the same epoch", () => {
    expect(chosenBy(votes, 2)).toEqual([]);
    expect(chosenBy([...votes, cast("C", 2, "a")], 2)).toEqual([{ by: "B and C", epoch: 2, value: "a" }]);
  });

  test("a duplicate vote counts once", () => {
    expect(chosenBy([cast("A", 0, "a"), cast("A", 0, "a")], 2)).toEqual([]);
  });

  test("slots are counted separately", () => {
    const inSlots = [0, 1].map((slot) => ({ ...cast(`acceptor ${slot}`, 0, "a"), slot }));
    expect(chosenBy(inSlots, 2)).toEqual([]);
    expect(chosenBy(inSlots, 1)).toHaveLength(2);
  });
});

describe("agreement", () => {
  const messageFor = (...decisions: { by: string; value: string; epoch?: number }[]) =>
    agreement.check({ decisions })?.message;

  test("holds when the same value is decided twice", () => {
    expect(messageFor(decided("learner 0", "a"), decided("learner 1", "a"))).toBe(undefined);
  });

  test("fails for two different values and names both", () => {
    expect(messageFor({ ...decided("A and B", "b"), epoch: 1 }, decided("learner 1", "a"))).toBe(
      "b was chosen by A and B in epoch 1, but learner 1 decided a",
    );
  });

  test("allows different values in different slots", () => {
    expect(messageFor(decided("learner 0", "a", 0), decided("learner 0", "b", 1))).toBe(undefined);
    expect(messageFor(decided("learner 0", "a", 3), decided("learner 1", "b", 3))).toMatch(/^slot 3: learner 0/);
  });
});

describe("validity", () => {
  const learned = [decided("learner 0", "c")];

  test("if all proposers want the same value, no other value may be decided", () => {
    expect(validity.check({ learned, wishes: ["a", "a"] })?.message).toBe("all wanted a, but learner 0 decided c");
    expect(validity.check({ learned, wishes: ["c", "c"] })).toBe(undefined);
    expect(validity.check({ learned, wishes: ["a", "b"] })).toBe(undefined);
  });

  test("a decided value must have been proposed", () => {
    expect(decidesOnlyWishes.check({ learned, wishes: ["a", "b"] })?.message).toBe(
      "learner 0 decided c, which no proposer wanted",
    );
    expect(decidesOnlyWishes.check({ learned, wishes: ["a", "c"] })).toBe(undefined);
  });
});

describe("integrity", () => {
  const learner = (...values: [value: string, slot?: number][]) => ({
    name: "learner 0",
    learned: values.map(([value, slot]) => ({ value, ...(slot !== undefined && { slot }) })),
  });

  describe("decides once", () => {
    const before = { learned: [decided("learner 0", "a")] };
    const messageFor = (learned: { by: string; value: string }[]) => decidesOnce.check(before, { learned })?.message;

    test("holds when a decision is unchanged and other learners decide", () => {
      expect(messageFor([decided("learner 1", "b"), decided("learner 0", "a")])).toBe(undefined);
    });

    test("fails when a decision is changed or forgotten", () => {
      expect(messageFor([decided("learner 0", "b")])).toBe("learner 0 decided a, then b");
      expect(messageFor([decided("learner 1", "a")])).toBe("learner 0 decided a, then forgot it");
    });
  });

  test("a learner that may forget a decision must still not change it", () => {
    const messageFor = (...values: [string, number][]) =>
      neverLearnsOtherwise.check({ learners: [learner(["a", 0], ["b", 1])] }, { learners: [learner(...values)] })
        ?.message;
    expect(messageFor()).toBe(undefined);
    expect(messageFor(["b", 1], ["c", 2])).toBe(undefined);
    expect(messageFor(["a", 0], ["c", 1])).toBe("slot 1: learner 0 decided b, then c");
  });

  test("a learned value must have been chosen", () => {
    const messageFor = (...chosen: { by: string; value: string }[]) =>
      learnsOnlyChosen.check({ learners: [learner(["a"])], chosen })?.message;
    expect(messageFor(decided("A and B", "a"))).toBe(undefined);
    expect(messageFor(decided("A and B", "b"))).toBe("learner 0 decided a, which no quorum voted for");
  });

  test("a learned value must have been chosen in the same slot", () => {
    const learned = { learners: [learner(["a", 1])], chosen: [decided("A and B", "a", 0)] };
    expect(learnsOnlyChosen.check(learned)?.message).toBe("slot 1: learner 0 decided a, which no quorum voted for");
  });
});

describe("one value per epoch", () => {
  const messageFor = (...proposals: { epoch: number; value: string; slot?: number }[]) =>
    oneValuePerEpoch.check({ proposals })?.message;

  test("allows different values in different epochs or slots", () => {
    expect(messageFor({ epoch: 0, value: "a" }, { epoch: 1, value: "b" })).toBe(undefined);
    expect(messageFor({ epoch: 0, value: "a", slot: 0 }, { epoch: 0, value: "b", slot: 1 })).toBe(undefined);
  });

  test("fails for two values in one epoch", () => {
    expect(messageFor({ epoch: 1, value: "a" }, { epoch: 1, value: "b" })).toBe(
      "a and b were both proposed in epoch 1",
    );
  });
});

describe("promises never go back", () => {
  const messageFor = (from: [number, number], to: [number, number]) => {
    const acceptors = ([promised, votedIn]: [number, number]) => ({ acceptors: [{ name: "A", promised, votedIn }] });
    return promisesNeverGoBack.check(acceptors(from), acceptors(to))?.message;
  };

  test("holds when epochs increase", () => {
    expect(messageFor([0, -1], [2, 0])).toBe(undefined);
  });

  test("fails when the promised epoch decreases", () => {
    expect(messageFor([1, -1], [0, -1])).toBe("A had promised epoch 1 and is back at epoch 0");
  });

  test("fails when a vote is forgotten", () => {
    expect(messageFor([1, 1], [1, -1])).toBe("A had voted in epoch 1 and has forgotten it");
  });
});

describe("once chosen, always chosen", () => {
  const chosen = [{ ...decided("A and B", "a"), epoch: 0 }];
  const holding = (...votes: { epoch: number; value: string }[]) => ({ chosen, holders: [{ name: "B", votes }] });
  const vote = (epoch: number, value: string) => ({ epoch, value });

  test("a vote for the chosen value may be replaced by a later vote for the same value", () => {
    expect(onceChosenAlwaysChosen.check(holding(vote(0, "a")), holding(vote(1, "a")))).toBe(undefined);
  });

  test("a vote for another value or from an earlier epoch may be replaced by any vote", () => {
    expect(onceChosenAlwaysChosen.check(holding(vote(0, "b")), holding(vote(1, "c")))).toBe(undefined);
    expect(onceChosenAlwaysChosen.check(holding(vote(-1, "a")), holding(vote(1, "b")))).toBe(undefined);
  });

  test("a vote for the chosen value must not be forgotten or replaced by a vote for another value", () => {
    expect(onceChosenAlwaysChosen.check(holding(vote(0, "a")), holding(vote(1, "b")))?.message).toBe(
      "a was chosen by A and B in epoch 0, but B now holds b",
    );
    expect(onceChosenAlwaysChosen.check(holding(vote(0, "a")), holding())?.message).toBe(
      "a was chosen by A and B in epoch 0, but B has forgotten its vote for it",
    );
  });
});

describe("witnesses", () => {
  test("the decided and chosen witnesses are reached only once there is such a value", () => {
    expect(aValueIsDecided.check({ learned: [] })).toBe(false);
    expect(aValueIsDecided.check({ learned: [decided("learner 0", "a")] })).toBe(true);
    expect(aValueIsChosen.check({ chosen: [] })).toBe(false);
    expect(aValueIsChosen.check({ chosen: [decided("A and B", "a")] })).toBe(true);
  });

  test("adoption means that a proposer proposes a value other than its own", () => {
    expect(laterEpochAdoptsEarlierVote.check({ proposals: [{ epoch: 1, value: "b", wish: "b" }] })).toBe(false);
    expect(laterEpochAdoptsEarlierVote.check({ proposals: [{ epoch: 1, value: "a", wish: "b" }] })).toBe(true);
  });

  test("two proposers must be active in the same state", () => {
    const active = (...proposers: boolean[]) => ({ proposers: proposers.map((isActive) => ({ isActive })) });
    expect(twoProposersActive.check(active(true, false))).toBe(false);
    expect(twoProposersActive.check(active(true, false, true))).toBe(true);
  });
});
