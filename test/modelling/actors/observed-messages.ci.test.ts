// `observeMessage` shows an observer what each step receives and sends, however the step is computed.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  canonicalText,
  check,
  defineNode,
  type Observer,
  sameValue,
  scenario,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { findSimulatorObstacle } from "../../../src/random/simulate/simulator/obstacle.ts";
import type { RandomWalk } from "../../../src/random/walk/walk.ts";
import { choosingPlans, interruptedPlans, timedPlans, untimedPlans } from "../../differential/faulty-plans.ts";
import { definitionOf } from "../../differential/faulty-systems.ts";
import { requireSameSteps } from "../../differential/faulty-walks.ts";
import { compareSimulated } from "../../differential/simulated-runs.ts";
import { adders } from "../../fixtures/adders.ts";
import { fingerprint } from "../../search/engine/fingerprint.ts";
import { modelOf } from "../../support/model-of.ts";

const journal: Observer<readonly string[], string> = {
  initial: [],
  observe: (seen, event) => [...seen, event],
  observeCrash: (seen) => [...seen, "crash"],
  observeMessage: (seen, { kind, from, to, message }) => [...seen, `${kind} ${message.type}: ${from} → ${to}`],
};

const node = defineNode<{ pings: number }, { type: "ping" | "note" | "early" | "late" | "back" }, string>({
  name: "node",
  initial: () => ({ pings: 0 }),
  durable: ["pings"],
  unsynced: "prefix",
  toSelf: "at once",
  start: (_, { index, send }) => void (index === 0 && send("node 1", { type: "ping" })),
  restart: (_, { send }) => send("node 0", { type: "back" }),
  on: {
    ping(_, __, { from, self, send, record, sync }) {
      send(from, { type: "early" });
      record("pinged");
      sync();
      send(self, { type: "note" });
    },
    note: (_, __, { send }) => send("node 0", { type: "late" }),
    late: (self) => void self.pings++,
  },
});

function journalOf(steps: string, noop: "leave" | "consume" = "consume", observer = journal) {
  const definition = { nodes: { node: [node, node] }, network: bag({ noop }), faults: { restart: 1 } };
  return scenario(actorSystem({ ...definition, observers: { observer } }), steps).end.observed.observer;
}

const PING = "node 0 → node 1 ping";
const UNTIL_SYNC = [
  "sent ping: node 0 → node 1",
  "received ping: node 0 → node 1",
  "pinged",
  "sent early: node 1 → node 0",
];

test("it sees the start, and each step's receipt, events and sends, but no message that stays within a step", () => {
  expect(journalOf(`${PING}\nnode 1 → node 0 late`)).toEqual([
    ...UNTIL_SYNC,
    "sent late: node 1 → node 0",
    "received late: node 1 → node 0",
  ]);
});

test("it does not see an ignored delivery, or make it a step", () => {
  const steps = `${PING}\nnode 1 → node 0 early`;
  expect(journalOf(steps)).toEqual(journalOf(PING));
  expect(() => journalOf(steps, "leave")).toThrow(expect.objectContaining({ code: "SYN022" }));
});

test("`of` restricts it to the steps of one node", () => {
  expect(journalOf(PING, "leave", { ...journal, of: "node 0" })).toEqual(["sent ping: node 0 → node 1"]);
});

test("it sees what a step has done before a crash in sync()", async () => {
  const system = actorSystem({
    nodes: { node: [node, node] },
    network: bag({ noop: "leave" }),
    faults: { restart: 1 },
    observers: { journal },
  });
  const expected = [...UNTIL_SYNC, "crash", "sent back: node 1 → node 0"];
  const model = modelOf(
    system,
    always("unseen", ({ observed }) => (sameValue(observed.journal, expected) ? violation("seen") : undefined)),
  );
  expect((await check(model)).properties[0]?.counterexample?.steps).toMatchObject([
    { event: { kind: "restart", sync: 1 } },
  ]);
});

test("a system with sequential code is refused", () => {
  const api = adders().system.components.find(({ name }) => name === "api 0")?.definition as typeof node;
  expect(() => actorSystem({ nodes: { api: [api] }, network: bag({ noop: "leave" }), observers: { journal } })).toThrow(
    "would miss the calls of sequential code",
  );
});

test("the walk and the simulator show it the same as the system does", async () => {
  const observe = (seen: number, event: unknown, address: string) => fingerprint(seen, canonicalText([event, address]));
  const observers = { everything: { initial: 0, observe, observeMessage: observe } };
  const plans = fc.oneof(untimedPlans, timedPlans, choosingPlans, interruptedPlans);
  let simulated = 0;
  for (const plan of await fc.sample(plans, { seed: 1, numRuns: 24 })) {
    const system = actorSystem({ ...definitionOf(plan), observers }).fresh("trusting");
    const watch = (walk: RandomWalk<unknown>) => requireSameSteps(walk, system);
    new RandomRunner({ system, properties: [] }, { seed: plan.seed, depth: 12, watch }).play(0);
    if (findSimulatorObstacle(system) !== undefined) continue;
    compareSimulated({ system, properties: [] }, plan.seed, { runs: 3 });
    simulated++;
  }
  expect(simulated).toBeGreaterThan(0);
});
