// Pins the Raft state space sizes and each seeded bug's counterexample length, and checks that all properties hold.

import { expect, test } from "vitest";
import { bugs } from "../../../models/raft/bugs.ts";
import { raft } from "../../../models/raft/index.ts";
import { testSmallOnes } from "../pinned.ts";
import { pinned, spaces } from "./spaces.ts";

const sound = raft.configurations.filter(({ expect: fails, simulateOnly }) => fails === undefined && !simulateOnly);

testSmallOnes(raft, pinned);

test("every configuration has an expected size", () => {
  expect(Object.keys(spaces)).toEqual(sound.map(({ name }) => name));
});

test.each(Object.entries(bugs))("%s breaks exactly one rule", (_, { breaks }) => {
  expect(Object.keys(breaks)).toHaveLength(1);
});
