// A model whose check has one hole of every kind. Clients submit numbers, and a server keeps the highest.
import { actorSystem, always, bag, defineModel, defineNode, integer, sometimes, violation } from "synod";

type Message = { readonly type: "submit"; readonly value: number };

interface Server {
  highest: number;
  received: number;
  isFull: boolean;
}

const client = defineNode<{ hasSent: boolean }, Message>({
  name: "client",
  initial: () => ({ hasSent: false }),
  actions: {
    submit: {
      enabled: ({ hasSent }) => !hasSent,
      run(self, { send, index }) {
        self.hasSent = true;
        send("server 0", { type: "submit", value: 10 * index + 10 });
      },
    },
  },
  on: {},
});

function overflow(self: Server): void {
  self.isFull = true;
}

const server = defineNode<Server, Message>({
  name: "server",
  initial: () => ({ highest: 0, received: 0, isFull: false }),
  durable: ["highest", "received"],
  on: {
    submit(self, { value }, { record }) {
      self.highest = Math.max(self.highest, value);
      self.received++;
      if (value === 1000) overflow(self);
      record(value);
    },
  },
});

const systemOf = (clients: number) =>
  actorSystem({
    nodes: { client: Array.from({ length: clients }, () => client), server: [server] },
    network: bag({ noop: "leave" }),
    faults: { restart: { times: 1, only: ["server 0"] } },
    observers: { seen: { initial: 0, observe: (seen: number, value: unknown) => Math.max(seen, value as number) } },
  });

type State = ReturnType<ReturnType<typeof systemOf>["state"]>;

export const tally = defineModel({
  name: "tally",
  about: "a server keeps the highest number",
  parameters: { clients: integer({ default: 1, min: 1, max: 2, about: "the number of clients" }) },
  build: ({ clients }) => ({
    system: systemOf(clients),
    properties: [
      always<State>("keeps-the-highest", ({ nodes, observed }) =>
        nodes.server[0]?.highest === observed.seen ? undefined : violation("the highest number is lost"),
      ),
      sometimes<State>("a-number-arrives", ({ observed }) => observed.seen > 0),
    ],
  }),
});
