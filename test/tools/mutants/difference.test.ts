// The sentence on how a mutant differs shows states and messages as a trace does.
import { actorSystem, bag, defineNode } from "synod";
import { expect, test } from "vitest";
import type { Effect, System } from "../../../src/modelling/define/system.ts";
import { describeStepDifference } from "../../../src/tools/mutants/difference.ts";
import { type CallDifference, findFirstDifference } from "../../../src/tools/mutants/recording.ts";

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

test("a mutant that changes only the order of a Set differs, and the sentence shows both orders", () => {
  const modelStoring = (keys: string) => {
    const cache = defineNode<{ keys: Set<string> }, never>({
      name: "cache",
      initial: () => ({ keys: new Set() }),
      on: {},
      actions: { fill: { run: () => ({ keys: new Set(keys) }) } },
    });
    const system = actorSystem({ nodes: { cache: [cache] }, network: bag() }) as System<unknown>;
    return { name: "cache", parameters: {}, system, properties: [] };
  };
  const original = modelStoring("ab").system;
  const calls = original.groups.map(({ reads, expand }, group) => {
    const values = reads.map((component) => original.initial[0]?.[component]);
    return { system: 0, group, method: "expand", values, eventFilter: undefined, answer: expand(values) } as const;
  });
  const difference = findFirstDifference(calls, modelStoring("ba"), () => false) as CallDifference;
  expect(describeStepDifference(difference, original)).toBe("on fill, cache 0 sets keys to {b, a} instead of {a, b}");
});
