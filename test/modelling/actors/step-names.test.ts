// A node's local step is distinct from other steps that have the same name or the same handler.

import { actorSystem, always, bag, check, defineNode, type Faults, type NodeDefinition, violation } from "synod";
import { describe, expect, test } from "vitest";

type Beat = { readonly type: "beat" | "restart" };
type Counter = { n: number };

const count = (self: Counter) => void self.n++;

async function checked(more: Partial<NodeDefinition<Counter, Beat>>, faults: Faults = {}) {
  const node = defineNode<Counter, Beat>({ name: "node", initial: () => ({ n: 0 }), on: {}, ...more });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults });
  const below4 = always<ReturnType<typeof system.state>>("below-4", ({ nodes }) =>
    nodes.node[0]?.n === 4 ? violation("n is 4") : undefined,
  );
  return { actions: system.actions, ...(await check({ name: "nodes", parameters: {}, system, properties: [below4] })) };
}

test("an action and a timer that share a function are separate steps", async () => {
  const { properties } = await checked({
    actions: { begin: { enabled: ({ n }) => n < 2, run: count } },
    timers: { retry: { enabled: ({ n }) => n >= 2, run: count } },
  });
  const steps = properties[0]?.counterexample?.steps.map(({ event }) => event);
  expect(steps).toMatchObject([{ action: "begin" }, { action: "begin" }, { timer: "retry" }, { timer: "retry" }]);
});

describe("a never-enabled action is reported", () => {
  const never = { enabled: () => false, run: count };

  test("when a message has the same name", async () => {
    const start: NodeDefinition<Counter, Beat>["start"] = (_, { self, send }) => send(self, { type: "beat" });
    const { inconclusive } = await checked({ start, on: { beat: count }, actions: { beat: never } });
    expect(inconclusive).toMatchObject({ actions: ["node: beat (action)"] });
  });

  test("when a timer has the same name", async () => {
    const timers = { beat: { enabled: ({ n }: Counter) => n === 0, run: count } };
    const { inconclusive } = await checked({ timers, actions: { beat: never } });
    expect(inconclusive).toMatchObject({ actions: ["node: beat (action)"] });
  });

  test("when a fault has the same name", async () => {
    const { inconclusive } = await checked(
      { durable: [], restart: count, actions: { restart: never } },
      { restart: 1 },
    );
    expect(inconclusive).toMatchObject({ actions: ["node: restart"] });
  });
});

test("an unambiguous name gets no suffix", async () => {
  const { actions } = await checked({
    on: { beat: count },
    timers: { tick: { run: count } },
    actions: { act: { run: count } },
  });
  expect(actions).toEqual(["node: beat", "node: tick", "node: act"]);
});
