/** A model that leaves out one property of its own file, and one of invariants.ts. */
import assert from "node:assert";
import { always, defineModel, integer, transitionSystem } from "synod";
import { invariants, ofLargeBounds } from "./invariants.ts";
import { small } from "./library.ts";

/** @public */
export const overlooked = always<{ readonly n: number }>("overlooked", ({ n }) => assert(n < 9));
export const ofTests = always<{ readonly n: number }>("of-tests", ({ n }) => assert(n < 9));

export const counter = defineModel({
  name: "counter",
  about: "counts to a limit",
  parameters: { limit: integer({ default: 2, about: "the last number" }) },
  configurations: [
    { name: "", about: "fixed" },
    { name: "drawn", about: "drawn", runs: 2, draw: { limit: [1, 2] } },
  ],
  build: ({ limit }) => ({
    system: transitionSystem<{ readonly n: number }>({
      initial: { n: 0 },
      actions: [{ name: "add", reads: ["n"], next: ({ n }) => (n < limit ? { n: n + 1 } : undefined) }],
    }),
    properties: [...invariants, small, ...(limit > 5 ? [ofLargeBounds] : [])],
  }),
});
