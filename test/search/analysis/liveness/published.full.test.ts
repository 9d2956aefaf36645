// The larger ports of specifications from https://github.com/tlaplus/Examples, with the state counts of TLC.
import { expect, test } from "vitest";
import { found, ring } from "./outcomes.ts";
import { readersWriters } from "./specifications/readers-writers.ts";

test("EWD840 with 4 nodes detects termination but does not guarantee it", async () => {
  expect(await found(ring(4))).toEqual({ distinct: 1566, broken: ["all-sleep-at-last"], unknown: [] });
});

test("a queue serves readers and writers infinitely often", async () => {
  expect(await found(readersWriters(3))).toEqual({ distinct: 21_527, broken: [], unknown: [] });
});
