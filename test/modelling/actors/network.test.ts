// Compares the three network types with a plain array of sent messages.
import * as fc from "fast-check";
import { actorSystem, bag, defineNode, fifo, type Network, set } from "synod";
import { expect, test } from "vitest";
import type { Inbox, InboxEnvelope } from "../../../src/modelling/define/network.ts";
import { listEnabledSteps } from "../../support/steps.ts";

const envelopes = fc.array(
  fc.record({
    from: fc.constantFrom("a 0" as const, "b 0" as const),
    message: fc.record({ type: fc.constantFrom("x", "y") }),
  }),
  { maxLength: 8 },
);

const filled = (network: Network, sent: readonly InboxEnvelope[]) =>
  sent.reduce<Inbox>((inbox, envelope) => network.with(inbox, envelope), []);
const words = (inbox: Inbox) => inbox.map(({ from, message }) => `${from} ${message.type}`);

test("a bag keeps duplicates and ignores the send order", async () => {
  await fc.assert(
    fc.property(envelopes, (sent) => {
      const inbox = filled(bag({ noop: "leave" }), sent);
      expect(words(inbox)).toEqual(words(sent).sort());
      expect(words(bag({ noop: "leave" }).deliverable(inbox))).toEqual([...new Set(words(sent))].sort());
    }),
    { seed: 1 },
  );
});

test("a set keeps one copy of each message forever", async () => {
  await fc.assert(
    fc.property(envelopes, (sent) => {
      const inbox = filled(set(), sent);
      expect(words(inbox)).toEqual([...new Set(words(sent))].sort());
      for (const envelope of inbox) expect(set().after(inbox, envelope)).toEqual(inbox);
    }),
    { seed: 2 },
  );
});

test("a fifo network delivers each sender's messages in order", async () => {
  const network = fifo({ noop: "consume" });
  await fc.assert(
    fc.property(envelopes, (sent) => {
      let inbox = filled(network, sent);
      const arrived: string[] = [];
      for (let next = network.deliverable(inbox)[0]; next !== undefined; next = network.deliverable(inbox)[0]) {
        arrived.push(...words([next]));
        inbox = network.after(inbox, next);
      }
      for (const sender of ["a 0", "b 0"]) {
        const bySender = (each: string) => each.startsWith(sender);
        expect(arrived.filter(bySender)).toEqual(words(sent).filter(bySender));
      }
    }),
    { seed: 3 },
  );
});

test("any in-flight message can be lost or duplicated, even on a fifo network", () => {
  const a = defineNode<object, { readonly type: "x" | "y" }>({
    name: "a",
    initial: () => ({}),
    start(_, { send }) {
      for (const type of ["x", "y", "y", "x"] as const) send("b 0", { type });
    },
    on: {},
  });
  const b = defineNode({ name: "b", initial: () => ({}), on: {} });
  const faults = { loss: 1, duplication: 1 };
  const system = actorSystem({ nodes: { a: [a], b: [b] }, network: fifo(), faults });
  const inbox = system.components.findIndex(({ inboxOf }) => inboxOf === "b 0");
  const after = (kind: "lose" | "duplicate") =>
    listEnabledSteps(system, system.initial[0] ?? []).flatMap((step) =>
      step.event.kind === kind ? [words(step.after[inbox] as Inbox).join(", ")] : [],
    );
  expect(after("lose")).toEqual(["a 0 y, a 0 y, a 0 x", "a 0 x, a 0 y, a 0 x", "a 0 x, a 0 y, a 0 y"]);
  expect(after("duplicate")).toEqual([
    "a 0 x, a 0 x, a 0 y, a 0 y, a 0 x",
    "a 0 x, a 0 y, a 0 y, a 0 y, a 0 x",
    "a 0 x, a 0 y, a 0 y, a 0 x, a 0 x",
  ]);
});
