// Fault-free runs, as `costs` makes them, in models with choices, disks, time and link faults.
import { actorSystem, defineNode, type Faults, fifo, sometimes } from "synod";
import { expect, test } from "vitest";
import { measureCost } from "../../../src/tools/costs/costs.ts";
import { heartbeats, modelOf } from "../../random/simulate/faulty-models.ts";

type Message = { readonly type: "put" | "ack" };

/** Its first timer achieves nothing, whatever it chooses. */
const client = defineNode<{ mood: number; isServed: boolean }, Message>({
  name: "client",
  initial: () => ({ mood: 0, isServed: false }),
  timers: {
    muse: {
      run(self, { choose }) {
        self.mood = choose([0, 1, 2, 3]);
      },
    },
    put: { run: (_, { send }) => send("store 0", { type: "put" }) },
  },
  on: {
    ack(self) {
      self.isServed = true;
    },
  },
});

const store = defineNode<{ value: string }, Message>({
  name: "store",
  initial: () => ({ value: "" }),
  durable: ["value"],
  unsynced: "prefix",
  restart(self, { choose }) {
    self.value = choose([self.value, "corrupt"]);
  },
  on: {
    put(self, _, { choose, sync, send, from }) {
      self.value = choose(["b", "a"]);
      sync();
      send(from, { type: "ack" });
    },
  },
});

const nodes = { client: [client], store: [store] };
const faults: Faults = { restart: { times: 1, disconnects: true }, partition: 1 };
const system = actorSystem({ nodes, network: fifo(), faults });
type State = ReturnType<typeof system.state>;
const served = sometimes<State>("served", ({ nodes }) => nodes.client[0]?.isServed === true);
const cost = { served: { timeouts: 2, delays: 2, messages: { put: 1, ack: 1 } } };

test("costs count a run with choices and syncs, and without faults", () => {
  expect(measureCost(modelOf("store", system, served), { to: ["served"] })).toEqual(cost);
});

test("costs may begin with a crash whose handler chooses", () => {
  const strikes = { fault: "restart", node: "store 0" } as const;
  expect(measureCost(modelOf("store", system, served), { to: ["served"], strikes })).toEqual(cost);
});

test("costs fire only the timers that are due", () => {
  const timed = heartbeats({ pause: 1, partition: 1 });
  type Timed = ReturnType<typeof timed.state>;
  const heard = sometimes<Timed>("heard", ({ nodes }) => nodes.follower.every(({ hasHeard }) => hasHeard));
  const leads = sometimes<Timed>("leads", ({ nodes }) => nodes.follower.some(({ leads }) => leads));
  expect(measureCost(modelOf("heartbeats", timed, heard, leads), { to: ["heard", "leads"] })).toEqual({
    heard: { timeouts: 1, delays: 1, messages: { beat: 2 } },
    leads: null,
  });
});
