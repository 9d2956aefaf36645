// Random runs of a model whose values never repeat, so that nearly every step runs a reducer.

import { actorSystem, always, alwaysEach, bag, defineNode, step, transitionSystem, violation } from "synod";
import { expect, test } from "vitest";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { sameInAllModes } from "../../differential/random-runs.ts";
import { replay } from "../../support/steps.ts";
import { gossip, named, type Peer, type State, simulated } from "./unrepeating-model.ts";

test("a property, or one of its members, runs again only if something that it read has changed", async () => {
  const counts = alwaysEach<State, Peer>(
    "counts",
    ({ nodes }) => nodes.peer,
    ({ digest }) => (digest >= 0 ? undefined : violation("negative")),
  );
  const { properties, steps } = await simulated(gossip(), [named, counts]);
  const [ofNamed, ofCounts] = properties.map(({ evaluations }) => evaluations);
  expect(ofNamed).toBeLessThan(5);
  expect(ofCounts).toBeGreaterThan(0.8 * steps);
  expect(ofCounts).toBeLessThan(1.2 * steps);
});

test.each([
  ["NaN", Number.NaN],
  ["an instance of Date", new Date(0)],
  ["a function", Math.abs],
])("%s in the state is an error in an unaudited run too", (what, value) => {
  const system = gossip((self) => {
    if (self.heard === 3) self.extra = [value];
  });
  const runner = new RandomRunner({ system, properties: [named] }, { audit: "none" });
  expect(() => runner.play(0)).toThrow(`extra[0] is ${what}, which cannot be part of a state`);
});

test("a property that changes the state is an error in an unaudited run too", () => {
  const system = gossip((self) => {
    self.extra = [2, 1];
  });
  const sorting = always<State>("sorts", ({ nodes }) => void (nodes.peer[0]?.extra as number[] | undefined)?.sort());
  const runner = new RandomRunner({ system, properties: [sorting] }, { strategy: "uniform", audit: "none" });
  expect(() => runner.play(0)).toThrow("property sorts changes the state");
});

test("a transition system holds equal members of a Set, and equal keys of a Map, only once", () => {
  type Sent = { readonly sent: ReadonlySet<object>; readonly last: ReadonlyMap<object, number>; readonly at: number };
  const system = transitionSystem<Sent>({
    initial: { sent: new Set(), last: new Map(), at: 0 },
    actions: ["a", "b"].map((type) => ({
      name: type,
      reads: ["sent", "last", "at"],
      next: ({ sent, last, at }) => ({
        sent: new Set([...sent, { type }]),
        last: new Map([...last, [{ type }, at]]),
        at: at + 1,
      }),
    })),
  });
  const few = always<Sent>("few", ({ sent, last }) => (sent.size + last.size <= 4 ? undefined : violation("many")));
  const runs = sameInAllModes({ system, properties: [few] }, 1);
  expect(runs.flatMap(({ failures }) => failures)).toEqual([]);
  const [{ steps = [] } = {}] = runs;
  const [sent] = replay(system, 0, steps).states.at(-1) ?? [];
  expect(sent).toEqual(new Set([{ type: "a" }, { type: "b" }]));
});

test("a node that keeps two equal members in a Set is an error in an unaudited run too", () => {
  const system = gossip((self) => {
    self.extra = new Set([{ a: 1 }, { a: 1 }]);
  });
  const runner = new RandomRunner({ system, properties: [named] }, { audit: "none" });
  expect(() => runner.play(0)).toThrow("a Set with two equal members");
});

test("a step property sees a field that did not change as the same object", () => {
  const system = gossip((self) => {
    self.extra = ["constant"];
  });
  const same = step<State>("same", (before, after) => {
    const [old, now] = [before.nodes.peer[0], after.nodes.peer[0]];
    return old?.heard === now?.heard || !old?.extra || old.extra === now?.extra ? undefined : violation("changed");
  });
  expect(sameInAllModes({ system, properties: [same] }, 1).flatMap(({ failures }) => failures)).toEqual([]);
});

test("a message that was ignored is delivered later, although obsolete ones precede it and another node is busy", () => {
  type Note = { type: "old"; n: number } | { type: "go" | "key" };
  const door = defineNode<{ isOpen: boolean; isGone: boolean }, Note>({
    name: "door",
    initial: () => ({ isOpen: false, isGone: false }),
    on: {
      old() {},
      key(self) {
        self.isOpen = true;
      },
      go(self) {
        self.isGone ||= self.isOpen;
      },
    },
  });
  const clock = defineNode<{ ticks: number }, Note>({
    name: "clock",
    initial: () => ({ ticks: 0 }),
    start(_, { send }) {
      for (const n of [1, 2, 3, 4, 5]) send("door 0", { type: "old", n });
      for (const type of ["go", "key"] as const) send("door 0", { type });
    },
    on: {},
    timers: { tick: { run: (self) => void self.ticks++ } },
  });
  const system = actorSystem({ nodes: { door: [door], clock: [clock] }, network: bag({ noop: "leave" }) });
  const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy: "uniform", depth: 80 });
  for (let run = 0; run < 30; run++) {
    runner.play(run);
    expect(runner.schedule.steps).toContainEqual({
      event: expect.objectContaining({ message: { type: "go" } }),
      choice: 0,
    });
  }
});
