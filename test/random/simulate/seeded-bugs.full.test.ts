// The strategy portfolio finds every seeded bug of both Paxos models, and nothing in their correct configurations.
import { test } from "vitest";
import { bugs, common, configurations, expectFoundIn, expectNoFailureIn, rare, sample } from "./seeded-bugs.ts";

test.each(common.filter((bug) => !sample.includes(bug)))("$name is found in 1,000 runs", ({ build }) =>
  expectFoundIn(1_000, build),
);

test.each(bugs.filter(({ name }) => rare.includes(name)))("$name is found in 100,000 runs", ({ build }) =>
  expectFoundIn(100_000, build),
);

// Few runs suffice, since a search covers these. The others are in test/models/random-schedules.full.test.ts.
test.each(configurations.filter(({ isBug, simulateOnly }) => !isBug && !simulateOnly))(
  "finds no failure in $name",
  ({ build }) => expectNoFailureIn(4, build),
);
