// Finding the cause of a violation when a seeded bug changes no step of the run, or changes the result of a step.
import {
  action,
  actorSystem,
  alternative,
  always,
  bag,
  type Checkable,
  check,
  choice,
  defineModel,
  defineNode,
  possible,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { replay } from "../support/steps.ts";
import { drawn } from "./browser/runs.ts";

interface State {
  readonly isOpen: boolean;
  readonly size: number;
}

const flower = defineModel({
  name: "flower",
  about: "opens, and then grows",
  parameters: { bug: choice({ default: "none", of: ["none", "dry"], about: "a seeded bug" }) },
  configurations: [
    { name: "", about: "with water" },
    { name: "dry", about: "without", set: { bug: "dry" }, expect: { violates: "can-grow" } },
  ],
  build: ({ bug }) => ({
    system: transitionSystem<State>({
      initial: { isOpen: false, size: 0 },
      actions: [
        action<State, "isOpen">({
          name: "open",
          reads: ["isOpen"],
          next: ({ isOpen }) => (isOpen ? undefined : { isOpen: true }),
        }),
        action<State, "isOpen" | "size">({
          name: "grow",
          reads: ["isOpen", "size"],
          next: ({ isOpen, size }) => (isOpen && size === 0 && bug === "none" ? { size: 1 } : undefined),
        }),
      ],
    }),
    properties: [
      possible<State>("can-grow", ({ size }) => size > 0),
      always<State>("stays-closed", ({ isOpen }) => (isOpen ? violation("it is open") : undefined)),
    ],
  }),
});

const opened = (property: string) => {
  const model = flower.configured("dry");
  const event = { kind: "action", action: "open", args: {} } as const;
  return drawn(model, replay(model.system, 0, [{ event, choice: 0 }]), property).explanation;
};

test("reports a step that never happens as the cause of an unreachable goal", () => {
  expect(opened("can-grow")?.cause).toEqual({
    step: 1,
    event: "grow",
    isNext: true,
    happened: ["size: stays 0"],
    expected: ["size: 0 → 1"],
  });
});

test("reports no cause if the property also fails without the bug", () => {
  expect(opened("stays-closed")?.cause).toBeUndefined();
});

interface Dealer {
  card: number;
  notes: string[];
}

const dealer = defineModel({
  name: "dealer",
  about: "deals a card, and shows nothing",
  parameters: { bug: choice({ default: "none", of: ["none", "marked"], about: "a seeded bug" }) },
  configurations: [
    { name: "", about: "as it should be" },
    { name: "marked", about: "another card", set: { bug: "marked" }, expect: { violates: "deals-the-first" } },
  ],
  build: ({ bug }) => {
    const number = bug === "none" ? 1 : 2;
    const node = defineNode<Dealer, never>({
      name: "dealer",
      initial: () => ({ card: 0, notes: [] }),
      hidden: ["card", "notes"],
      on: {},
      actions: {
        deal: {
          enabled: ({ card }) => card === 0,
          run: () => ({ card: number, notes: [`dealt ${number}`] }),
        },
      },
    });
    return {
      system: actorSystem({ nodes: { dealer: [node] }, network: bag({ noop: "leave" }) }),
      properties: [
        always<{ nodes: { dealer: readonly Dealer[] } }>("deals-the-first", ({ nodes }) =>
          nodes.dealer[0]?.card === 2 ? violation("it is the second") : undefined,
        ),
      ],
    };
  },
});

test("the cause includes a hidden field that no other line shows", () => {
  const model = dealer.configured("marked");
  const event = { kind: "act", node: "dealer 0", action: "deal" } as const;
  const { explanation } = drawn(model, replay(model.system, 0, [{ event, choice: 0 }]), "deals-the-first");
  expect(explanation?.cause).toMatchObject({ happened: ["card: 0 → 2"], expected: ["card: 0 → 1"] });
});

const surcharge = {
  parameters: { bug: choice({ default: "none", of: ["none", "surcharge"], about: "a seeded bug" }) },
  configurations: [
    { name: "", about: "an item costs 1" },
    { name: "surcharge", about: "an item costs 2", set: { bug: "surcharge" }, expect: { violates: "within-budget" } },
  ],
} as const;

/** Two purchases, as an action whose alternatives are named after the new total. */
const tally = (budget: number) =>
  defineModel({
    name: "tally",
    about: "adds up prices",
    ...surcharge,
    build: ({ bug }) => {
      const buy = action<{ total: number }, "total">({
        name: "buy",
        reads: ["total"],
        next(state) {
          const total = state.total + (bug === "none" ? 1 : 2);
          return alternative(`makes ${total}`, { total });
        },
      });
      return {
        system: transitionSystem({ initial: { total: 0 }, actions: [buy] }),
        properties: [
          always<{ total: number }>("within-budget", ({ total }) =>
            total > budget ? violation("too expensive") : undefined,
          ),
        ],
      };
    },
  });

async function causeIn<State>(model: Checkable<State>) {
  const { properties } = await check(model);
  const steps = properties[0]?.counterexample?.steps ?? [];
  return drawn(model, replay(model.system, 0, steps)).explanation?.cause;
}

test("an action still counts as happening if it takes a different alternative without the bug", async () => {
  expect(await causeIn(tally(3).configured("surcharge"))).toMatchObject({
    step: 1,
    happened: ["total: 0 → 2", "alternative: makes 2"],
    expected: ["total: 0 → 1", "alternative: makes 1"],
    isSufficient: true,
  });
});

test("a correction is not sufficient if a later step with a different result still violates the property", async () => {
  const insufficient = { step: 1, expected: ["total: 0 → 1", expect.any(String)], isSufficient: false };
  expect(await causeIn(tally(2).configured("surcharge"))).toMatchObject(insufficient);
});
