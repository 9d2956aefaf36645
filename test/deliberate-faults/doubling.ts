/** A function and its tests, for trying the runner of deliberate faults. */

export const TESTS = `
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { double } from "./double.ts";

const doubles = async (n: number) => void expect(await double(n)).toBe(n + n);

test("one (small) number", () => doubles(3));
test("random numbers", () => fc.assert(fc.property(fc.nat(), doubles), { seed: 1 }));
test("in a hurry", { timeout: 1 }, () => doubles(3));
`;
