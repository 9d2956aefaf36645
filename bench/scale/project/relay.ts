/** A leader copies a log to its followers. Each parameter scales one thing. */
import { actorSystem, always, bag, defineModel, defineNode, integer, sometimes, violation } from "synod";

type Entry = { id: number };
export type RelayMessage =
  | { type: "request"; id: number }
  | { type: "append"; at: number; entry: Entry }
  | { type: "ack"; length: number }
  | { type: "reply"; id: number };
export type Server = { log: Entry[]; committed: number; matched: number[] };
type Client = { sent: number; answered: number };
type State = { nodes: { server: readonly Server[]; client: readonly Client[] } };
export type ServerSettings = Readonly<Record<"servers" | "preload" | "bugAt", number>>;

export const createServer = ({ servers, preload }: ServerSettings): Server => ({
  log: Array.from({ length: preload }, (_, id) => ({ id: -id - 1 })),
  committed: preload,
  matched: Array(servers).fill(preload),
});

/** Handles a message. The model and its implementations share this function. */
export function receive(
  { servers, preload, bugAt }: ServerSettings,
  self: Server,
  message: RelayMessage,
  { from, send }: { readonly from: string; send(to: `${string} ${number}`, message: RelayMessage): void },
): void {
  if (message.type === "request") {
    const entry = { id: message.id };
    self.matched[0] = self.log.push(entry);
    for (let peer = 1; peer < servers; peer++)
      send(`server ${peer}`, { type: "append", at: self.log.length - 1, entry });
  } else if (message.type === "append" && message.at === self.log.length) {
    self.log.push(message.at - preload + 1 === bugAt ? { id: 0 } : message.entry);
    send("server 0", { type: "ack", length: self.log.length });
  } else if (message.type === "ack") {
    const peer = Number(from.split(" ")[1]);
    self.matched[peer] = Math.max(message.length, self.matched[peer] ?? 0);
    const agreed = self.matched.toSorted((a, b) => b - a)[servers >> 1] ?? 0;
    while (self.committed < agreed) send("client 0", { type: "reply", id: self.log[self.committed++]?.id ?? 0 });
  }
}

const defineServer = (settings: ServerSettings) =>
  defineNode<Server, RelayMessage>({
    name: "server",
    initial: () => createServer(settings),
    on: {
      request: (self, message, context) => receive(settings, self, message, context),
      append: (self, message, context) => receive(settings, self, message, context),
      ack: (self, message, context) => receive(settings, self, message, context),
    },
  });

const defineClient = (requests: number, outstanding: number) =>
  defineNode<Client, RelayMessage>({
    name: "client",
    initial: () => ({ sent: 0, answered: 0 }),
    actions: {
      submit: {
        enabled: ({ sent, answered }) => sent < requests && sent - answered < outstanding,
        run: (self, { send }) => send("server 0", { type: "request", id: ++self.sent }),
      },
    },
    on: { reply: (self) => void self.answered++ },
  });

const defineAgreement = (name: string) =>
  always<State>(name, ({ nodes: { server } }) =>
    server.every(({ log }) => log.at(-1)?.id === server[0]?.log[log.length - 1]?.id)
      ? undefined
      : violation("a follower differs from the leader"),
  );

export const relay = defineModel({
  name: "relay",
  about: "a leader copies a log to its followers",
  parameters: {
    servers: integer({ default: 3, min: 2, about: "servers" }),
    requests: integer({ default: 2, min: 1, about: "requests" }),
    outstanding: integer({ default: 1, min: 1, about: "outstanding requests" }),
    preload: integer({ default: 0, min: 0, about: "entries in each log at the start" }),
    invariants: integer({ default: 1, min: 1, about: "copies of the invariant" }),
    bugAt: integer({ default: 0, min: 0, about: "the entry that followers lose" }),
  },
  configurations: JSON.parse(process.env.RELAY ?? '[{ "name": "", "about": "the defaults" }]'),
  build: ({ requests, outstanding, invariants, ...settings }) => ({
    system: actorSystem({
      nodes: {
        server: Array<ReturnType<typeof defineServer>>(settings.servers).fill(defineServer(settings)),
        client: [defineClient(requests, outstanding)],
      },
      network: bag({ noop: "leave" }),
    }),
    properties: [
      ...Array.from({ length: invariants }, (_, at) => defineAgreement(`logs-agree-${at}`)),
      sometimes<State>("answered", ({ nodes }) => nodes.client[0]?.answered !== 0),
    ],
  }),
});
