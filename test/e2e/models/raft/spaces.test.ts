// Pins the Raft state space sizes and each seeded bug's counterexample length, and checks that all properties hold.

import { check } from "synod";
import { expect, test } from "vitest";
import { type BugName, bugs } from "../../../../models/raft/bugs.ts";
import { raft } from "../../../../models/raft/index.ts";
import { isFull } from "../../../full.ts";

/** Distinct states, steps and depth. */
const spaces: Readonly<Record<string, readonly [distinct: number, steps: number, depth: number]>> = {
  "": [23_953, 55_479, 18],
  overwritten: [35_926, 79_083, 21],
  "restarted-leader": [3434, 5658, 19],
  "four-servers": [753, 1636, 14],
  "members-removed": [2293, 4881, 17],
  "command-after-removal": [1584, 4191, 24],
  "several-commands": [6625, 15_789, 18],
  "three-commands": [539, 1002, 16],
  "figure-8": [582_608, 1_842_263, 35],
  heartbeat: [340_331, 952_356, 24],
  "members-change": [354_784, 1_012_383, 24],
  "five-guarantees": [148_109, 415_680, 22],
};

/**
 * The length of the shortest counterexample. For Figure 8 and the membership change, it is the shortest one that passes
 * through the intermediate goals.
 */
const lengths: Readonly<Record<BugName, number>> = {
  "vote-not-durable": 7,
  "votes-for-anybody": 9,
  "commits-by-counting": 21,
  "changes-members-too-soon": 18,
};

const sound = raft.configurations.filter(({ expect: fails, simulateOnly }) => fails === undefined && !simulateOnly);
/** The default run only checks the small configurations. */
const today = sound.filter(({ name }) => isFull || (spaces[name]?.[0] ?? 0) < 2_000);

test.each(today)("raft/$name has the expected size and all properties hold", async ({ name }) => {
  const { verdict, distinct, generated, depth } = await check(raft.configured(name));
  expect(verdict).toBe("held");
  expect([distinct, generated - 1, depth]).toEqual(spaces[name]);
});

test("every configuration has an expected size", () => {
  expect(Object.keys(spaces)).toEqual(sound.map(({ name }) => name));
});

test.each(Object.entries(lengths).filter(([, length]) => isFull || length < 10))(
  "%s is caught after %i steps",
  async (name, length) => {
    const { asExpected, expected, properties } = await check(raft.configured(name));
    expect(asExpected).toBe(true);
    expect(properties.find((property) => property.name === expected)?.counterexample?.steps).toHaveLength(length);
  },
);

test.each(Object.entries(bugs))("%s breaks exactly one rule", (_, { breaks }) => {
  expect(Object.keys(breaks)).toHaveLength(1);
});
