// A reduced search that has to start again many times.
import { actorSystem, bag, defineNode } from "synod";
import { expect, test } from "vitest";
import { roundsOf } from "./rounds.ts";

type Word = { readonly type: "tick" | "tock" } | { readonly type: "hello"; readonly at: number };

/** A node that counts ticks and handles a hello only when the count matches the number in it. */
const listener = defineNode<{ ticks: number; heard: boolean }, Word>({
  name: "listener",
  initial: () => ({ ticks: 0, heard: false }),
  on: {
    tick(self, _, { send }) {
      self.ticks += 1;
      if (self.ticks < 9_000) send("clock 0", { type: "tock" });
    },
    hello(self, { at }) {
      self.heard = self.ticks === at;
    },
  },
});

const clock = (hellos: readonly number[]) =>
  defineNode<{ readonly here: true }, Word>({
    name: "clock",
    initial: () => ({ here: true }),
    start: (_, { send }) => {
      send("listener 0", { type: "tick" });
      for (const at of hellos) send("listener 0", { type: "hello", at });
    },
    on: { tock: (_self, _message, { send }) => send("listener 0", { type: "tick" }) },
  });

test("stops removing a message type that repeatedly turns out to have an effect", async () => {
  const nodes = { listener: [listener], clock: [clock([5, 1_200, 3_800, 8_700])] };
  const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
  const [first, ...others] = await roundsOf({ system, properties: [] });
  expect(first).toBeLessThan(3_000);
  expect(others).toHaveLength(3);
});
