// Tests row layouts: each component has its own field within one word, wide enough for its ids. Packing round-trips,
// including after translation to another layout.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { countBitsNeeded, LayoutTranslation, MAX_WIDTH, RowLayout } from "../../../src/search/engine/layout.ts";
import { pack, unpack } from "./packing.ts";

const parameters = { numRuns: 300, seed: 6 };

const size = fc.oneof(
  fc.integer({ min: 1, max: 40 }),
  fc.integer({ min: 0, max: MAX_WIDTH }).map((bits) => 2 ** bits),
  fc.integer({ min: 1, max: 30 }).map((bits) => 2 ** bits + 1),
  fc.integer({ min: 1, max: 2 ** MAX_WIDTH }),
);
const sizes = fc.array(size, { minLength: 1, maxLength: 50 });

/** Generates domain sizes, ids that fit them, and larger sizes that the domains may grow to. */
const grown = sizes.chain((before) =>
  fc.record({
    before: fc.constant(before),
    ids: fc.tuple(...before.map((most) => fc.nat({ max: most - 1 }))),
    after: fc.tuple(...before.map((least) => fc.integer({ min: least, max: Math.min(2 ** MAX_WIDTH, 8 * least) }))),
  }),
);

test("each field lies within one word, and fields do not overlap", async () => {
  const separate = fc.property(sizes, (each) => {
    const { words, word, shift, width, mask } = new RowLayout(each);
    const taken = Array.from({ length: words }, () => 0n);
    each.forEach((_, component) => {
      const place = word[component] as number;
      const low = shift[component] as number;
      const bits = width[component] as number;
      expect(low + bits).toBeLessThanOrEqual(32);
      expect(mask[component]).toBe(2 ** bits - 1);
      const field = (2n ** BigInt(bits) - 1n) << BigInt(low);
      expect((taken[place] as bigint) & field).toBe(0n);
      taken[place] = (taken[place] as bigint) | field;
    });
  });
  await fc.assert(separate, parameters);
});

test("each field is wide enough for all of its ids", async () => {
  const roomy = fc.property(sizes, (each) => {
    const layout = new RowLayout(each);
    each.forEach((most, component) => {
      expect(layout.fits(component, most - 1)).toBe(true);
      expect(layout.fits(component, 2 ** (layout.width[component] as number))).toBe(false);
    });
  });
  await fc.assert(roomy, parameters);
});

test("uses as many words as first-fit packing of minimal-width fields", async () => {
  const tight = fc.property(sizes, (each) => {
    const free: number[] = [];
    for (const need of each.map(countBitsNeeded).sort((a, b) => b - a)) {
      const fitting = free.findIndex((room) => room >= need);
      if (fitting < 0) free.push(32 - need);
      else free[fitting] = (free[fitting] as number) - need;
    }
    expect(new RowLayout(each).words).toBe(free.length);
  });
  await fc.assert(tight, parameters);
});

test("unpacking inverts packing", async () => {
  const round = fc.property(grown, ({ before, ids }) => {
    expect(unpack(pack(ids, new RowLayout(before)), new RowLayout(before))).toEqual(ids);
  });
  await fc.assert(round, parameters);
});

test("translating a row is equivalent to packing it in the other layout", async () => {
  const same = fc.property(grown, ({ before, ids, after }) => {
    const from = new RowLayout(before);
    const to = new RowLayout(after);
    const rows = new Int32Array(from.words + to.words).fill(-1);
    rows.set(pack(ids, from), to.words);
    new LayoutTranslation(from, to).apply(rows, to.words, 0);
    expect(rows.slice(0, to.words)).toEqual(pack(ids, to));
  });
  await fc.assert(same, parameters);
});

test("a row can be translated in place", async () => {
  const same = fc.property(grown, ({ before, ids, after }) => {
    const from = new RowLayout(before);
    const to = new RowLayout(after);
    const rows = new Int32Array(Math.max(from.words, to.words));
    rows.set(pack(ids, from));
    new LayoutTranslation(from, to).apply(rows, 0, 0);
    expect(rows.slice(0, to.words)).toEqual(pack(ids, to));
  });
  await fc.assert(same, parameters);
});

test("adding the field deltas turns one row into another", async () => {
  const added = fc.property(grown, fc.nat(), ({ before, ids }, seed) => {
    const layout = new RowLayout(before);
    const next = ids.map((_, component) => (seed * (component + 7)) % Math.min(before[component] as number, 1000));
    const row = pack(ids, layout);
    next.forEach((id, component) => {
      const word = layout.word[component] as number;
      row[word] = (row[word] as number) + ((id - (ids[component] as number)) << (layout.shift[component] as number));
    });
    expect(unpack(row, layout)).toEqual(next);
  });
  await fc.assert(added, parameters);
});

test("N bits are enough for 2^N ids", () => {
  expect([1, 2, 3, 4, 5, 8, 9, 2 ** 30, 2 ** 30 + 1, 2 ** 31].map(countBitsNeeded)).toEqual([
    1, 1, 2, 2, 3, 3, 4, 30, 31, 31,
  ]);
});
