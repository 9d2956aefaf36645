// Local reads are linearizable exactly within the lease's margin, and each seeded bug causes a stale read.
import { type Checkable, check } from "synod";
import { leaderLease } from "synod/models/leader-lease";
import { expect, test } from "vitest";

const isFull = process.env.SYNOD_FULL !== undefined;

const verdictOf = async (model: Checkable) => (await check(model, { engine: "explicit" })).verdict;

test("the drift at which reads become stale is that of the formula", async () => {
  expect(await verdictOf(leaderLease({ ppm: 25_641 }))).toBe("held");
  expect(await verdictOf(leaderLease({ ppm: 25_642 }))).toBe("violated");
});

test.runIf(isFull)("a leader that reads its clock is safe after any pause, although it has become stale", async () => {
  const { verdict, witnesses } = await check(leaderLease.configured("pause"), { engine: "explicit" });
  expect(verdict).toBe("held");
  expect(witnesses).toContainEqual(expect.objectContaining({ name: "a-deposed-leader-is-stale", reached: true }));
});

test.for([
  ["ignores-drift", { ppm: 0 }],
  ["ignores-pauses", { pauses: 0 }],
] as const)("%s is caught, and is harmless with %o", async ([bug, harmless]) => {
  expect(await check(leaderLease.configured(bug), { engine: "explicit" })).toMatchObject({ asExpected: true });
  expect(await verdictOf(leaderLease({ bug, ...harmless }))).toBe("held");
});

test.runIf(isFull)("the margin covers a pause of 109 ms without a look at the clock, but not of 110 ms", async () => {
  const paused = { bug: "ignores-pauses", pauses: 1 } as const;
  expect(await verdictOf(leaderLease({ ...paused, longestPause: 109 }))).toBe("held");
  expect(await verdictOf(leaderLease({ ...paused, longestPause: 110 }))).toBe("violated");
});
