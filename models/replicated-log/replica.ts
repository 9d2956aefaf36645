/** The replica: the acceptor (`onPrepare`, `onAccept`) and the learner (`onLearn`, `execute`). */
import type { Epoch } from "../basic-paxos/epoch.ts";
import { acknowledgedBy, NOOP, type Request, type Slot, type Vote } from "./messages.ts";
import type { On, Server, ServerContext, Session } from "./state.ts";

/** The replicated state machine. `apply` must be deterministic and must not mutate the old state. */
export interface Program {
  readonly initial: unknown;
  apply(state: unknown, command: string): { state: unknown; reply: string };
}

export interface ReplicaOptions {
  readonly outstanding: number; // see `acknowledgedBy`
  readonly program: Program;
  readonly rules: typeof replicaRules;
}

// ---- Prepare: acceptors promise and report their votes

function promise(self: Server, epoch: Epoch): void {
  self.promised = epoch;
}

/** Reports every vote, because a single vote may be the leader's only evidence that a value was chosen. */
const report = ({ votes }: Server, first: Slot): [Slot, Vote][] =>
  [...votes].filter(([slot]) => slot >= first).sort(([a], [b]) => a - b);

/** Phase 1b. */
export const onPrepare: On<"prepare", ReplicaOptions> = (self, { epoch, slot }, context, { rules }) => {
  if (epoch <= self.promised) return;
  rules.promise(self, epoch);
  if (context.from !== context.self) self.leadership = null; // steps down
  context.send(context.from, { type: "promise", epoch, votes: rules.report(self, slot) });
};

const mayVote = ({ promised }: Server, epoch: Epoch): boolean => epoch >= promised;

/** Phase 2b. A vote implies a promise, because the server may have missed the prepare. */
export const onAccept: On<"accept", ReplicaOptions> = (self, { epoch, slot, value }, context, { rules }) => {
  if (!rules.mayVote(self, epoch)) return;
  self.promised = epoch;
  // Step down; otherwise this server would propose in another server's epoch.
  if (context.from !== context.self) self.leadership = null;
  self.votes.set(slot, { epoch, value });
  context.record({ type: "voted", slot, epoch, value });
  context.send(context.from, { type: "accepted", epoch, slot, value });
};

// ---- Crashes

/** Only these fields survive a crash. The server relearns the log when it takes over, or sooner with catching-up.ts. */
const onDisk: readonly (keyof Server)[] = ["promised", "votes"];

// ---- Execution: learners execute slots in order, and each request only once

const canExecute = ({ chosen, executed }: Server): boolean => chosen.has(executed);

export const onLearn: On<"learn", ReplicaOptions> = (self, { slot, value }, context, options) => {
  // Close the proposal; otherwise the leader would keep waiting for votes.
  if (self.leadership?.phase === "leading") self.leadership.open.delete(slot);
  self.chosen.set(slot, value);
  while (options.rules.canExecute(self)) {
    const next = self.chosen.get(self.executed++) ?? NOOP; // absent only with a seeded bug
    if (next !== NOOP) execute(self, next, context, options);
  }
};

/** Two leaders can get the same request chosen in two slots. Only the first counts; otherwise it would run twice. */
const isNew = ({ acknowledged, replies }: Session, number: number) => number > acknowledged && !replies.has(number);

/** Caches a reply and evicts the replies that the request acknowledges. */
function remember(session: Session, { number }: Request, reply: string, outstanding: number): Session {
  // This must never decrease; otherwise old duplicates would look new again.
  const acknowledged = Math.max(session.acknowledged, acknowledgedBy(number, outstanding));
  const replies = [...session.replies, [number, reply] as const];
  return { acknowledged, replies: new Map(replies.filter(([each]) => each > acknowledged)) };
}

/** Every server caches the reply, because the next leader may have to resend it. */
function execute(self: Server, request: Request, context: ServerContext, options: ReplicaOptions): void {
  const { program, outstanding, rules } = options;
  const { client, number, command } = request;
  const session = self.sessions.get(client) ?? { acknowledged: 0, replies: new Map() };
  if (!rules.isNew(session, number)) return;
  const { state, reply } = program.apply(self.state, command);
  self.state = state;
  self.sessions.set(client, rules.remember(session, request, reply, outstanding));
  // Only the leader replies; otherwise the client would get the same reply from every server.
  if (self.leadership?.phase === "leading") context.send(client, { type: "reply", number, reply });
}

export const replicaRules = { promise, report, mayVote, onDisk, canExecute, isNew, remember };
