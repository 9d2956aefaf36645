// The method that is most likely to answer gets most of the work.
import { expect, test } from "vitest";
import { sum } from "../../src/base/numbers.ts";
import { canReach, METHODS, type Outlook, Sharing } from "../../src/check/shares.ts";
import { SECOND } from "../../src/engine/costs.ts";

/** An explicit search whose levels have grown by a falling factor, down to `growth`, until it had about `states`. */
function searchOf(states: number, growth: number, seconds: number): Outlook["explicit"] {
  const widths = [states * (1 - 1 / growth)];
  for (let factor = growth; widths.length < 8; factor /= 0.95) widths.unshift((widths[0] as number) / factor);
  return { work: seconds * SECOND, workOfModel: 0, states: sum(widths), widths, branching: growth };
}

const NOT_STARTED = { work: 0, states: 0 };

function leaderOf(outlook: Pick<Outlook, "explicit"> & Partial<Outlook>, sharing = new Sharing(false)) {
  const shares = sharing.sharesFor({ diagrams: NOT_STARTED, random: { work: 3 * SECOND, depth: 300 }, ...outlook });
  return METHODS.find((name) => shares[name] > sum(Object.values(shares)) / 2);
}

const large = searchOf(200_000, 2.1, 1);

test("a small search runs alone", () => {
  const outlook = { explicit: searchOf(200_000, 1.4, 1), diagrams: NOT_STARTED, random: { work: 0, depth: 0 } };
  expect(new Sharing(false).sharesFor(outlook)).toEqual({ explicit: 1, diagrams: 0, random: 0 });
});

test("diagrams lead in a large space, after the first random runs", () => {
  expect(leaderOf({ explicit: large, random: { work: 0, depth: 0 } })).toBe("random");
  expect(leaderOf({ explicit: large })).toBe("diagrams");
});

test("after their trial, diagrams lead only while they find states faster", () => {
  expect(leaderOf({ explicit: large, diagrams: { work: 6 * SECOND, states: 5e6 } })).toBe("diagrams");
  expect(leaderOf({ explicit: large, diagrams: { work: 6 * SECOND, states: 1e5 } })).toBe("explicit");
});

test("diagrams do not hold up an explicit search that is needed anyway", () => {
  expect(leaderOf({ explicit: large }, new Sharing(true))).toBe("explicit");
});

test("random runs lead in a space that explodes, unless diagrams are far ahead", () => {
  const explicit = searchOf(200_000, 3, 1);
  expect(leaderOf({ explicit })).toBe("random");
  expect(leaderOf({ explicit, diagrams: { work: SECOND, states: 1e12 } })).toBe("diagrams");
});

test("diagrams that were far ahead keep the lead after a restart, until they are the slower engine", () => {
  const explicit = searchOf(200_000, 3, 1);
  const sharing = new Sharing(false);
  const leaderAfter = (seconds: number) =>
    leaderOf({ explicit, diagrams: { work: seconds * SECOND, states: 1e7 } }, sharing);
  expect([0.5, 3, 100].map(leaderAfter)).toEqual(["diagrams", "diagrams", "random"]);
});

test("slower diagrams take the lead in a space that explodes after more random runs", () => {
  const explicit = searchOf(200_000, 3, 1);
  const diagrams = { work: 3 * SECOND, states: 1e7 };
  const leaderAfter = (seconds: number) =>
    leaderOf({ explicit, diagrams, random: { work: seconds * SECOND, depth: 300 } });
  expect([10, 20].map(leaderAfter)).toEqual(["random", "diagrams"]);
});

test("a wide space does not explode if its runs are short, or if its last level finds little", () => {
  const explicit = searchOf(20_000, 3, 1);
  expect(leaderOf({ explicit, diagrams: undefined })).toBe("random");
  expect(leaderOf({ explicit, diagrams: undefined, random: { work: SECOND, depth: 8 } })).toBe("explicit");
  expect(leaderOf({ explicit: { ...explicit, branching: 0.5 }, diagrams: undefined })).toBe("explicit");
});

test("random runs lead if the model's functions are too slow for the states that remain", () => {
  expect(leaderOf({ explicit: searchOf(10_000, 2.1, 5), diagrams: undefined })).toBe("random");
});

test("a search goes on for a shorter trace only if it can reach that depth", () => {
  const explicit = searchOf(200_000, 3, 1);
  expect([canReach(explicit, 9), canReach(explicit, 16)]).toEqual([true, false]);
});
