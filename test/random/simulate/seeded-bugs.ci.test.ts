// The strategy portfolio must find the seeded bugs of both Paxos models and report nothing for correct configurations.

import { expect, test } from "vitest";
import { bugs, common, configurations, expectFoundIn, expectNoFailureIn, rare, sample } from "./seeded-bugs.ts";

test("the list of seeded bugs is not empty", () => {
  expect(common.length).toBeGreaterThan(30);
  expect(bugs.length - common.length).toBe(rare.length);
});

test.each(sample)("$name is found in 1,000 runs", ({ build }) => expectFoundIn(1_000, build));

const SOUND = [
  "basic-paxos/restart",
  "replicated-log/restart",
  "replicated-log/takeover",
  "replicated-log/votes-apart",
];

test.each(configurations.filter(({ name }) => SOUND.includes(name)))("finds no failure in $name", ({ build }) =>
  expectNoFailureIn(20, build),
);
