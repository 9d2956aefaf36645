/**
 * A server of Multi-Paxos, in the order of the slides. Small functions such as `mayVote` are the rules that make it
 * safe. Handlers call them as `rules.mayVote`, so that a seeded bug can replace one.
 */
import { type Address, type Context, type Delivery, defineNode } from "synod";
import { type Epoch, NO_EPOCH, nextEpochOf } from "../basic-paxos/epoch.ts";
import { majority } from "../basic-paxos/quorum.ts";
import { acknowledgedBy, type Message, NOOP, type Request, type Slot, type Value, type Vote } from "./messages.ts";

// ---- S4: a server is acceptor, learner and leader in one

export interface Server {
  // Acceptor
  promised: Epoch;
  votes: Map<Slot, Vote>; // the latest in each slot
  // Learner
  chosen: Map<Slot, Value>;
  executed: Slot; // all slots before this one
  state: unknown; // of the program
  sessions: Map<Address, Session>; // by client
  // Leader, always in the epoch `promised`: it steps down when another server raises that
  leadership: Preparing | Leading | null;
}

/** The reply cache of a client. */
export interface Session {
  acknowledged: number; // the client has all replies up to this number
  replies: Map<number, string>; // the later ones
}

interface Preparing {
  phase: "preparing";
  promisers: Set<Address>;
  reported: Map<Slot, Vote>; // their latest vote in each slot
}

interface Leading {
  phase: "leading";
  next: Slot; // the first without a proposal
  open: Map<Slot, { readonly value: Value; voters: Set<Address> }>; // proposals that are not chosen yet
}

/** Deterministic, and without changes of old states. */
export interface Program {
  readonly initial: unknown;
  apply(state: unknown, command: string): { state: unknown; reply: string };
}

export interface ServerOptions {
  readonly servers: number;
  readonly window: number; // S10: the most slots under way
  readonly outstanding: number; // S19: see `acknowledgedBy`
  readonly program: Program;
  readonly rules: Rules;
}

/** Recorded for the checker only. */
export type Voted = Vote & { readonly type: "voted"; readonly slot: Slot };

type ServerContext = Context<Message, Voted>;

/** The handler of a message. Its context also has the sender, `from`. */
type On<Type> = (
  self: Server,
  message: Extract<Message, { type: Type }>,
  context: Delivery<Message, Voted>,
  options: ServerOptions,
) => void;

/** A server handles its own copy in the same step (`toSelf: "at once"`): it is the first to promise and to vote. */
function toAll(message: Message, context: ServerContext): void {
  context.send(context.self, message);
  context.broadcast("server", message); // to the others
}

// ---- S5 to S7: a server that waits too long takes over

/** Any server that waits may time out, even wrongly. Two leaders cost time, but are safe. */
export function isWaiting({ leadership }: Server): boolean {
  // A leader waits for votes too; otherwise lost votes would stall it.
  return leadership?.phase !== "leading" || leadership.open.size > 0;
}

/** The first own epoch after the promised one. Of three servers, server 0 owns 0, 3, 6, … */
const nextEpoch = nextEpochOf;

/** Phase 1a, for all slots from `executed` on (S8). */
export function takeOver(self: Server, context: ServerContext, { servers, rules }: ServerOptions): void {
  const epoch = rules.nextEpoch(context.index, servers, self.promised);
  self.leadership = { phase: "preparing", promisers: new Set(), reported: new Map() };
  toAll({ type: "prepare", epoch, slot: self.executed }, context); // so `promised` is its epoch from now on
}

// ---- S8, S9: acceptors promise, and report their votes

function promise(self: Server, epoch: Epoch): void {
  self.promised = epoch;
}

/** Every vote is reported: it may be the only one that the leader hears of those that chose a value. */
const report = ({ votes }: Server, first: Slot): [Slot, Vote][] =>
  // From the first slot asked about; otherwise promises would grow with the log.
  [...votes].filter(([slot]) => slot >= first).sort(([a], [b]) => a - b);

/** Phase 1b. */
const onPrepare: On<"prepare"> = (self, { epoch, slot }, context, { rules }) => {
  if (epoch <= self.promised) return;
  rules.promise(self, epoch);
  if (context.from !== context.self) self.leadership = null; // steps down
  context.send(context.from, { type: "promise", epoch, votes: rules.report(self, slot) });
};

// ---- S9, S11: the new leader proposes again what may have been chosen

/** Any two majorities share a server, so a new leader hears of every chosen value. */
const isQuorum = (some: ReadonlySet<Address>, servers: number): boolean => some.size >= majority(servers);

/** The latest vote counts: after a value is chosen, all later votes are for it. Otherwise an older one might win. */
const isLater = (vote: Vote, other: Vote | undefined): boolean => other === undefined || vote.epoch > other.epoch;

/** Without a vote nothing was chosen, and a noop fills the gap. */
const adopt = (latest: Vote | undefined): Value => latest?.value ?? NOOP;

export const onPromise: On<"promise"> = (self, { epoch, votes }, context, { servers, rules }) => {
  if (self.leadership?.phase !== "preparing" || epoch !== self.promised) return;
  const { promisers, reported } = self.leadership;
  promisers.add(context.from);
  // Keeps the latest vote of each slot; otherwise an outdated one might be adopted.
  for (const [slot, vote] of votes) if (rules.isLater(vote, reported.get(slot))) reported.set(slot, vote);
  if (!rules.isQuorum(promisers, servers)) return;
  const leading: Leading = { phase: "leading", next: self.executed, open: new Map() };
  self.leadership = leading;
  const last = Math.max(-1, ...reported.keys());
  for (let slot = self.executed; slot <= last; slot++)
    propose(leading, epoch, rules.adopt(reported.get(slot)), context);
};

// ---- S10: votes, in several slots at once

/** Phase 2a, in the next slot. */
function propose(leading: Leading, epoch: Epoch, value: Value, context: ServerContext): void {
  const slot = leading.next++;
  leading.open.set(slot, { value, voters: new Set() });
  toAll({ type: "accept", epoch, slot, value }, context);
}

const mayVote = ({ promised }: Server, epoch: Epoch): boolean => epoch >= promised;

/** Phase 2b. A vote is also a promise: the server may have missed the prepare. */
const onAccept: On<"accept"> = (self, { epoch, slot, value }, context, { rules }) => {
  if (!rules.mayVote(self, epoch)) return;
  self.promised = epoch;
  // Steps down; otherwise it would propose in the epoch of another server.
  if (context.from !== context.self) self.leadership = null;
  self.votes.set(slot, { epoch, value });
  context.record({ type: "voted", slot, epoch, value });
  context.send(context.from, { type: "accepted", epoch, slot, value });
};

/** A quorum of votes in one epoch chooses the value. */
export const onAccepted: On<"accepted"> = (self, { epoch, slot, value }, context, { servers, rules }) => {
  // Only votes for the present attempt; otherwise those of two epochs would add up.
  if (self.leadership?.phase !== "leading" || epoch !== self.promised) return;
  const proposal = self.leadership.open.get(slot);
  if (proposal === undefined) return; // its own `learn` has closed it
  proposal.voters.add(context.from);
  if (rules.isQuorum(proposal.voters, servers)) toAll({ type: "learn", slot, value }, context);
};

// ---- S12: crashes

/** Only these survive a crash. The server learns the log again when it takes over, or sooner with catching-up.ts. */
const onDisk: readonly (keyof Server)[] = ["promised", "votes"];

// ---- S14 to S17: the leader recognises copies of a request

/** Returns the slot of a request that is proposed and not executed. */
export function slotOf(self: Server, { open, next }: Leading, client: Address, number: number): Slot | undefined {
  for (let slot = self.executed; slot < next; slot++) {
    // Open or chosen; otherwise a request that waits behind a gap would be missed.
    const value = open.get(slot)?.value ?? self.chosen.get(slot);
    // The same request; otherwise every copy would count as new.
    if (value !== NOOP && value?.client === client && value.number === number) return slot;
  }
  return undefined;
}

export function onRequest(self: Server, request: Request, context: ServerContext, { window }: ServerOptions): void {
  if (self.leadership?.phase !== "leading") return;
  const { client, number } = request;
  const reply = self.sessions.get(client)?.replies.get(number);
  // 1. Executed: reply again; otherwise a lost reply would stay lost.
  if (reply !== undefined) return context.send(client, { type: "reply", number, reply });
  // 2. Under way: wait; otherwise every copy would get a slot.
  if (slotOf(self, self.leadership, client, number) !== undefined) return;
  // 3. Propose it. With a full window it is dropped, and the client sends it again; otherwise slots have no limit.
  if (self.leadership.next < self.executed + window) propose(self.leadership, self.promised, request, context);
}

// ---- S18, S19: learners execute the slots in order, and each request once

const canExecute = ({ chosen, executed }: Server): boolean => chosen.has(executed);

export const onLearn: On<"learn"> = (self, { slot, value }, context, options) => {
  // Closes the proposal; otherwise the leader would go on waiting for votes.
  if (self.leadership?.phase === "leading") self.leadership.open.delete(slot);
  self.chosen.set(slot, value);
  while (options.rules.canExecute(self)) {
    const next = self.chosen.get(self.executed++) ?? NOOP; // absent only with a seeded bug
    // Skips noops; otherwise they would count as requests.
    if (next !== NOOP) execute(self, next, context, options);
  }
};

/** Two leaders may get a request chosen in two slots. Only the first counts; otherwise it would run twice. */
const isNew = ({ acknowledged, replies }: Session, number: number) => number > acknowledged && !replies.has(number);

/** Adds a reply, and drops those that the request acknowledges. */
function remember(session: Session, { number }: Request, reply: string, outstanding: number): Session {
  // Never less than before; otherwise old copies would be new again.
  const acknowledged = Math.max(session.acknowledged, acknowledgedBy(number, outstanding));
  const replies = [...session.replies, [number, reply] as const];
  return { acknowledged, replies: new Map(replies.filter(([each]) => each > acknowledged)) };
}

/** All servers keep the reply, since the next leader may have to send it again. */
function execute(self: Server, request: Request, context: ServerContext, options: ServerOptions): void {
  const { program, outstanding, rules } = options;
  const { client, number, command } = request;
  const session = self.sessions.get(client) ?? { acknowledged: 0, replies: new Map() };
  if (!rules.isNew(session, number)) return;
  const { state, reply } = program.apply(self.state, command);
  self.state = state;
  self.sessions.set(client, rules.remember(session, request, reply, outstanding));
  // Only the leader replies; otherwise there would be a reply from each server.
  if (self.leadership?.phase === "leading") context.send(client, { type: "reply", number, reply });
}

// ---- All of it as a node

export const soundRules = {
  nextEpoch,
  promise,
  report,
  isQuorum,
  isLater,
  adopt,
  mayVote,
  onDisk,
  canExecute,
  isNew,
  remember,
};

export type Rules = typeof soundRules;

export function server(options: ServerOptions) {
  return defineNode<Server, Message, Voted>({
    name: "server",
    initial: () => ({
      promised: NO_EPOCH,
      votes: new Map(),
      chosen: new Map(),
      executed: 0,
      state: options.program.initial,
      sessions: new Map(),
      leadership: null,
    }),
    durable: options.rules.onDisk,
    toSelf: "at once",
    start(self, context) {
      // Server 0 begins; otherwise all would take over at once.
      if (context.index === 0) takeOver(self, context, options);
    },
    timers: { timeout: { enabled: isWaiting, run: (self, context) => takeOver(self, context, options) } },
    on: {
      prepare: (self, message, context) => onPrepare(self, message, context, options),
      promise: (self, message, context) => onPromise(self, message, context, options),
      request: (self, { number, command }, context) =>
        onRequest(self, { client: context.from, number, command }, context, options),
      accept: (self, message, context) => onAccept(self, message, context, options),
      accepted: (self, message, context) => onAccepted(self, message, context, options),
      learn: (self, message, context) => onLearn(self, message, context, options),
    },
  });
}
