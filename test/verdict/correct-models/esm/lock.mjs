// The protocol that the files in this directory share: two clients each acquire and release a lock once.
import { actorSystem, always, bag, defineModel, defineNode, violation } from "synod";

export const server = defineNode({
  name: "server",
  initial: () => ({ isFree: true, grants: 0 }),
  durable: ["isFree", "grants"],
  on: {
    acquire(self, _, { from, send }) {
      if (!self.isFree) return;
      self.isFree = false;
      self.grants += 1;
      send(from, { type: "grant" });
    },
    release(self) {
      self.isFree = true;
    },
  },
});

export const client = defineNode({
  name: "client",
  initial: () => ({ phase: "waiting" }),
  start: (_, { send }) => send("server 0", { type: "acquire" }),
  actions: {
    release: {
      fair: true,
      enabled: ({ phase }) => phase === "holding",
      run(self, { send }) {
        self.phase = "done";
        send("server 0", { type: "release" });
      },
    },
  },
  on: {
    grant(self) {
      self.phase = "holding";
    },
  },
});

export const holders = ({ nodes }) => nodes.client.filter(({ phase }) => phase === "holding");

export const mutualExclusion = always("mutual-exclusion", (state) =>
  holders(state).length > 1 ? violation("two clients hold the lock") : undefined,
);

export const lockSystem = (options = {}, nodes = {}) =>
  actorSystem({
    nodes: { server: [server], client: [client, client], ...nodes },
    network: bag({ noop: "leave" }),
    ...options,
  });

const acceptWarnings = { "deferred-message": "the server takes a request only while the lock is free" };

export const lockModel = (name, properties = [mutualExclusion], system = lockSystem()) =>
  defineModel({ name, about: "a lock server", build: () => ({ system, properties, acceptWarnings }) });
