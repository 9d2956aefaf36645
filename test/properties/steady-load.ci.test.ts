// `steadyLoad` finds the stalls that the end of the load or a takeover would fix, and accepts a server that is slow.
import { actorSystem, bag, check, defineNode, simulate } from "synod";
import { type ClientMessage, type Fact, logModel, replicatedStateMachine } from "synod/properties";
import { assert, describe, expect, test } from "vitest";
import { FILE_LAYOUT } from "../../src/report/parts/layout.ts";
import { renderTrace } from "../../src/report/parts/trace-text.ts";
import { modelOf } from "../support/model-of.ts";

const LEMMA = "nothing-is-left-behind";

type Request = Extract<ClientMessage, { type: "request" }>;
type Message = ClientMessage | { type: "copy"; log: string[] };
type Server = { term: number; queue: Request[]; log: string[]; isFull: boolean };

interface Design {
  /** How long the queue waits for its flush. */
  readonly flush?: number;
  /** The timer that each request restarts. */
  readonly restarts?: "flush" | "heartbeat";
  /** A flush takes only one request from the queue. */
  readonly takes?: "oldest" | "newest";
  /** A queue of this length is flushed at once. */
  readonly batch?: number;
  /** A queue of this length drops further requests. */
  readonly room?: number;
  /** Once the queue has been full, the server drops all requests. */
  readonly staysFull?: boolean;
  /** How often the heartbeat comes. */
  readonly beat?: number;
  readonly takesOver?: boolean;
  /** The first term in which the leader sends heartbeats. */
  readonly copiesFrom?: number;
}

/** Server 0 queues requests and executes them on a timer. Its heartbeats copy its log to the others. */
function serverOf({
  flush = 10,
  restarts,
  takes,
  batch,
  room,
  staysFull,
  beat = 10,
  takesOver = true,
  copiesFrom = 0,
}: Design) {
  type Context = { record(fact: Fact): void; send(to: Request["client"], message: Message): void };
  function execute(self: Server, id: string, { record }: Context) {
    const slot = self.log.push(id) - 1;
    record({ type: "decided", slot, id });
    record({ type: "executed", slot, state: [...self.log] });
  }
  const reply = ({ log }: Server, { id, client }: Request, { send }: Context) =>
    send(client, { type: "reply", id, result: log.slice(0, log.indexOf(id) + 1) });
  function flushQueue(self: Server, context: Context) {
    for (const request of takes ? self.queue.splice(takes === "oldest" ? 0 : -1, 1) : self.queue.splice(0)) {
      execute(self, request.id, context);
      reply(self, request, context);
    }
  }
  return defineNode<Server, Message, Fact>({
    name: "server",
    initial: () => ({ term: 0, queue: [], log: [], isFull: false }),
    timers: {
      flush: { after: flush, enabled: ({ queue }) => queue.length > 0, run: flushQueue },
      heartbeat: {
        after: beat,
        enabled: ({ term }, index) => index === 0 && term >= copiesFrom,
        run: ({ log }, { send }) => send("server 1", { type: "copy", log: [...log] }),
      },
      takeOver: {
        after: 80,
        enabled: ({ term }, index) => takesOver && index === 0 && term < 1,
        run: (self) => void self.term++,
      },
    },
    on: {
      request(self, request, context) {
        if (context.index > 0 || self.queue.some(({ id }) => id === request.id)) return;
        if (self.log.includes(request.id)) return reply(self, request, context);
        if (staysFull && self.queue.length === room) self.isFull = true;
        if (self.queue.length === room || self.isFull) return;
        self.queue.push({ ...request });
        if (restarts) context.resetTimer(restarts);
        if (self.queue.length === batch) flushQueue(self, context);
      },
      copy(self, { log }, context) {
        for (const id of log.slice(self.log.length)) execute(self, id, context);
      },
    },
  });
}

type ServerNode = ReturnType<typeof serverOf>;

const epoch = ({ term }: Server) => term;
const BASE = { name: "queue", about: "a leader with a queue", without: ["gc-safety"] } as const;
const SMALL = { servers: 2, timeouts: 0, thorough: true };

function queueWith(design: Design, steadyLoad: unknown = { epoch }, more: object = {}) {
  const termination = { catchUp: "server", steadyLoad: steadyLoad as true };
  const model = logModel({ ...BASE, server: () => serverOf(design), termination, ...more })(SMALL);
  const properties = model.properties.filter(({ name }) => name === LEMMA || name === "termination");
  return { ...model, properties, acceptWarnings: { "never-enabled: server: takeOver": "some designs have none" } };
}

async function resultOf(model: Parameters<typeof check>[0]) {
  const result = await check(model);
  const statuses = Object.fromEntries(result.properties.map(({ name, status }) => [name, status]));
  return { statuses, text: JSON.stringify(result) };
}

describe("termination holds, but the lemma fails", () => {
  test.for<[string, Design, RegExp]>([
    ["a flush that each request postpones", { restarts: "flush" }, /client 2 has no reply to request c1 while new/],
    ["the same with a long flush", { restarts: "flush", flush: 70 }, /arrive for 96 message delays/],
    ["a stack", { takes: "newest" }, /has no reply to request .*, \d+ later requests are answered/],
    ["a stack with a long backlog", { takes: "newest", flush: 60 }, /later requests are answered/],
    ["a queue that stays full", { room: 3, staysFull: true, takesOver: false }, /the system stops answering/],
    ["a heartbeat that each request postpones", { restarts: "heartbeat" }, /server 1 does not get as far as slot/],
    [
      "a follower that only a takeover helps",
      { copiesFrom: 1 },
      /without a leader change, server 1 does not get as far/,
    ],
    ["a large batch", { restarts: "flush", batch: 64 }, /raise `rounds`/],
  ])("%s", async ([, design, message]) => {
    const { statuses, text } = await resultOf(queueWith(design));
    expect(statuses[LEMMA]).toBe("violated");
    expect(text).toMatch(message);
    expect((await resultOf(queueWith(design, false))).statuses).toEqual({ termination: "held" });
  });
});

test.for<[string, Design, object]>([
  ["a flush on a timer", {}, {}],
  ["a slow flush", { flush: 150 }, {}],
  ["a heartbeat that is slower than the load is long", { flush: 5, beat: 100 }, {}],
  ["a follower that only a takeover helps, without catchUp", { copiesFrom: 1 }, { catchUp: false }],
  ["an overloaded queue", { takes: "oldest", flush: 30 }, {}],
  ["a full queue that drops requests", { room: 1 }, {}],
  ["a large batch, with more rounds", { restarts: "flush", batch: 64 }, { rounds: 100 }],
])("%s passes", async ([, design, options]) => {
  const { statuses } = await resultOf(queueWith(design, { epoch, ...options }));
  expect(statuses).toEqual({ termination: "held", [LEMMA]: "held" });
});

test("a halt after the load counts although a server would take over, if the leader is known to be alive", async () => {
  const design = { room: 3, staysFull: true };
  expect((await resultOf(queueWith(design))).statuses[LEMMA]).toBe("held");
  const leads = ({ term }: Server, index: number) => index === 0 && term === 0;
  const { text } = await resultOf(queueWith(design, { epoch, leads }));
  expect(text).toContain("after a burst of requests, the system stops answering, although its leader is alive");
  const outcome = await resultOf(queueWith(design, { epoch: ({ term }: Server) => [term], leads })).catch(String);
  expect(JSON.stringify(outcome)).toContain("`leads` needs a number");
  const misspelt = await resultOf(queueWith(design, { epoch, leads: () => undefined })).catch(String);
  expect(JSON.stringify(misspelt)).toContain("`leads` of `steadyLoad` returns undefined, not a boolean");
});

test("random runs find a stall, and name the clients beyond the 26th", async () => {
  const result = await simulate(queueWith({ restarts: "flush" }), { seed: 1, runs: 2 });
  expect(result.properties.find(({ name }) => name === LEMMA)).toMatchObject({ status: "violated" });
  expect(JSON.stringify(result)).toMatch(/request id a[a-z]1, client client 4\d/);
});

test("a failure fits on a screen, since it shows only the sizes of the tables that the load has filled", async () => {
  const { properties } = await check(queueWith({ restarts: "heartbeat" }));
  const { counterexample } = properties.find(({ name }) => name === LEMMA) ?? {};
  assert(counterexample);
  const textOf = (verbose: boolean) =>
    renderTrace({ ...counterexample, mark: "✗", model: "", ending: "" }, { ...FILE_LAYOUT, width: 80, verbose });
  expect(textOf(false).split("\n").length).toBeLessThan(30);
  expect(textOf(false)).toMatch(/log \(\d+ items\)/);
  expect(textOf(true)).toContain("log [a1, b1, c1");
});

test("a server that takes no further clients leaves the lemma vacuous", async () => {
  const plain = serverOf({});
  const request: NonNullable<typeof plain.on.request> = (self, message, context) =>
    message.client === "client 0" ? plain.on.request?.(self, message, context) : undefined;
  const server = () => defineNode({ ...plain, on: { ...plain.on, request } });
  const { statuses, text } = await resultOf(queueWith({}, { epoch }, { server }));
  expect(statuses[LEMMA]).toBe("unknown");
  expect(text).toContain("cannot apply its load");
});

/** It submits in `start`, so only its timer can bring the load. */
const clientOf = (idOf: (index: number) => string | undefined) =>
  defineNode<{ id: string | null }, Message, Fact>({
    name: "client",
    initial: (index) => ({ id: idOf(index) ?? null }),
    start: ({ id }, { record }) => void (id !== null && record({ type: "submitted", id })),
    timers: {
      resend: {
        enabled: ({ id }) => id !== null,
        run: ({ id }, { self, send }) => send("server 0", { type: "request", id: `${id}`, client: self, number: 1 }),
      },
    },
    on: {
      reply(self, { id, result }, { record }) {
        if (id === self.id) record({ type: "answered", id, reply: result });
        self.id = null;
      },
    },
  });

function machineWith(server: ServerNode, client: ReturnType<typeof clientOf>, options: object = {}, timeout = 0) {
  const termination = { by: "recovers", steadyLoad: { clients: [client], epoch, ...options } } as const;
  const { observers, properties } = replicatedStateMachine({ termination });
  const nodes = { server: [server, server], client: [client] };
  const system = actorSystem({ nodes, network: bag({ noop: "consume" }), faults: { timeout }, observers });
  return modelOf(system, ...properties.filter(({ name }) => name === LEMMA));
}

const numbered = clientOf((index) => `r${index}`);

test("replicatedStateMachine takes the option too", async () => {
  expect((await resultOf(machineWith(serverOf({}), numbered))).statuses).toEqual({ [LEMMA]: "held" });
  expect((await resultOf(machineWith(serverOf({ restarts: "flush" }), numbered))).statuses).toEqual({
    [LEMMA]: "violated",
  });
});

test("a leader that only answers reads does not lag behind a follower that catches up", async () => {
  const plain = serverOf({});
  const request: NonNullable<typeof plain.on.request> = (self, message, context) =>
    message.client === "client 0"
      ? plain.on.request?.(self, message, context)
      : context.send(message.client, { type: "reply", id: message.id, result: [] });
  const server = defineNode({ ...plain, on: { ...plain.on, request } });
  const { statuses } = await resultOf(machineWith(server, numbered, { catchUp: "server" }, 3));
  expect(statuses).toEqual({ [LEMMA]: "held" });
});

test.for<[string, ReturnType<typeof clientOf>, object]>([
  ["submits request r like another client", clientOf(() => "r"), {}],
  ["has no enabled action or timer", clientOf((index) => (index === 0 ? "r" : undefined)), {}],
  ["returns undefined, not a server's epoch", numbered, { epoch: () => undefined }],
  ["names the role replica, which does not exist", numbered, { serverRole: "replica" }],
  ["adds clients to the role user, which has no nodes", numbered, { clientRole: "user" }],
])("nothing passes unexamined: %s", async ([message, client, options]) => {
  const outcome = await resultOf(machineWith(serverOf({}), client, options)).catch((error: Error) => error);
  expect(outcome instanceof Error ? outcome.message : outcome.text).toContain(message);
});

test.for<[unknown, string]>([
  [true, "needs `epoch`"],
  ["yes", "needs true, false or an object"],
  [{ epoch, round: 60 }, "has no option round"],
  [{ epoch, rounds: 1 }, "an integer from 24 to 200"],
  [{ epoch, leads: true }, "a function as `leads`"],
  [{ epoch, clients: [] }, "an array of nodes"],
  [{ epoch, catchUp: true }, "the name of a role"],
  [{ epoch, clientRole: "server" }, "the role of the servers"],
])("the option %j is refused", ([steadyLoad, message]) => {
  expect(() => queueWith({}, steadyLoad)).toThrow(message);
});
