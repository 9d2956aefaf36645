// The search first meets the committed store when the restart budget is spent. A later restart of that state has no
// effect and runs no code of the model, but it does have an effect if `committed` is not durable.
import { actorSystem, bag, defineModel, defineNode, step, violation } from "synod";

type Message = { readonly type: "commit" };

const client = defineNode<{ tries: number }, Message>({
  name: "client",
  initial: () => ({ tries: 0 }),
  on: {},
  durable: [],
  restart(self, { send }) {
    self.tries = 3;
    send("store 0", { type: "commit" });
  },
  actions: {
    work: {
      enabled: ({ tries }) => tries < 3,
      run(self, { send }) {
        if (++self.tries === 3) send("store 0", { type: "commit" });
      },
    },
  },
});

const store = defineNode<{ committed: boolean }, Message>({
  name: "store",
  initial: () => ({ committed: false }),
  durable: ["committed"],
  on: {
    commit(self) {
      self.committed = true;
    },
  },
});

const system = actorSystem({
  nodes: { client: [client], store: [store] },
  network: bag({ noop: "consume" }),
  faults: { restart: 1 },
});

const isFinal = step<ReturnType<typeof system.state>>("commit-is-final", (before, after) =>
  before.nodes.store[0]?.committed && !after.nodes.store[0]?.committed
    ? violation("the commit is forgotten")
    : undefined,
);

export const commit = defineModel({
  name: "commit",
  about: "a store that must remember a commit",
  build: () => ({ system, properties: [isFinal] }),
});
