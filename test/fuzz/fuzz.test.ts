// The fuzzer shares its time among the kinds, and a failure can be repeated from what it prints and stores.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readFixedCase } from "../differential/fixed-cases.ts";
import { temporaryFolder } from "../support/folder.ts";
import { fuzz } from "./fuzz.ts";

const directory = temporaryFolder("fuzz");

/** The seconds that a case takes, and the numbers for which it passes. */
type Kind = readonly [seconds: number, passes?: (number: number) => boolean];

async function fuzzed(kinds: Readonly<Record<string, Kind>>, seed: number, seconds?: number) {
  let now = 0;
  const lines: string[] = [];
  const propertyOf = ([cost, passes = () => true]: Kind) =>
    fc.property(fc.noBias(fc.nat(1000)), (number) => {
      now += cost;
      return passes(number);
    }) as fc.Property<unknown>;
  const comparisons = new Map(Object.entries(kinds).map(([name, kind]) => [name, propertyOf(kind)]));
  const code = await fuzz({ comparisons, seed, seconds, directory, print: (line) => lines.push(line), now: () => now });
  return { code, lines };
}

test("without a time limit, each kind runs one batch", async () => {
  expect(await fuzzed({ one: [1], two: [1] }, 7)).toEqual({
    code: 0,
    lines: ['npm run fuzz -- --seed 7 "one"', 'npm run fuzz -- --seed 7 "two"', "200 cases passed"],
  });
});

test("the kinds share the time equally, and no batch repeats a seed", async () => {
  const { code, lines } = await fuzzed({ slow: [4], quick: [1] }, 1, 1600);
  const seedsOf = (kind: string) => lines.filter((line) => line.includes(kind)).map((line) => /\d+/.exec(line)?.[0]);
  expect([code, seedsOf("slow").join(), seedsOf("quick").join()]).toEqual([0, "1,2", "1,2,3,4,5,6,7,8"]);
});

test("a time limit that leaves out a kind is not a pass", async () => {
  const { code, lines } = await fuzzed({ one: [1], two: [1] }, 1, 10);
  expect([code, lines.at(-1)]).toEqual([3, "The time ran out before 1 of the 2 kinds had started."]);
});

test("a failure in a later batch is shrunk and stored, and the printed command repeats it", async () => {
  const rare: Kind = [1, (number) => number < 999];
  const { code, lines } = await fuzzed({ sound: [1], "rare bug": rare }, 2, 1e6);
  const seed = Number(/^To repeat this failure: npm run fuzz -- --seed (\d+) "rare bug"$/.exec(`${lines.at(-1)}`)?.[1]);
  expect(code).toBe(1);
  expect(seed).toBeGreaterThan(2);
  expect(readFixedCase(`rare-bug-${seed}`, directory)).toEqual({ kind: "rare bug", arguments: [999] });

  const repeated = await fuzzed({ "rare bug": rare }, seed);
  expect([repeated.code, repeated.lines.at(-1)]).toEqual([1, lines.at(-1)]);
});

test("a kind that skips all its cases is not a pass", async () => {
  const skips = () => {
    fc.pre(false);
    return true;
  };
  const { code, lines } = await fuzzed({ picky: [1, skips] }, 1);
  expect([code, lines[1]]).toEqual([1, 'Too few cases of "picky" met its precondition.']);
});
