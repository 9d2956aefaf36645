// Quorums must reflect the current members, because the array passed to a property may have different contents in the
// next state.
import { expect, test } from "vitest";
import { quorumsOf } from "../../properties/shared/quorums.ts";

test("quorumsOf returns new quorums after the member array is mutated", () => {
  const members = ["a", "b"];
  expect(quorumsOf(members, 1)).toEqual([["a"], ["b"]]);
  members[1] = "c";
  expect(quorumsOf(members, 1)).toEqual([["a"], ["c"]]);
});

test("quorumsOf returns the minimal sets that a predicate accepts", () => {
  const isQuorum = (some: ReadonlySet<string>) => some.has("c") || some.size >= 2;
  expect(quorumsOf(["a", "b", "c"], isQuorum)).toEqual([["c"], ["a", "b"]]);
});
