// Ports of specifications from https://github.com/tlaplus/Examples. The expected state counts are those of TLC (from
// the manifest.json next to each), and the expected verdicts are those stated in each specification.

import { type Checkable, type CheckOptions, check } from "synod";
import { expect, test } from "vitest";
import { isFull } from "../../full.ts";
import { chandyMisra } from "./specifications/chandy-misra.ts";
import { diningPhilosophers } from "./specifications/dining-philosophers.ts";
import { ewd840, type RingOptions } from "./specifications/ewd840.ts";
import { prisoners } from "./specifications/prisoners.ts";
import { readersWriters } from "./specifications/readers-writers.ts";

async function found<State>(model: Checkable<State>, options: CheckOptions = {}) {
  const { distinct, properties } = await check(model, options);
  const named = (wanted: string) => properties.flatMap(({ name, status }) => (status === wanted ? [name] : []));
  return { distinct, broken: named("violated"), unknown: named("unknown") };
}

const ring = (nodes: number, more: Partial<RingOptions> = {}) =>
  ewd840({ nodes, hasMessages: true, fair: "the token", ...more });

test.each([[3, 302], ...(isFull ? [[4, 1566]] : [])])(
  "EWD840 with %i nodes detects termination but does not guarantee it",
  async (nodes, distinct) => {
    expect(await found(ring(nodes))).toEqual({ distinct, broken: ["all-sleep-at-last"], unknown: [] });
  },
);

test("EWD840 without messages terminates under WF(Next)", async () => {
  const nodes = isFull ? 4 : 3;
  const quiet = { hasMessages: false };
  expect(await found(ring(nodes, quiet))).toMatchObject({ broken: ["all-sleep-at-last"] });
  expect(await found(ring(nodes, { ...quiet, fair: "anything" }))).toMatchObject({ broken: [], unknown: [] });
});

test.runIf(isFull)("a queue serves readers and writers infinitely often", async () => {
  expect(await found(readersWriters(3))).toEqual({ distinct: 21_527, broken: [], unknown: [] });
});

test("dining philosophers eat under strong fairness but can starve under weak fairness", async () => {
  expect(await found(diningPhilosophers(5, "strong"))).toMatchObject({ broken: [], unknown: [] });
  const { broken } = await found(diningPhilosophers(5, true));
  expect(broken).toEqual(["0-eats", "1-eats", "2-eats", "3-eats", "4-eats"]);
});

test("Chandy-Misra philosophers eat infinitely often", async () => {
  expect(await found(chandyMisra(5))).toEqual({ distinct: 67, broken: [], unknown: [] });
});

test("the prisoners are eventually freed, and only after all have visited the room", async () => {
  expect(await found(prisoners(4))).toEqual({ distinct: 214, broken: [], unknown: [] });
  expect(await found(prisoners(4, 4))).toMatchObject({ broken: ["all-have-been-there"] });
});
