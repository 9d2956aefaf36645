// The sentence on how a mutant differs shows states and messages as a trace does.
import { actorSystem, bag, defineNode } from "synod";
import { expect, test } from "vitest";
import type { Effect, System } from "../../../src/modelling/define/system.ts";
import { describeStepDifference } from "../../../src/tools/mutants/difference.ts";
import type { CallDifference } from "../../../src/tools/mutants/recording.ts";

const node = defineNode<{ count: number; secret: number }, { readonly type: "note" }>({
  name: "node",
  initial: () => ({ count: 0, secret: 0 }),
  hidden: ["secret"],
  on: { note() {} },
});
const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) }) as System<unknown>;

function effectWith(value: number): Effect {
  const state = system.components.findIndex(({ name }) => name === "node 0");
  const inbox = system.components.findIndex(({ inboxOf }) => inboxOf === "node 0");
  const sends = [{ from: "node 0", message: { type: "note", secret: value } }];
  return {
    action: null,
    event: { kind: "act", node: "node 0", action: "go" },
    writes: [[state, { count: value, secret: value }]],
    updates: [[inbox, { key: value, apply: (old) => old, sends }]],
  } as Effect;
}

test("the difference of a mutant leaves out hidden fields", () => {
  const call = {
    system: 0,
    group: 0,
    method: "expand",
    values: [],
    eventFilter: undefined,
    answer: [effectWith(1)],
  } as const;
  const difference: CallDifference = { call, answer: [effectWith(2)] };
  expect(describeStepDifference(difference, system)).toBe(
    "on go, node 0 sets count to 2 instead of 1, sends note with other content",
  );
});
