// A search that stops at a limit reports what is growing, since the state space may be infinite.

import { actorSystem, bag, check, defineNode, type Message, type Time, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { AdviceSchedule } from "../../../src/search/analysis/growth.ts";

const searched = async (system: Parameters<typeof check>[0]["system"], maxStates = 500) =>
  await check({ name: "model", parameters: {}, system, properties: [] }, { maxStates });

test("reports the node field with the most distinct values", async () => {
  const node = defineNode<{ turns: number; isOdd: boolean }, Message>({
    name: "node",
    initial: () => ({ turns: 0, isOdd: false }),
    on: {},
    actions: {
      go: {
        run(self) {
          self.turns++;
          self.isOdd = !self.isOdd;
        },
      },
    },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
  expect((await searched(system)).growth).toEqual({
    component: "node 0",
    field: "turns",
    took: "values",
    count: 501,
    advice: ['give turns a bound, and call reached("turns") when a handler hits it'],
  });
});

test("reports a variable that keeps getting longer", async () => {
  const system = transitionSystem<{ readonly log: readonly string[] }>({
    initial: { log: [] },
    actions: [{ name: "append", reads: ["log"], next: ({ log }) => ({ log: [...log, "entry"] }) }],
  });
  expect((await searched(system)).growth).toEqual({
    component: "log",
    took: "lengths",
    count: 501,
    advice: ["limit log with a state constraint, or use a Set if the order does not matter"],
  });
});

test("reports nothing if all domains are small or the search completed", async () => {
  const upTo = (most: number) =>
    transitionSystem<{ readonly a: number; readonly b: number }>({
      initial: { a: 0, b: 0 },
      actions: [
        { name: "a", reads: ["a"], next: ({ a }) => (a < most ? { a: a + 1 } : undefined) },
        { name: "b", reads: ["b"], next: ({ b }) => (b < most ? { b: b + 1 } : undefined) },
      ],
    });
  expect((await searched(upTo(25))).growth).toBeUndefined();
  expect((await searched(upTo(50), 10_000)).growth).toBeUndefined();
});

test("reports the most common in-flight message type and the enabled faults", async () => {
  const node = defineNode<{ readonly isOn: boolean }, { readonly type: "ping" | "pong"; readonly number: number }>({
    name: "node",
    initial: () => ({ isOn: true }),
    start(_, { send }) {
      send("node 0", { type: "pong", number: 0 });
      for (let number = 0; number < 11; number++) send("node 0", { type: "ping", number });
    },
    on: { ping: () => undefined, pong: () => undefined },
  });
  const faults = { loss: 8, duplication: 0 };
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "consume" }), faults });
  const { growth } = await searched(system, 8_000);
  expect(growth).toMatchObject({ component: "inbox of node 0", took: "values", message: "ping" });
  expect(growth?.advice).toEqual([
    "send ping only when it can still have an effect",
    "allow fewer faults: loss budget is 8",
  ]);
});

test("reports timers that can fire without limit", async () => {
  const run = (self: { ended: number }) => {
    self.ended++;
  };
  const node = defineNode({ name: "node", initial: () => ({ ended: 0 }), on: {}, timers: { timer: { run } } });
  const adviceWith = async (faults: { timeout?: number }) => {
    const { growth } = await searched(
      actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults }),
    );
    return growth?.advice.filter((each) => each.includes("timeout"));
  };
  expect(await adviceWith({})).toEqual(["limit timeouts, as in faults: { timeout: 2 }"]);
  expect(await adviceWith({ timeout: 1000 })).toEqual(["allow fewer faults: timeout budget is 1000"]);
});

test("suggests a `delay` for endless heartbeats, with which the search ends", async () => {
  const node = defineNode<object, { readonly type: "beat" }>({
    name: "node",
    initial: () => ({}),
    timers: { beat: { after: 100, run: (_, { send }) => send("node 0", { type: "beat" }) } },
    on: { beat: (_, __, { resetTimer }) => resetTimer("beat") },
  });
  const search = (time: Time) => searched(actorSystem({ nodes: { node: [node] }, network: bag(), time }));
  expect((await search({})).growth?.advice[0]).toBe(
    "if the real network has a longest delay, set `time.delay` to it; slower messages are then not checked",
  );
  expect((await search({ delay: 50 })).inconclusive?.kind).not.toBe("limit");
});

test("suggests --reduce for nodes that may be symmetric", async () => {
  const node = defineNode<{ turns: number }, { readonly type: "next" }>({
    name: "node",
    initial: () => ({ turns: 0 }),
    // The two nodes have the same role but are not symmetric, because both send to node 1.
    start: (_, { send }) => send("node 1", { type: "next" }),
    on: {
      next(self, _, { send }) {
        self.turns++;
        send("node 1", { type: "next" });
      },
    },
  });
  const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "leave" }) });
  expect((await searched(system)).remedies).toContain("reduce");
});

test("reports actions that read more than one growing component", async () => {
  const up = (name: "a" | "b") => ({
    name,
    reads: ["a", "b"] as const,
    next: (state: { readonly a: number; readonly b: number }) => ({ [name]: state[name] + 1 }),
  });
  const system = transitionSystem({ initial: { a: 0, b: 0 }, actions: [up("a"), up("b")] });
  const [, reads] = (await searched(system, 2_000)).growth?.advice ?? [];
  expect(reads).toMatch(/^split the actions that read a and b: they ran for [\d,]+ combinations of values$/);
});

test("inspects a running search after 30 seconds and then at increasing intervals", () => {
  const long = new AdviceSchedule();
  const toldAt = [1, 29, 30, 31, 59, 60, 61, 119, 121].filter((seconds) => long.isDue(seconds));
  expect(toldAt).toEqual([30, 60, 121]);
});

test("blames a short array rather than the string that is derived from it", async () => {
  const node = defineNode<{ inputs: string[]; doc: string }, Message>({
    name: "node",
    initial: () => ({ inputs: [], doc: "" }),
    on: {},
    actions: {
      type: {
        run(self, { choose }) {
          self.inputs.push(choose(["a", "b", "c"]));
          self.doc = self.inputs.toSorted().join("");
        },
      },
    },
  });
  const { growth } = await searched(actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) }));
  expect(growth).toMatchObject({ field: "inputs", advice: [expect.stringContaining("store less in inputs")] });
});
