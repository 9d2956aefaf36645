// Runs engine.ts in ordinary nodes, which record the events that the guarantees of a replicated log need.
import { actorSystem, bag, defineModel, defineNode } from "synod";
import { type Fact, replicatedStateMachine } from "synod/properties";
import { type Client, type Data, type Mutation, onPulled, onPush, type Pulled, type Server, toggle } from "./engine.ts";

type Message = { type: "push"; mutations: Mutation[] } | ({ type: "pulled" } & Pulled);

const client = defineNode<Client, Message, Fact>({
  name: "client",
  initial: () => ({ data: {}, version: 0, pending: [], made: 0 }),
  actions: {
    edit: {
      run(self, { self: me, choose, reached, record }) {
        if (self.made === 2) return reached("edits");
        const item = choose(["milk", "eggs"]);
        self.pending.push({ number: ++self.made, item });
        record({ type: "submitted", id: `${me}/${self.made}`, command: item });
      },
    },
  },
  timers: { sync: { run: ({ pending }, { send }) => send("server 0", { type: "push", mutations: pending }) } },
  on: {
    pulled(self, pulled, { self: me, record }) {
      onPulled(self, pulled, (done) => {
        record({ type: "restored", next: self.version, state: self.data });
        for (const { number } of done) record({ type: "answered", id: `${me}/${number}`, reply: null });
      });
    },
  },
});

const server = defineNode<Server, Message, Fact>({
  name: "server",
  initial: () => ({ data: {}, version: 0, applied: {} }),
  on: {
    push(self, { mutations }, { from, record, send }) {
      onPush(self, from, mutations, (number) => {
        record({ type: "decided", slot: self.version - 1, id: `${from}/${number}` });
        record({ type: "executed", slot: self.version - 1, state: self.data });
      });
      send(from, { type: "pulled", data: self.data, version: self.version, applied: self.applied[from] ?? 0 });
    },
  },
});

export default defineModel({
  name: "sync",
  about: "a sync engine",
  build() {
    const { observers, properties } = replicatedStateMachine<Data, string>({
      program: { initial: {}, apply: (data, item) => ({ state: toggle(data, item), reply: null }) },
      without: ["gc-safety"], // The server discards nothing.
      termination: "recovers",
    });
    const nodes = { client: [client, client], server: [server] };
    const faults = { loss: 1, duplication: 1, timeout: 2 };
    const network = bag();
    return { system: actorSystem({ nodes, network, faults, observers, bounds: { edits: 2 } }), properties };
  },
});
