// Tests both kinds of learner (notified by the proposer, or counting votes) and that a learner decides only once.
import { expect, test } from "vitest";
import {
  type CountingLearner,
  countingLearner,
  learnerRules,
  notifiedLearner,
} from "../../../models/basic-paxos/learner.ts";
import type { Value } from "../../../models/basic-paxos/messages.ts";
import { deliver } from "../one-step.ts";
import { a, b, epoch } from "./words.ts";

const learn = (decided: Value | null, value: Value) =>
  deliver(notifiedLearner, { before: { decided }, from: "proposer 0", message: { type: "learn", value } }).after;

const counting = countingLearner({ acceptors: 3, rules: learnerRules });

/** Returns the state of a counting learner after it receives the votes `[acceptor, epoch, value]` in order. */
const hearing = (...votes: readonly (readonly [from: number, epoch: number, value: Value])[]) =>
  votes.reduce<CountingLearner>(
    (before, [from, number, value]) =>
      deliver(counting, {
        before,
        from: `acceptor ${from}`,
        message: { type: "accepted", epoch: epoch(number), value },
      }).after,
    { decided: null, heard: [] },
  );

test("a learner decides the value that the proposer announces", () => {
  expect(learn(null, a)).toEqual({ decided: "a" });
});

test("a learner decides only once", () => {
  expect(learn(a, b)).toEqual({ decided: "a" });
});

test("a learner decides on a majority of votes in one epoch", () => {
  expect(hearing([0, 1, b]).decided).toBe(null);
  expect(hearing([0, 1, b], [2, 1, b])).toEqual({ decided: "b", heard: [] });
});

test("votes for the same value in different epochs are counted separately", () => {
  expect(hearing([0, 0, a], [1, 2, a]).decided).toBe(null);
});

test("a duplicate vote counts once", () => {
  expect(hearing([0, 0, a], [0, 0, a]).decided).toBe(null);
});

test("votes from different epochs can arrive in any order", () => {
  expect(hearing([0, 0, a], [1, 1, b], [2, 0, a]).decided).toBe("a");
  expect(hearing([0, 0, a], [1, 1, b])).toEqual(hearing([1, 1, b], [0, 0, a]));
});

test("a learner that has decided ignores further votes", () => {
  expect(hearing([0, 0, a], [1, 0, a], [1, 1, b], [2, 1, b])).toEqual({ decided: "a", heard: [] });
});
