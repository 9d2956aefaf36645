// Compares the visited set with a Map. It must store each row once, in discovery order, regardless of hash collisions
// and layout changes.

import * as fc from "fast-check";
import { afterEach, describe, expect, test, vi } from "vitest";
import { twoPhaseCommit } from "../../../models/two-phase-commit/index.ts";
import { RowLayout } from "../../../src/search/engine/layout.ts";
import { hashRow, VisitedSet } from "../../../src/search/engine/visited.ts";
import { explored } from "./fast.ts";
import { pack, unpack } from "./packing.ts";
import { expectToKeepRows, taken } from "./visited-rows.ts";

const MEMORY = 2 ** 24;

function rowsOf({ rows, size }: VisitedSet, words: number): string[] {
  return Array.from({ length: size }, (_, state) => rows.slice(state * words, (state + 1) * words).join());
}

test("stores random rows once each, in order", async () => {
  const row = (words: number) => fc.array(fc.integer({ min: -2, max: 12 }), { minLength: words, maxLength: words });
  const some = fc.integer({ min: 1, max: 3 }).chain((words) =>
    fc.record({
      words: fc.constant(words),
      rows: fc.array(row(words), { maxLength: 400, size: "max" }),
      batch: fc.constantFrom(1, 3, 50, 512),
    }),
  );
  const exact = fc.property(some, ({ words, rows, batch }) => {
    const all = [Array.from({ length: words }, () => 0), ...rows].map((each) => Int32Array.from(each));
    const visited = new VisitedSet(words, MEMORY);
    const found = taken(visited, all, words, batch);
    const distinct = [...new Set(all.map((each) => each.join()))];
    expect(rowsOf(visited, words)).toEqual(distinct);
    expect(found).toEqual(distinct.map((_, state) => state));
    expect(Array.from(visited.parents.slice(0, visited.size))).toEqual(
      distinct.map((text) => all.findIndex((each) => each.join() === text) - 1),
    );
    expect(taken(visited, all, words, batch)).toEqual([]);
    expect(all.map((each) => visited.find(each, 0))).toEqual(all.map((each) => distinct.indexOf(each.join())));
    const stranger = new Int32Array(words).fill(99);
    expect(visited.find(stranger, 0)).toBe(-1);
  });
  await fc.assert(exact, { numRuns: 10, seed: 8 });
});

/** Returns a two-word row with the same hash as (0, 0). The second word cancels the contribution of the first. */
function colliding(first: number): Int32Array {
  const partial = Math.imul(first, 0x9e3779b1);
  const zero = 0;
  return Int32Array.of(first, partial ^ (partial >>> 15) ^ zero);
}

test("distinguishes rows with the same hash", () => {
  const rows = Array.from({ length: 3000 }, (_, first) => colliding(first));
  expect(new Set(rows.map((row) => hashRow(row, 0, 2))).size).toBe(1);
  const visited = new VisitedSet(2, MEMORY);
  expect(taken(visited, rows, 2)).toEqual(rows.map((_, state) => state));
  expect(taken(visited, rows, 2)).toEqual([]);
  expect(rows.map((row) => visited.find(row, 0))).toEqual(rows.map((_, state) => state));
  expect(visited.find(colliding(3000), 0)).toBe(-1);
  expect(rowsOf(visited, 2)).toEqual(rows.map((row) => row.join()));
});

test.each([1, 2, 3])("keeps all rows of %i words when the table grows", (words) => expectToKeepRows(30_000, words));

test("keeps all rows across layout changes", async () => {
  const states = fc.array(fc.array(fc.nat({ max: 30 }), { minLength: 9, maxLength: 9 }), {
    maxLength: 200,
    size: "max",
  });
  const layouts = fc.array(fc.array(fc.integer({ min: 5, max: 26 }), { minLength: 9, maxLength: 9 }), {
    minLength: 2,
    maxLength: 5,
  });
  const same = fc.property(states, layouts, (rows, widths) => {
    const all = [Array.from({ length: 9 }, () => 0), ...rows];
    const [first, ...rest] = widths.map((each) => new RowLayout(each.map((bits) => 2 ** bits)));
    let layout = first as RowLayout;
    const visited = new VisitedSet(layout.words, MEMORY);
    taken(
      visited,
      all.map((ids) => pack(ids, layout)),
      layout.words,
    );
    const distinct = [...new Set(all.map((ids) => ids.join()))];
    for (const next of rest) {
      visited.makeRoomFor(0, next.words);
      visited.repack(layout, next);
      layout = next;
      const kept = Array.from({ length: visited.size }, (_, state) =>
        unpack(visited.rows.subarray(state * layout.words), layout).join(),
      );
      expect(kept).toEqual(distinct);
      expect(
        taken(
          visited,
          all.map((ids) => pack(ids, layout)),
          layout.words,
        ),
      ).toEqual([]);
    }
  });
  await fc.assert(same, { numRuns: 30, seed: 9 });
});

test.each([1, 2, 5])("a small set with rows of %i words reports that it is full before it overflows", (words) => {
  const visited = new VisitedSet(words, 2 ** 16);
  const row = (first: number) => Int32Array.from({ length: words }, (_, at) => (at === 0 ? first : 0));
  let size = 0;
  while (visited.makeRoomFor(100)) {
    const rows = Array.from({ length: 100 }, () => row(size++));
    taken(visited, rows, words);
  }
  expect(visited.size).toBe(size);
  expect(visited.size).toBeLessThanOrEqual(visited.parents.length);
  expect(visited.size * words).toBeLessThanOrEqual(visited.rows.length);
  expect(taken(visited, [row(5)], words)).toEqual([]);
});

// A process may have less address space than the machine has memory, for example under `ulimit -v`.
describe("search memory", () => {
  afterEach(() => void vi.unstubAllGlobals());

  test("a search reserves memory in proportion to its states", () => {
    const { visited } = explored(twoPhaseCommit({ rms: 4 }).system);
    expect(visited.size).toBe(1568);
    expect(visited.rows.byteLength + visited.parents.byteLength).toBeLessThan(200_000);
  });

  test("a set keeps its states if the operating system refuses more memory", () => {
    const visited = new VisitedSet(1, MEMORY);
    const rows = Array.from({ length: 100 }, (_, at) => Int32Array.of(at));
    taken(visited, rows, 1);
    // The rows get their memory, and then the parents do not.
    let allocations = 0;
    class Refused extends Int32Array {
      constructor(length: number) {
        super(++allocations % 2 === 0 ? -1 : length);
      }
    }
    vi.stubGlobal("Int32Array", Refused);
    expect(visited.makeRoomFor(10_000)).toBe(false);
    expect(visited.makeRoomFor(10_000)).toBe(false);
    expect(rows.map((row) => visited.find(row, 0))).toEqual([...rows.keys()]);
  });
});
