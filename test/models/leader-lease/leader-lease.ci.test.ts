// Local reads are linearizable exactly within the margin for drift, and each seeded bug causes a stale read.
import { type Checkable, check } from "synod";
import { leaderLease } from "synod/models/leader-lease";
import { expect, test } from "vitest";
import { expectStaleRead } from "./stale-read.ts";

const verdictOf = async (model: Checkable) => (await check(model, { engine: "explicit" })).verdict;

test("the drift at which reads become stale is that of the formula", async () => {
  expect(await verdictOf(leaderLease({ ppm: 25_641 }))).toBe("held");
  expect(await verdictOf(leaderLease({ ppm: 25_642 }))).toBe("violated");
});

test.for([
  ["ignores-drift", { ppm: 0 }],
  ["ignores-pauses", { pauses: 0 }],
] as const)("%s is caught, and is harmless with %o", async ([bug, harmless]) => {
  expect(await check(leaderLease.configured(bug), { engine: "explicit" })).toMatchObject({ asExpected: true });
  expect(await verdictOf(leaderLease({ bug, ...harmless }))).toBe("held");
});

test("facts alone show a stale read with ignores-drift, and none without it", () => expectStaleRead("ignores-drift"));
