import { expect, test, vi } from "vitest";
import { memoised, memoisedArray } from "../../../models/basic-paxos/memoised.ts";

test("a result is reused only while all arguments are the same", () => {
  const count = vi.fn((...arrays: (readonly number[])[]) => arrays.flat().length);
  const counted = memoised(count);
  const [one, two] = [Object.freeze([1]), Object.freeze([1, 2])];
  expect([counted(one), counted(one), counted(one, two), counted(one, one), counted(one)]).toEqual([1, 1, 3, 2, 1]);
  expect(count).toHaveBeenCalledTimes(4);
});

test("a result is not reused for an array that can change", () => {
  const lengthOf = memoised((items: readonly number[]) => items.length);
  const items = [1];
  expect(lengthOf(items)).toBe(1);
  items.push(2);
  expect(lengthOf(items)).toBe(2);
});

test("one caller cannot modify the array that another gets", () => {
  const slotsOf = memoisedArray((slot: number) => [{ slot }]);
  const [taken] = slotsOf(1).splice(0);
  expect(() => Object.assign(taken ?? {}, { slot: 2 })).toThrow(TypeError);
  expect(slotsOf(1)).toEqual([{ slot: 1 }]);
});
