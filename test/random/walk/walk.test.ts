// A walk computes steps and properties with shortcuts and caches of its own. These must not change what a model means.
import { actorSystem, always, bag, defineNode, type Faults, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { RandomWalk } from "../../../src/random/walk/walk.ts";
import { modelOf } from "../simulate/faulty-models.ts";

type Note = { readonly type: "note"; readonly number: number };

/** A writer sends three notes to a reader. */
function notes(faults: Faults = {}) {
  const writer = defineNode<{ sent: number }, Note>({
    name: "writer",
    initial: () => ({ sent: 0 }),
    on: {},
    actions: {
      write: {
        enabled: ({ sent }) => sent < 3,
        run: (self, { send }) => send("reader 0", { type: "note", number: ++self.sent }),
      },
    },
  });
  const reader = defineNode<{ last: number }, Note>({
    name: "reader",
    initial: () => ({ last: 0 }),
    on: { note: (_, { number }) => ({ last: number }) },
  });
  return actorSystem({ nodes: { writer: [writer], reader: [reader] }, network: bag({ noop: "consume" }), faults });
}

test("runs use up the budgets for losses and duplications, and never exceed them", () => {
  const system = notes({ loss: 1, duplication: 2 });
  const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy: "uniform", depth: 30 });
  const runs = Array.from({ length: 50 }, (_, run) => {
    runner.play(run);
    return runner.schedule.steps;
  });
  const most = (kind: string) => Math.max(...runs.map((run) => run.filter(({ event }) => event.kind === kind).length));
  expect([most("lose"), most("duplicate")]).toEqual([1, 2]);
});

test("a property that reads all messages in flight is evaluated again when they change", async () => {
  type State = { readonly network: { all(): readonly unknown[] } };
  const few = always<State>("few", ({ network }) => (network.all().length > 1 ? violation("too many") : undefined));
  const { verdict } = await simulate(modelOf("notes", notes(), few), { seed: 1, strategy: "uniform", runs: 20 });
  expect(verdict).toBe("violated");
});

test("a walk that returns to a saved state has the pending events of that state", () => {
  const walk = new RandomWalk(notes());
  const take = (kind: string) =>
    walk.someMove(({ event }, group, index) => event.kind === kind && (walk.take(group, index) ?? true));
  const canDeliver = () => walk.someMove(({ event }) => event.kind === "deliver");
  walk.start(0);
  take("act");
  const { cells, initial, trail, depth } = walk;
  take("deliver");
  expect(canDeliver()).toBe(false);
  walk.resume({ cells, initial, trail, depth });
  expect(canDeliver()).toBe(true);
});

test("a crash loses a write before its sync but not after it, although the node's state is the same", () => {
  type Ack = { readonly type: "ack" };
  const store = defineNode<{ value: number }, Ack>({
    name: "store",
    initial: () => ({ value: 0 }),
    durable: ["value"],
    unsynced: "prefix",
    on: {},
    actions: {
      write: { enabled: ({ value }) => value === 0, run: () => ({ value: 1 }) },
      flush: {
        enabled: ({ value }) => value === 1,
        run(_, { send, sync }) {
          sync();
          send("client 0", { type: "ack" });
        },
      },
    },
  });
  const client = defineNode<object, Ack>({ name: "client", initial: () => ({}), on: { ack: () => {} } });
  const nodes = { store: [store], client: [client] };
  const system = actorSystem({ nodes, network: bag({ noop: "consume" }), faults: { restart: 1 } });
  const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy: "uniform", depth: 8 });
  const beforeLosses = new Set<string>();
  for (let run = 0; run < 100; run++) {
    runner.play(run);
    const events = runner.schedule.steps.map(({ event }) => event);
    const loss = events.findIndex((event) => event.kind === "restart" && event.lost !== undefined);
    for (const event of events.slice(0, Math.max(0, loss))) if (event.kind === "act") beforeLosses.add(event.action);
  }
  expect([...beforeLosses]).toEqual(["write"]);
});
