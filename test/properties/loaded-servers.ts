/** Servers under a steady load, with and without stalls. */
import { actorSystem, bag, check, defineNode } from "synod";
import { type ClientMessage, type Fact, logModel, replicatedStateMachine } from "synod/properties";
import { modelOf } from "../support/model-of.ts";

export const LEMMA = "nothing-is-left-behind";

type Request = Extract<ClientMessage, { type: "request" }>;
type Message = ClientMessage | { type: "copy"; log: string[] };
export type Server = { term: number; queue: Request[]; log: string[]; isFull: boolean };

export interface Design {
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
export function serverOf({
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

export const epoch = ({ term }: Server) => term;
const BASE = { name: "queue", about: "a leader with a queue", without: ["gc-safety"] } as const;
const SMALL = { servers: 2, timeouts: 0, thorough: true };

export function queueWith(design: Design, steadyLoad: unknown = { epoch }, more: object = {}) {
  const termination = { catchUp: "server", steadyLoad: steadyLoad as true };
  const model = logModel({ ...BASE, server: () => serverOf(design), termination, ...more })(SMALL);
  const properties = model.properties.filter(({ name }) => name === LEMMA || name === "termination");
  return { ...model, properties, acceptWarnings: { "never-enabled: server: takeOver": "some designs have none" } };
}

export async function resultOf(model: Parameters<typeof check>[0]) {
  const result = await check(model);
  const statuses = Object.fromEntries(result.properties.map(({ name, status }) => [name, status]));
  return { statuses, text: JSON.stringify(result) };
}

/** It submits in `start`, so only its timer can bring the load. */
export const clientOf = (idOf: (index: number) => string | undefined) =>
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

export function machineWith(
  server: ServerNode,
  client: ReturnType<typeof clientOf>,
  options: object = {},
  timeout = 0,
) {
  const termination = { by: "recovers", steadyLoad: { clients: [client], epoch, ...options } } as const;
  const { observers, properties } = replicatedStateMachine({ termination });
  const nodes = { server: [server, server], client: [client] };
  const system = actorSystem({ nodes, network: bag({ noop: "consume" }), faults: { timeout }, observers });
  return modelOf(system, ...properties.filter(({ name }) => name === LEMMA));
}

export const numbered = clientOf((index) => `r${index}`);
