// Differential tests: on random definitions, Synod must agree with a naive reference implementation.
import fc from "fast-check";
import { test, vi } from "vitest";
import { isFull } from "../full.ts";
import { kinds } from "./kinds.ts";

vi.setConfig({ testTimeout: isFull ? 3_600_000 : 1_000_000 });

/** Paste printed counterexamples here to have them tried first. */
const pasted: { readonly [kind in keyof typeof kinds]?: readonly (readonly unknown[])[] } = {};

/** The number of cases of each kind in the default suite and in the full suite. */
test.each<[kind: keyof typeof kinds, cases: number, full: number]>([
  ["searches of actors", 10, 2_000],
  ["searches of transition systems", 6, 2_000],
  ["searches in one order", 3, 2_000],
  ["reduced searches", 2, 600],
  ["reduced searches of nodes of one kind", 2, 600],
  ["searches of extended nodes", 4, 1_000],
  ["searches of equal requests", 3, 500],
  ["reduced searches of equal requests", 3, 1_000],
  ["reduced searches of repeated calls", 2, 200],
  ["searches of unions", 5, 1_000],
  ["reduced searches of unions", 2, 300],
  ["random runs of unions", 1, 300],
  ["guided runs of unions", 2, 300],
  ["messages that are sent", 10, 2_000],
  ["searches in stages", 10, 1_000],
  ["liveness and terminal states", 2, 1_000],
  ["replays and shrunk runs", 5, 1_000],
  ["random runs", 3, 500],
  ["guided runs", 4, 1_000],
  ["checks and simulations", 4, 5_000],
  ["checks in turns", 6, 1_000],
  ["recorded histories", 100, 4_000],
])("%s", async (kind, cases, full) => {
  const numRuns = isFull ? full : cases;
  await fc.assert<unknown>(kinds[kind], { numRuns, seed: 1, examples: [...(pasted[kind] ?? [])] });
});
