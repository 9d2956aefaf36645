// Interning: two values get the same number if and only if their canonical texts are equal, and the stored value equals
// the original.
import * as fc from "fast-check";
import { canonicalText, SynodError, sameValue } from "synod";
import { describe, expect, test } from "vitest";
import { REVERSED, reorderValue } from "../../../src/modelling/values/purity/orders.ts";
import { Interner } from "../../../src/search/engine/interner.ts";
import type { Value } from "../../support/steps.ts";
import { randomValue, shuffled } from "./random-values.ts";

const parameters = { numRuns: 300, seed: 5 };

/**
 * Whether an interner that already holds other values treats the two as equal. Either way, it must store both
 * unchanged.
 */
function areOne(a: Value, b: Value): boolean {
  const interner = new Interner();
  for (const other of [[], {}, new Map(), new Set(), 1, "a"]) interner.intern(other);
  const numbers = [a, b].map((value) => interner.intern(value));
  expect(numbers.map((number) => canonicalText(interner.values[number]))).toEqual([canonicalText(a), canonicalText(b)]);
  expect(sameValue(a, b)).toBe(numbers[0] === numbers[1]);
  return numbers[0] === numbers[1];
}

test("values intern to the same number exactly when their canonical texts are equal", async () => {
  const values = fc.array(randomValue, { minLength: 2, maxLength: 20 });
  const agree = fc.property(values, (all) => {
    const interner = new Interner();
    const numbers = all.map((value) => interner.intern(value));
    const texts = all.map((value) => canonicalText(value));
    for (let a = 0; a < all.length; a++) {
      for (let b = 0; b < a; b++) {
        const isSame = texts[a] === texts[b];
        expect([a, b, numbers[a] === numbers[b], sameValue(all[a], all[b])]).toEqual([a, b, isSame, isSame]);
      }
    }
  });
  await fc.assert(agree, parameters);
});

test("ignores undefined fields and the order of keys, entries and elements", async () => {
  const same = fc.property(randomValue, (value) => {
    expect(areOne(value, shuffled(value))).toBe(true);
    expect(canonicalText(shuffled(value))).toBe(canonicalText(value));
  });
  await fc.assert(same, parameters);
});

test("reversing the iteration order preserves equality", async () => {
  const same = fc.property(randomValue, randomValue, (a, b) => {
    const image = (value: Value) => (reorderValue({ value }, REVERSED) as { value: Value }).value;
    expect(sameValue(a, image(a))).toBe(true);
    expect(sameValue(image(a), image(b))).toBe(canonicalText(a) === canonicalText(b));
  });
  await fc.assert(same, parameters);
});

test("the stored value is equal to the original, frozen, and interns to the same number", async () => {
  const kept = fc.property(randomValue, (value) => {
    const interner = new Interner();
    const number = interner.intern(value);
    const canonical = interner.values[number];
    expect(canonicalText(canonical)).toBe(canonicalText(value));
    expect(Object.isFrozen(canonical)).toBe(true);
    expect(interner.intern(canonical)).toBe(number);
    expect(interner.intern(shuffled(canonical))).toBe(number);
  });
  await fc.assert(kept, parameters);
});

test.each<[Value, Value]>([
  [0, -0],
  [
    { a: 1, b: 2 },
    { b: 2, a: 1 },
  ],
  [{ a: 1, b: undefined }, { a: 1 }],
  [
    new Map([
      ["a", 1],
      ["b", 2],
    ]),
    new Map([
      ["b", 2],
      ["a", 1],
    ]),
  ],
  [new Set([1, 2]), new Set([2, 1])],
  [Object.assign(Object.create(null), { a: 1 }), { a: 1 }],
])("%o and %o are equal", (a, b) => {
  expect(areOne(a, b)).toBe(true);
  expect(canonicalText(a)).toBe(canonicalText(b));
});

test.each<[Value, Value]>([
  [1, "1"],
  [1, 1n],
  [null, undefined],
  [null, "null"],
  [
    [1, 2],
    [2, 1],
  ],
  [[1, 2], ["1,2"]],
  [[[1], 2], [[1, 2]]],
  [[], {}],
  [{}, new Map()],
  [new Map(), new Set()],
  [{ a: 1 }, new Map([["a", 1]])],
  [["a"], new Set(["a"])],
  [{ a: null }, {}],
  [{ a: "b" }, { b: "a" }],
  [{ "": 1 }, {}],
  [
    new Map([
      [1, 2],
      [3, 4],
    ]),
    new Map([
      [1, 4],
      [3, 2],
    ]),
  ],
  [
    { "a\u0000b": 1, c: 2 },
    { a: 1, "b\u0000c": 2 },
  ],
  [JSON.parse('{"__proto__": 1}'), {}],
])("%o and %o are different", (a, b) => {
  expect(areOne(a, b)).toBe(false);
  expect(canonicalText(a)).not.toBe(canonicalText(b));
});

test("treats __proto__ as an ordinary field", () => {
  const interner = new Interner();
  const canonical = interner.values[interner.intern(JSON.parse('{"__proto__": {"a": 1}, "b": 2}'))];
  expect(JSON.stringify(canonical)).toBe('{"__proto__":{"a":1},"b":2}');
});

test("structurally equal elements of a Set count once", () => {
  expect(areOne(new Set([{ a: 1 }, { a: 1 }]), new Set([{ a: 1 }]))).toBe(true);
  expect(canonicalText(new Set([{ a: 1 }, { a: 1 }]))).toBe(canonicalText(new Set([{ a: 1 }])));
});

test("a Map may have keys without a prototype", () => {
  const key = Object.create(null);
  expect(areOne(new Map([[key, 1]]), new Map([[{}, 1]]))).toBe(true);
  expect(canonicalText(new Map([[key, 1]]))).toBe(canonicalText(new Map([[{}, 1]])));
});

class Epoch {
  readonly number = 1;
}

function cycle(): Value {
  const value: { self?: Value } = {};
  value.self = value;
  return value;
}

describe.each<[Value, string]>([
  [() => 1, "a function"],
  [Symbol("s"), "a symbol"],
  [Number.NaN, "NaN"],
  [cycle(), "a cycle (or more than 64 levels)"],
  [new Epoch(), "an instance of Epoch"],
  [new Date(0), "an instance of Date"],
  [/a/, "an instance of RegExp"],
  [new Int32Array(1), "an instance of Int32Array"],
  [Promise.resolve(), "an instance of Promise"],
])("%o", (value, what) => {
  const places: readonly (readonly [Value, string])[] = [
    [value, "value"],
    [{ votes: [0, value] }, "value.votes[1]"],
    [{ seen: new Map([["p1", { at: value }]]) }, "value.seen.p1.at"],
    [[new Set([value])], "value[0].(item)"],
    [new Map([[value, 1]]), "value.(key)"],
  ];

  test.each(places)("is rejected in a state, with its path", (place, path) => {
    for (const refuse of [() => new Interner().intern(place), () => canonicalText(place)]) {
      const refused = thrownBy(refuse);
      expect(refused).toBeInstanceOf(SynodError);
      expect(refused).toMatchObject({ code: "SYN012" });
      expect(String(refused)).toContain(`is ${what}, which cannot be part of a state`);
      if (!what.includes("cycle")) expect(String(refused)).toContain(`${path} is `);
    }
  });
});

function thrownBy(run: () => unknown): unknown {
  try {
    run();
  } catch (thrown) {
    return thrown;
  }
  return undefined;
}
