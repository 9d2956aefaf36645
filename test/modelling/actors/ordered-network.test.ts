// An ordered network preserves the order of each channel, and a message that has arrived never blocks later ones.

import { actorSystem, always, bag, check, defineNode, type Faults, fifo, type Network, violation } from "synod";
import { expect, test } from "vitest";

type Signal = { readonly type: "ask" | "data" | "asked" | "beat" | "go" };

/** Requests that data be sent, and signals the reader to proceed once the data is in flight. */
const writer = defineNode<object, Signal>({
  name: "writer",
  initial: () => ({}),
  start: (_, { send }) => send("relay 0", { type: "ask" }),
  on: { asked: (_self, _message, { send }) => send("reader 0", { type: "go" }) },
});

const relay = defineNode<object, Signal>({
  name: "relay",
  initial: () => ({}),
  on: {
    ask(_self, _message, { send }) {
      send("reader 0", { type: "data" });
      send("writer 0", { type: "asked" });
    },
  },
  timers: { beat: { run: (_, { send }) => send("reader 0", { type: "beat" }) } },
});

/** A node that ignores all messages until it gets the signal to proceed. */
const reader = defineNode<{ readonly reads: boolean; readonly first: string }, Signal>({
  name: "reader",
  initial: () => ({ reads: false, first: "" }),
  on: {
    go(self) {
      self.reads = true;
    },
    data(self) {
      if (self.reads) self.first ||= "data";
    },
    beat(self) {
      if (self.reads) self.first ||= "beat";
    },
  },
});

const nodes = { writer: [writer], relay: [relay], reader: [reader] };

test.each([fifo({ noop: "leave" }), fifo({ noop: "consume" }), fifo()])(
  "messages sent on one channel in different steps arrive in order",
  async (network) => {
    const system = actorSystem({ nodes, network, faults: { timeout: 1 } });
    type State = ReturnType<typeof system.state>;
    const dataFirst = always<State>("data-first", (state) =>
      state.nodes.reader[0]?.first === "beat" ? violation("the beat came first") : undefined,
    );
    const { properties } = await check({ name: "relayed", parameters: {}, system, properties: [dataFirst] });
    expect(properties[0]).toMatchObject({ status: "violated", counterexample: { steps: { length: 5 } } });
  },
);

/** Whether the second of two unhandled messages to a node can be the only one still in flight. */
async function onlySecondIsLeft(network: Network, faults: Faults): Promise<boolean> {
  const sender = defineNode<object, Signal>({
    name: "sender",
    initial: () => ({}),
    on: {},
    start(_, { index, send }) {
      if (index === 1) return;
      send("node 1", { type: "ask" });
      send("node 1", { type: "data" });
    },
  });
  const system = actorSystem({ nodes: { node: [sender, sender] }, network, faults });
  const never = always<ReturnType<typeof system.state>>("never", ({ network: { ofType } }) =>
    ofType("ask").length === 0 && ofType("data").length > 0 ? violation("it is") : undefined,
  );
  const { verdict } = await check({ name: "two", parameters: {}, system, properties: [never] });
  return verdict === "violated";
}

test("an ignored message does not block the next one", async () => {
  expect(await onlySecondIsLeft(fifo({ noop: "leave" }), {})).toBe(true);
  expect(await onlySecondIsLeft(bag({ noop: "leave" }), {})).toBe(false);
});
