// Threads take the runs of one draw at a time, and shards take whole rounds.
import { expect, test } from "vitest";
import { ChunkSequence } from "../../../src/random/simulate/chunks.ts";
import { DrawSequence } from "../../../src/random/simulate/draws/sequence.ts";
import { tallies } from "../../fixtures/tallies.ts";

const { draws } = tallies.configured("drawn");

test.each([1, 9, 256, 257, 1000, 2000])("three shards divide %i runs into whole draws", (limit) => {
  const sequence = draws && new DrawSequence(draws, 1);
  const pieces = [1, 2, 3]
    .map((part) => new ChunkSequence(draws, limit, { part, of: 3 }))
    .flatMap((stretches) => Array.from({ length: stretches.count }, (_, nth) => stretches.at(nth)))
    .map(({ first, length }) => Array.from({ length }, (_, at) => first + at));
  expect(pieces.flat().sort((a, b) => a - b)).toEqual([...new Array(limit).keys()]);
  for (const runs of pieces) expect(new Set(runs.map((run) => sequence?.getCombination(run))).size).toBe(1);
});
