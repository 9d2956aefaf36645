// Tests the atomic commitment properties, including on states that two-phase commit never reaches.

import { commitNeedsEveryVote, type Participant, sameOutcome } from "synod/properties";
import { expect, test } from "vitest";

function participants(...given: readonly (readonly [Participant["outcome"], boolean])[]) {
  return { participants: given.map(([outcome, votedYes], index) => ({ by: `rm ${index}`, outcome, votedYes })) };
}

test("one participant may not commit while another aborts", () => {
  const found = sameOutcome.check(participants(["committed", true], [undefined, true], ["aborted", true]));
  expect(found?.message).toBe("rm 0 has committed, but rm 2 has aborted");
});

test("participants may finish at different times with the same outcome", () => {
  expect(sameOutcome.check(participants(["committed", true], [undefined, true]))).toBeUndefined();
  expect(sameOutcome.check(participants(["aborted", false], ["aborted", true]))).toBeUndefined();
});

test("no participant commits before all have voted yes", () => {
  const found = commitNeedsEveryVote.check(participants(["committed", true], [undefined, false]));
  expect(found?.message).toBe("rm 0 has committed, but rm 1 never voted yes");
  expect(commitNeedsEveryVote.check(participants(["aborted", true], [undefined, false]))).toBeUndefined();
});
