// Tests liveness in transition systems with action alternatives and state constraints.

import { alternative, check, eventually, type StateConstraint, transitionSystem } from "synod";
import { expect, test } from "vitest";

interface Door {
  readonly knocks: number;
  readonly isOpen: boolean;
}

const below = (most: number): StateConstraint<Door> => ({
  name: "knocks",
  limit: most,
  reads: ["knocks"],
  holds: ({ knocks }) => knocks < most,
});

function door(upTo?: string[]) {
  const system = transitionSystem<Door>({
    initial: { knocks: 0, isOpen: false },
    actions: [{ name: "knock", reads: ["knocks"], next: ({ knocks }) => ({ knocks: knocks + 1 }) }],
    constraints: [below(3)],
  });
  const opens = eventually<Door>("it-opens", ({ isOpen }) => isOpen, upTo && { upTo });
  return { name: "door", parameters: {}, system, properties: [opens] };
}

test("a liveness verdict is unknown when a state constraint cuts off runs", async () => {
  const { verdict, inconclusive, properties } = await check(door());
  expect({ verdict, inconclusive }).toEqual({
    verdict: "inconclusive",
    inconclusive: { kind: "cut off", properties: ["it-opens"], witnesses: [], actions: [] },
  });
  expect(properties[0]?.cutOff).toEqual({ bounds: ["knocks"], steps: 3 });
});

test("a liveness property with upTo is vacuous if no state satisfies its goal", async () => {
  expect(await check(door(["knocks"]))).toMatchObject({ inconclusive: { kind: "vacuous", witnesses: ["it-opens"] } });
});

test("fairness applies to a whole action, which may take the same alternative forever", async () => {
  interface Coin {
    readonly side: "heads" | "tails" | "edge";
  }
  const system = transitionSystem<Coin>({
    initial: { side: "heads" },
    actions: [
      {
        name: "toss",
        fair: "strong",
        reads: ["side"],
        next: ({ side }) => [
          alternative<Coin>("it turns", { side: side === "heads" ? "tails" : "heads" }),
          alternative<Coin>("it stands", { side: "edge" }),
        ],
      },
    ],
  });
  const stands = eventually<Coin>("it-stands", ({ side }) => side === "edge");
  const { properties } = await check({ name: "coin", parameters: {}, system, properties: [stands] });
  const { steps = [], loop } = properties[0]?.counterexample ?? {};
  expect({ alternatives: steps.map(({ event }) => "alternative" in event && event.alternative), loop }).toEqual({
    alternatives: ["it turns", "it turns"],
    loop: 0,
  });
});
