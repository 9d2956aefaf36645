/**
 * A replicated log with a leader change, retries and snapshots. Read messages.ts, client.ts, leader.ts and replica.ts.
 * The nodes only `record` what they do, and `replicatedStateMachine` checks the five guarantees on those facts.
 */
import { actorSystem, bag, defineModel, eventually, integer, type Values } from "synod";
import { replicatedStateMachine } from "synod/properties";
import { type Client, client } from "./client.js";
import { leader } from "./leader.js";
import { counter, replica } from "./replica.js";

const parameters = {
  replicas: integer({ default: 2, min: 1, max: 5, about: "the number of replicas" }),
  clients: integer({ default: 1, min: 1, max: 3, about: "the number of clients" }),
  requests: integer({ default: 2, min: 1, max: 3, about: "the number of requests of each client" }),
  restarts: integer({ default: 0, max: 9, about: "how often a replica may crash" }),
};

const { observers, properties } = replicatedStateMachine({ program: counter });

const nodesAndFaults = ({ replicas, clients, requests, restarts }: Values<typeof parameters>) => ({
  nodes: {
    client: Array.from({ length: clients }, () => client(requests)),
    leader: [leader, leader],
    replica: Array.from({ length: replicas }, () => replica),
  },
  // Messages arrive in any order. Leader 0 may miss one, which only a retry makes up for.
  network: bag(),
  faults: { restart: restarts, loss: { times: 1, only: ["leader 0"] as const } },
});

export const log = defineModel({
  name: "log",
  about: "a replicated counter with a leader change, retries and snapshots",
  parameters,
  configurations: [
    { name: "", about: "two replicas, and a client with two requests" },
    { name: "crash", about: "one request, and a replica crashes", set: { requests: 1, restarts: 1 } },
    // With a single request, nothing could conflict with a vote or promise that a crash has erased.
    {
      name: "rivals",
      about: "two clients compete for a slot, and the only replica crashes",
      set: { replicas: 1, clients: 2, requests: 1, restarts: 1 },
    },
    { name: "large", about: "for `synod simulate`", set: { replicas: 3, clients: 2, restarts: 2 }, simulateOnly: true },
    {
      name: "drawn",
      about: "random runs draw these bounds",
      runs: 64,
      draw: { replicas: { min: 1, max: 5 }, clients: [1, 2, 3], requests: [1, 2, 3], restarts: { min: 0, max: 7 } },
    },
  ],
  build: (values) => ({
    system: actorSystem({ ...nodesAndFaults(values), observers }),
    properties: [
      ...properties,
      // This holds because timers are fair. Give the timer `retry` in client.ts `fair: false` to see it fail.
      eventually("every-request-is-answered", ({ nodes }: { nodes: { client: readonly Client[] } }) =>
        nodes.client.every(({ answered }) => answered === values.requests),
      ),
    ],
  }),
});
