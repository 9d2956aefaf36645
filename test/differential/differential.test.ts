// Differential tests: on random definitions, Synod must agree with a naive reference implementation.
import fc from "fast-check";
import { test, vi } from "vitest";
import { kinds } from "./kinds.ts";

vi.setConfig({ testTimeout: process.env.SYNOD_FULL ? 3_600_000 : 1_000_000 });

/** Paste printed counterexamples here to have them tried first. */
const pasted: { readonly [kind in keyof typeof kinds]?: readonly (readonly unknown[])[] } = {};

/** The number of cases of each kind in the default suite and in the full suite. */
test.each<[kind: keyof typeof kinds, cases: number, full: number]>([
  ["searches of actors", 50, 2_000],
  ["searches of transition systems", 20, 2_000],
  ["searches in one order", 15, 2_000],
  ["searches with a second thread", 4, 100],
  ["reduced searches", 8, 600],
  ["reduced searches of nodes of one kind", 12, 600],
  ["searches of extended nodes", 12, 1_000],
  ["searches of equal requests", 8, 500],
  ["reduced searches of equal requests", 60, 1_000],
  ["reduced searches of repeated calls", 25, 200],
  ["searches of unions", 20, 1_000],
  ["reduced searches of unions", 6, 300],
  ["random runs of unions", 8, 300],
  ["guided runs of unions", 8, 300],
  ["messages that are sent", 10, 2_000],
  ["searches in stages", 20, 1_000],
  ["liveness and terminal states", 12, 1_000],
  ["replays and shrunk runs", 15, 1_000],
  ["random runs", 20, 500],
  ["guided runs", 20, 1_000],
  ["checks and simulations", 12, 5_000],
  ["recorded histories", 200, 4_000],
])("%s", async (kind, cases, full) => {
  const numRuns = process.env.SYNOD_FULL ? full : cases;
  await fc.assert<unknown>(kinds[kind], { numRuns, seed: 1, examples: [...(pasted[kind] ?? [])] });
});
