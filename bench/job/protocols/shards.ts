// Sharded counters. A controller moves shards between groups while clients, which cache routes, keep calling.
// A move: the source freezes the shard and sends it, the target installs it, and then the source drops its copy.
import type { Address, HandlerContext } from "synod";
import { actorSystem, always, bag, choice, defineModel, defineNode, integer, recovers, violation } from "synod";
import { type CallEvent, linearizability } from "synod/properties";

const BUGS = ["none", "reinstalls", "drops-any-copy", "forgets-version", "thaws-on-restart", "keeps-sessions"] as const;
type Bug = (typeof BUGS)[number];
type Sizes = Readonly<Record<"groups" | "shards" | "clients" | "calls" | "moves", number>>;

type Call = { readonly kind: "add" | "read"; readonly shard: number };
/** A counter, and the latest call of each client with its result, so that a retry is not executed again. */
type Data = { value: number; sessions: { id: number; result: number }[] };
type Copy = { version: number; phase: "absent" | "serving" | "frozen"; data: Data | null };
type Move = { readonly shard: number; readonly version: number; readonly to: number };
type Message =
  | { type: "request"; client: number; id: number; call: Call }
  | { type: "reply"; id: number; result: number }
  | { type: "wrongGroup"; id: number }
  | { type: "lookUp" }
  | { type: "routes"; owners: number[] }
  | { type: "handOver"; move: Move }
  | { type: "install"; move: Move; data: Data }
  | { type: "installed"; move: Move }
  | { type: "drop"; move: Move };

type Controller = { owners: number[]; version: number; move: Move | null };
type Group = { copies: Copy[] };
type Client = { id: number; call: Call | null; owners: number[] };
type Event = CallEvent<Call, number>;

const countTo = (length: number) => Array.from({ length }, (_, at) => at);
const addressGroup = (at: number): Address => `group ${at}`;
const placeShards = ({ shards, groups }: Sizes) => countTo(shards).map((shard) => shard % groups);
const copyData = ({ value, sessions }: Data): Data => ({ value, sessions: sessions.map((each) => ({ ...each })) });

function sendMove({ move, owners }: Controller, { send }: HandlerContext<Message>) {
  if (move !== null) send(addressGroup(owners[move.shard]), { type: "handOver", move });
}

const defineController = (sizes: Sizes) =>
  defineNode<Controller, Message>({
    name: "controller",
    initial: () => ({ owners: placeShards(sizes), version: 0, move: null }),
    durable: ["owners", "version", "move"],
    actions: {
      rebalance: {
        enabled: ({ move, version }) => move === null && version < sizes.moves,
        run(self, context) {
          const shard = context.choose(countTo(sizes.shards));
          const to = context.choose(countTo(sizes.groups).filter((group) => group !== self.owners[shard]));
          self.move = { shard, version: ++self.version, to };
          sendMove(self, context);
        },
      },
    },
    timers: { retry: { after: 200, enabled: ({ move }) => move !== null, run: sendMove } },
    on: {
      lookUp: ({ owners }, _, { from, send }) => send(from, { type: "routes", owners }),
      installed(self, { move }, { send }) {
        if (self.move?.version !== move.version) return;
        send(addressGroup(self.owners[move.shard]), { type: "drop", move });
        self.owners[move.shard] = move.to;
        self.move = null;
      },
    },
  });

function createCopy(isOwned: boolean, clients: number): Copy {
  if (!isOwned) return { version: 0, phase: "absent", data: null };
  const sessions = countTo(clients).map(() => ({ id: 0, result: 0 }));
  return { version: 0, phase: "serving", data: { value: 0, sessions } };
}

const defineGroup = (group: number, sizes: Sizes, bug: Bug) =>
  defineNode<Group, Message>({
    name: "group",
    initial: () => ({ copies: placeShards(sizes).map((owner) => createCopy(owner === group, sizes.clients)) }),
    durable: ["copies"],
    restart(self) {
      // Mistake: the freeze is a flag in memory, so recovery serves every shard that it finds on disk.
      if (bug === "thaws-on-restart") for (const copy of self.copies) if (copy.data !== null) copy.phase = "serving";
    },
    on: {
      request(self, { client, id, call }, { from, send }) {
        const { phase, data } = self.copies[call.shard];
        if (phase !== "serving" || data === null) return send(from, { type: "wrongGroup", id });
        if (id < data.sessions[client].id) return;
        if (id > data.sessions[client].id) {
          if (call.kind === "add") data.value += 1;
          data.sessions[client] = { id, result: data.value };
        }
        send(from, { type: "reply", id, result: data.sessions[client].result });
      },
      handOver(self, { move }, { send }) {
        const copy = self.copies[move.shard];
        if (move.version < copy.version || copy.data === null) return;
        copy.version = move.version;
        copy.phase = "frozen";
        send(addressGroup(move.to), { type: "install", move, data: copy.data });
      },
      install(self, { move, data }, { send }) {
        const old = self.copies[move.shard];
        // Mistake: installing is taken to be idempotent, so only older versions are rejected.
        const isNew = bug === "reinstalls" ? move.version >= old.version : move.version > old.version;
        if (isNew) {
          const fresh = copyData(data);
          // Mistake: the session table is created only if it is missing, so one from a leftover copy is reused.
          if (bug === "keeps-sessions" && old.data !== null) fresh.sessions = copyData(old.data).sessions;
          self.copies[move.shard] = { version: move.version, phase: "serving", data: fresh };
        }
        send("controller 0", { type: "installed", move });
      },
      drop(self, { move }) {
        const { phase, version } = self.copies[move.shard];
        // Mistake: a frozen copy is taken to be garbage, whichever move has frozen it.
        if (phase !== "frozen" || (version !== move.version && bug !== "drops-any-copy")) return;
        // Mistake: the shard's metadata is deleted along with its data.
        self.copies[move.shard] = { version: bug === "forgets-version" ? 0 : version, phase: "absent", data: null };
      },
    },
  });

function sendCall({ id, call, owners }: Client, { index, send }: HandlerContext<Message, Event>) {
  if (call !== null) send(addressGroup(owners[call.shard]), { type: "request", client: index, id, call });
}

const defineClient = (sizes: Sizes) =>
  defineNode<Client, Message, Event>({
    name: "client",
    initial: () => ({ id: 0, call: null, owners: placeShards(sizes) }),
    actions: {
      call: {
        enabled: ({ id, call }) => call === null && id < sizes.calls,
        run(self, context) {
          const call = { kind: context.choose(["add", "read"] as const), shard: context.choose(countTo(sizes.shards)) };
          self.call = call;
          context.record({ type: "invoked", id: ++self.id, call });
          sendCall(self, context);
        },
      },
    },
    timers: { retry: { after: 100, enabled: ({ call }) => call !== null, run: sendCall } },
    on: {
      reply(self, { id, result }, { record }) {
        if (self.call === null || id !== self.id) return;
        self.call = null;
        record({ type: "returned", id, result });
      },
      wrongGroup(self, { id }, { send }) {
        if (self.call !== null && id === self.id) send("controller 0", { type: "lookUp" });
      },
      routes(self, { owners }, context) {
        const hasMoved = self.call !== null && owners[self.call.shard] !== self.owners[self.call.shard];
        self.owners = [...owners];
        if (hasMoved) sendCall(self, context);
      },
    },
  });

interface State {
  readonly nodes: { controller: readonly Controller[]; group: readonly Group[]; client: readonly Client[] };
}

const oneOwner = always<State>("one-group-serves-a-shard", ({ nodes: { group } }) => {
  const countServers = (shard: number) => group.filter(({ copies }) => copies[shard].phase === "serving").length;
  const shard = group[0].copies.findIndex((_, at) => countServers(at) > 1);
  return shard < 0 ? undefined : violation(`several groups serve shard ${shard}`);
});

const settles = recovers<State>(
  "calls-and-moves-finish",
  ({ nodes }) => nodes.client.every(({ call }) => call === null) && nodes.controller[0].move === null,
  { simulateOnly: true },
);

export default defineModel({
  name: "shards",
  about: "sharded counters that migrate between groups",
  parameters: {
    groups: integer({ default: 2, min: 2, about: "the number of groups" }),
    shards: integer({ default: 1, min: 1, about: "the number of shards" }),
    clients: integer({ default: 1, min: 1, about: "the number of clients" }),
    calls: integer({ default: 2, min: 1, about: "the calls of each client" }),
    moves: integer({ default: 2, min: 1, about: "the number of migrations" }),
    losses: integer({ default: 1, about: "the number of lost messages" }),
    duplicates: integer({ default: 0, about: "the number of duplicated messages" }),
    restarts: integer({ default: 0, about: "the number of crashes" }),
    timeouts: integer({ default: 1, about: "the number of timeouts" }),
    bug: choice({ default: "none", of: BUGS, about: "a mistake" }),
  },
  configurations: [
    { name: "", about: "one shard that moves away and back" },
    {
      name: "drawn",
      about: "random sizes and faults",
      runs: 20,
      draw: {
        groups: { min: 2, max: 4 },
        shards: { min: 1, max: 3 },
        clients: { min: 1, max: 3 },
        calls: { min: 2, max: 12 },
        moves: { min: 1, max: 12 },
        losses: { min: 0, max: 8 },
        duplicates: { min: 0, max: 6 },
        restarts: { min: 0, max: 4 },
        timeouts: [4, 300, 300],
      },
    },
  ],
  build({ groups, shards, clients, calls, moves, losses, duplicates, restarts, timeouts, bug }) {
    const sizes = { groups, shards, clients, calls, moves };
    const { observers, properties } = linearizability({
      initial: countTo(shards).map(() => 0),
      apply(values: number[], { kind, shard }: Call) {
        const state = kind === "add" ? values.with(shard, values[shard] + 1) : values;
        return { state, result: state[shard] };
      },
    });
    const system = actorSystem({
      nodes: {
        controller: [defineController(sizes)],
        group: countTo(groups).map((group) => defineGroup(group, sizes, bug)),
        client: countTo(clients).map(() => defineClient(sizes)),
      },
      network: bag(),
      faults: { loss: losses, duplication: duplicates, restart: restarts, timeout: timeouts },
      observers,
    });
    return { system, properties: [...properties, oneOwner, settles] };
  },
});
