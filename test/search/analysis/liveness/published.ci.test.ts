// Ports of specifications from https://github.com/tlaplus/Examples. The expected state counts are those of TLC (from
// the manifest.json next to each), and the expected verdicts are those stated in each specification.

import { expect, test } from "vitest";
import { found, ring } from "./outcomes.ts";
import { chandyMisra } from "./specifications/chandy-misra.ts";
import { diningPhilosophers } from "./specifications/dining-philosophers.ts";
import { prisoners } from "./specifications/prisoners.ts";

test("EWD840 with 3 nodes detects termination but does not guarantee it", async () => {
  expect(await found(ring(3))).toEqual({ distinct: 302, broken: ["all-sleep-at-last"], unknown: [] });
});

test("EWD840 without messages terminates under WF(Next)", async () => {
  const quiet = { hasMessages: false };
  expect(await found(ring(3, quiet))).toMatchObject({ broken: ["all-sleep-at-last"] });
  expect(await found(ring(3, { ...quiet, fair: "anything" }))).toMatchObject({ broken: [], unknown: [] });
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
