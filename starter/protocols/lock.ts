/** Clients request a lock from a server, use it and release it. Use this as a starting point for your own protocol. */
import { type Address, actorSystem, bag, defineModel, defineNode, integer, possible, sometimes } from "synod";
import { type Clients, mutualExclusion, type Phase } from "./mutual-exclusion.js";

type Message =
  /** A client requests the lock. */
  | { readonly type: "request" }
  /** The server grants the lock. */
  | { readonly type: "grant" }
  /** A client releases the lock. */
  | { readonly type: "release" };

interface Client {
  phase: Phase;
}

interface Server {
  holder: Address | null;
  /** The clients waiting for the lock, in order of arrival. */
  queue: Address[];
}

const client = defineNode<Client, Message>({
  name: "client",
  initial: () => ({ phase: "idle" }),
  // Actions are steps that a client may take on its own whenever they are enabled.
  actions: {
    ask: {
      // synod-dismiss [phase === "idle" → true]: endless requests would make the state space infinite.
      enabled: ({ phase }) => phase === "idle",
      run(self, { send }) {
        // synod-dismiss [self.phase = "waiting" → (removed)]: the client would ask endlessly too.
        self.phase = "waiting";
        send("server 0", { type: "request" });
      },
    },
    leave: {
      enabled: ({ phase }) => phase === "holding",
      run(self, { send }) {
        self.phase = "done";
        send("server 0", { type: "release" });
      },
    },
  },
  // One handler per message type.
  on: {
    grant(self) {
      self.phase = "holding";
    },
  },
});

const server = defineNode<Server, Message>({
  name: "server",
  initial: () => ({ holder: null, queue: [] }),
  on: {
    request(self, _request, { from, send }) {
      // To see a counterexample, replace `self.holder === null` with `true` below and run `npx synod check`.
      const isFree = self.holder === null;
      if (!isFree) {
        self.queue.push(from);
        return;
      }
      self.holder = from;
      send(from, { type: "grant" });
    },
    release(self, _release, { send }) {
      self.holder = self.queue.shift() ?? null;
      if (self.holder !== null) send(self.holder, { type: "grant" });
    },
  },
});

const allAreDone = ({ nodes }: Clients) => nodes.client.every(({ phase }) => phase === "done");

export const lock = defineModel({
  name: "lock",
  about: "a server grants a lock to one client at a time",
  parameters: {
    clients: integer({
      default: 2,
      min: 1,
      max: 5,
      about: "the number of clients, each of which requests the lock once",
    }),
  },
  configurations: [
    { name: "", about: "two clients" },
    { name: "three", about: "three clients", set: { clients: 3 } },
  ],
  build: ({ clients }) => ({
    system: actorSystem({
      nodes: { client: Array.from({ length: clients }, () => client), server: [server] },
      // Each message is delivered exactly once, in any order, even if the receiver ignores it.
      network: bag(),
    }),
    properties: [
      mutualExclusion,
      // This goal must stay reachable from every state, so the check fails if a waiting client is forgotten.
      // Once timers resend lost messages, use `recovers` instead: see docs/guides/liveness.md in the package.
      possible("everybody-can-finish", allAreDone),
      // A witness guards against a vacuous pass: the check fails if no such state is reached.
      sometimes("everybody-had-it", allAreDone),
    ],
  }),
});
