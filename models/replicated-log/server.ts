/**
 * A server of Multi-Paxos, from top to bottom in the order of the slides. `rules.x` is the `x` above its use, unless a
 * seeded bug has replaced it. "Otherwise" in a comment says what would happen without the line below it.
 */
import { type Address, type Context, type Delivery, defineNode } from "synod";
import { type Epoch, NO_EPOCH, nextEpochOf } from "../basic-paxos/epoch.ts";
import { majority } from "../basic-paxos/quorum.ts";
import { type Message, NOOP, type Request, type Slot, type Value, type Vote } from "./messages.ts";

// ---- S4: a server is acceptor, learner and leader in one

export interface Server {
  /** Acceptor: it votes in no epoch before this one. If it leads, this is its own epoch. */
  promised: Epoch;
  /** Acceptor: its latest vote in each slot, whether or not the value was ever chosen. */
  votes: Map<Slot, Vote>;
  /** Learner: what it knows to be chosen. */
  chosen: Map<Slot, Value>;
  /** Learner: the next slot to execute. */
  executed: Slot;
  /** Learner: the state of the program. */
  state: unknown;
  /** Learner: the reply cache of each client. */
  sessions: Map<Address, Session>;
  /** Leader: phase 1 or 2 of its attempt to lead; null if it follows. */
  leadership: Preparing | Leading | null;
}

/** What is replicated: any deterministic program. It makes new states and leaves old ones as they are. */
export interface Program {
  readonly initial: unknown;
  apply(state: unknown, command: string): { state: unknown; reply: string };
}

export interface ServerOptions {
  readonly servers: number;
  /** The most slots under way (S10). */
  readonly window: number;
  /** The most requests of a client under way (S19). */
  readonly outstanding: number;
  readonly program: Program;
  readonly rules: Rules;
}

/** Recorded for the checker; the protocol does not use it. */
export type Voted = Vote & { readonly type: "voted"; readonly slot: Slot };

type ServerContext = Context<Message, Voted>;

/** The handler of a message. `self` is the state of the server; `me`, from the context, is its address. */
type On<Type> = (
  self: Server,
  message: Extract<Message, { type: Type }>,
  context: Delivery<Message, Voted>,
  options: ServerOptions,
) => void;

/**
 * Sends a message to the server itself and to the others. Its own copy is handled right after the present handler, so a
 * leader has promised, voted or learned before any other server does.
 */
function toAll(message: Message, { self: me, send, broadcast }: ServerContext): void {
  send(me, message);
  broadcast("server", message);
}

// ---- S5 to S7: a server that waits too long takes over

/**
 * Returns whether a server may time out: a follower waits for its leader, a leader for promises or votes. Nothing
 * measures time here, so a timeout may be wrong (S7). Two servers then lead, which costs time but is safe (S5).
 */
export function isWaiting({ leadership }: Server): boolean {
  // Otherwise a leader that gets no votes would wait until another server takes over.
  return leadership?.phase !== "leading" || leadership.open.size > 0;
}

/** S6: of three servers, server 0 owns the epochs 0, 3, 6, …. Each takes its first one after what it has promised. */
const nextEpoch = nextEpochOf;

/** Phase 1a, once for all slots that the server has not executed, including unused ones (S8). */
export function takeOver(self: Server, context: ServerContext, { servers, rules }: ServerOptions): void {
  const epoch = rules.nextEpoch(context.index, servers, self.promised);
  self.leadership = { phase: "preparing", promisers: new Set(), reported: new Map() };
  // Its own prepare sets `promised` to this epoch.
  toAll({ type: "prepare", epoch, slot: self.executed }, context);
}

// ---- S8, S9: acceptors promise, and report their votes

/** One promise holds for all slots. */
function promise(self: Server, epoch: Epoch): void {
  self.promised = epoch;
}

/** Returns every vote, chosen or not: the leader may hear of only one of the votes that chose a value. */
const report = ({ votes }: Server, from: Slot): [Slot, Vote][] =>
  // Only from `from` on; otherwise promises would grow with the log. Sorted, since a map has no reliable order.
  [...votes].filter(([slot]) => slot >= from).sort(([a], [b]) => a - b);

/** Phase 1b. A leader that promises another server's epoch steps down. */
const onPrepare: On<"prepare"> = (self, { epoch, slot }, { self: me, from, send }, { rules }) => {
  if (epoch <= self.promised) return;
  rules.promise(self, epoch);
  if (from !== me) self.leadership = null;
  send(from, { type: "promise", epoch, votes: rules.report(self, slot) });
};

// ---- S9, S11: the new leader proposes again what may have been chosen

interface Preparing {
  phase: "preparing";
  promisers: Set<Address>;
  /** The latest vote in each slot that they report. */
  reported: Map<Slot, Vote>;
}

/** Any two majorities share a server, so a later leader hears of what was chosen (S2). */
const isQuorum = (some: ReadonlySet<Address>, servers: number): boolean => some.size >= majority(servers);

/**
 * The latest vote counts; otherwise a leader that hears of two values may take the one that was not chosen. Say that a
 * value is chosen in epoch 3. A majority that promises epoch 4 has one of its voters, so leader 4 hears of it, finds no
 * later vote, and proposes it again. Then all votes after epoch 3 are for it, and leader 5 finds it too.
 */
const isLater = (vote: Vote, other: Vote | undefined): boolean => other === undefined || vote.epoch > other.epoch;

/** S11: slot 100 may be chosen while slot 99 is not. If no vote is reported for slot 99, it gets a noop. */
const adopt = (latest: Vote | undefined): Value => latest?.value ?? NOOP;

/** Once a quorum has promised, nothing can be chosen in an earlier epoch except what these promises report. */
export const onPromise: On<"promise"> = (self, { epoch, votes }, context, { servers, rules }) => {
  if (self.leadership?.phase !== "preparing" || epoch !== self.promised) return;
  const { promisers, reported } = self.leadership;
  promisers.add(context.from);
  // Otherwise an outdated vote might be adopted.
  for (const [slot, vote] of votes) if (rules.isLater(vote, reported.get(slot))) reported.set(slot, vote);
  if (!rules.isQuorum(promisers, servers)) return;
  self.leadership = { phase: "leading", next: self.executed, open: new Map() };
  const last = Math.max(...reported.keys()); // -Infinity if there is no vote
  for (let slot = self.executed; slot <= last; slot++)
    propose(self.leadership, self.promised, rules.adopt(reported.get(slot)), context);
};

// ---- S10: votes, in several slots at once

interface Leading {
  phase: "leading";
  /** The first slot without a proposal. */
  next: Slot;
  /** The proposals that are not chosen yet, and the servers that have voted for each. */
  open: Map<Slot, { readonly value: Value; voters: Set<Address> }>;
}

/** Phase 2a, in the next slot. */
function propose(leading: Leading, epoch: Epoch, value: Value, context: ServerContext): void {
  const slot = leading.next++;
  leading.open.set(slot, { value, voters: new Set() });
  toAll({ type: "accept", epoch, slot, value }, context);
}

/** An acceptor keeps its promise (S9). */
const mayVote = ({ promised }: Server, epoch: Epoch): boolean => epoch >= promised;

/** Phase 2b. A vote is also a promise: the server may have missed the prepare. */
const onAccept: On<"accept"> = (self, { epoch, slot, value }, { self: me, from, send, record }, { rules }) => {
  if (!rules.mayVote(self, epoch)) return;
  self.promised = epoch;
  // Otherwise a leader that has missed the prepare would go on proposing, in the epoch of another server.
  if (from !== me) self.leadership = null;
  self.votes.set(slot, { epoch, value });
  record({ type: "voted", slot, epoch, value });
  send(from, { type: "accepted", epoch, slot, value });
};

/** With a quorum of votes in one epoch the value is chosen, and no later leader can change that. */
export const onAccepted: On<"accepted"> = (self, { epoch, slot, value }, context, { servers, rules }) => {
  // Otherwise votes of an earlier epoch might make up a quorum.
  if (self.leadership?.phase !== "leading" || epoch !== self.promised) return;
  const proposal = self.leadership.open.get(slot);
  if (proposal === undefined) return; // It is chosen already: the leader's own `learn` has closed it.
  proposal.voters.add(context.from);
  if (rules.isQuorum(proposal.voters, servers)) toAll({ type: "learn", slot, value }, context);
};

// ---- S12: crashes

/** Others count on its promise and its votes, so these survive a crash. It learns and executes the rest again. */
const onDisk: readonly (keyof Server)[] = ["promised", "votes"];

// ---- S14 to S17: the leader recognises copies of a request

/**
 * Returns the slot of a request that is proposed and not executed. The slides remember only the last request of each
 * client (S15), which fails if requests arrive in another order.
 */
export function slotOf(self: Server, { open, next }: Leading, client: Address, number: number): Slot | undefined {
  for (let slot = self.executed; slot < next; slot++) {
    // A chosen request may still wait for an earlier slot; otherwise it would be missed.
    const value = open.get(slot)?.value ?? self.chosen.get(slot);
    // Otherwise every copy would count as new.
    if (value !== NOOP && value?.client === client && value.number === number) return slot;
  }
  return undefined;
}

/** A leader's three cases (S17): the request is executed, or has a slot, or is new. */
export function onRequest(self: Server, request: Request, context: ServerContext, { window }: ServerOptions): void {
  if (self.leadership?.phase !== "leading") return;
  const { client, number } = request;
  const reply = self.sessions.get(client)?.replies.get(number);
  // S16: otherwise a client whose reply was lost would never get one.
  if (reply !== undefined) return context.send(client, { type: "reply", number, reply });
  // S15: otherwise every copy of a request would get a slot.
  if (slotOf(self, self.leadership, client, number) !== undefined) return;
  // S10: otherwise any number of slots could be under way. If there is no room, the client sends it again.
  if (self.leadership.next < self.executed + window) propose(self.leadership, self.promised, request, context);
}

// ---- S18, S19: learners execute the slots in order, and each request once

/** Slots are chosen in any order (S10). A learner that has missed one waits until a leader proposes it again. */
const canExecute = ({ chosen, executed }: Server): boolean => chosen.has(executed);

export const onLearn: On<"learn"> = (self, { slot, value }, context, options) => {
  // Otherwise a leader would go on waiting for votes, and time out.
  if (self.leadership?.phase === "leading") self.leadership.open.delete(slot);
  self.chosen.set(slot, value);
  while (options.rules.canExecute(self)) {
    const next = self.chosen.get(self.executed++);
    // Otherwise a noop would count as a request (S11).
    if (next !== undefined && next !== NOOP) execute(self, next, context, options);
  }
};

/**
 * The reply cache of a client. S19: with 2 requests outstanding, a client sends number 5 only after it has the replies
 * to all up to 3. So request 5 acknowledges these without saying so, and their replies can go.
 */
export interface Session {
  /** All requests up to this number are executed, and their replies forgotten. */
  acknowledged: number;
  /** The replies to later requests, by their numbers. */
  replies: Map<number, string>;
}

/**
 * S18: a request may be chosen in two slots, because two leaders have proposed it, or because a late copy came when
 * its reply was forgotten. Otherwise both slots would execute it.
 */
const isNew = ({ acknowledged, replies }: Session, number: number) => number > acknowledged && !replies.has(number);

function remember(session: Session, { number }: Request, reply: string, outstanding: number): Session {
  // `acknowledged` never decreases; otherwise copies of forgotten requests would be new again.
  const acknowledged = Math.max(session.acknowledged, number - outstanding);
  const replies = [...session.replies, [number, reply] as const];
  return { acknowledged, replies: new Map(replies.filter(([each]) => each > acknowledged)) };
}

/** All servers keep the reply: that of the leader may be lost, and the next leader must send it again (S16). */
function execute(self: Server, request: Request, { send }: ServerContext, options: ServerOptions): void {
  const { program, outstanding, rules } = options;
  const { client, number, command } = request;
  const session = self.sessions.get(client) ?? { acknowledged: 0, replies: new Map() };
  if (!rules.isNew(session, number)) return;
  const { state, reply } = program.apply(self.state, command);
  self.state = state;
  self.sessions.set(client, rules.remember(session, request, reply, outstanding));
  // Otherwise every server would reply.
  if (self.leadership?.phase === "leading") send(client, { type: "reply", number, reply });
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
      // S6: otherwise all servers would take over at once. On the slides the first one is server 1.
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
