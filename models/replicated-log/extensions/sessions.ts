/**
 * Sessions let servers discard the state they keep for a client. A client opens a session before its first request and
 * closes it after its last, and both operations go through the log. If too many sessions are open, the least recently
 * used one is evicted. A delayed duplicate of any message, including the one that opens a session, must not cause
 * anything to execute twice. The log therefore assigns each session a starting request number above the numbers of all
 * earlier sessions.
 *
 * A repeated `open`, or a request whose session is gone, gets a new slot. Servers have no reply to it, so the log
 * determines the answer.
 */
import type { Address, Draft, NodeExtension } from "synod";
import { type Message, NOOP, type Request, type Slot } from "../../paxos/messages.ts";
import type { Answered, Client } from "../client.ts";
import { type Rules, type Server, type Session, soundRules, type Voted } from "../server.ts";

/** The command of request 0, which opens a session. The client numbers its next request one higher than the reply. */
export const OPEN = "open";
/** The command of the last request, which closes the session. */
export const CLOSE = "close";

/** Leader to client: the request has no session, or it closed the session. */
export type Closed = { readonly type: "closed"; readonly number: number };

export interface SessionOptions {
  /** The maximum number of open sessions. */
  readonly sessions: number;
  /** How far a client's request numbers may run ahead of its oldest unanswered request. */
  readonly outstanding: number;
}

/**
 * Returns the highest request number that can be executed up to and including a slot. A client never needs a higher
 * one, because it starts with `outstanding` numbers and gains one for each executed request.
 */
const lastNumberIn = (slot: Slot, outstanding: number): number => slot * outstanding;

export const sessionRules = {
  /**
   * Otherwise delayed duplicates of an open and of a request would execute that request again (`numbers-begin-again`).
   */
  beginsAfter: lastNumberIn,
};

/** The reply to an open is not cached, so a repeated open goes through the log again. */
export const isAcknowledgedInSession: Rules["isAcknowledged"] = (self, request) =>
  request.command !== OPEN && soundRules.isAcknowledged(self, request);

export interface OpenSession extends Session {
  /** The last slot that held a request from this session. */
  readonly used: Slot;
}

/** A slot whose request was answered with `closed` instead of being executed, and the state at that moment. */
export interface Refusal {
  readonly slot: Slot;
  readonly state: unknown;
}

/** Added to the context for the checker only (checking/facts.ts), because a refusal leaves no trace in the state. */
export interface Audited {
  readonly refusals?: Refusal[];
}

/** Adds sessions to a server. Its `canExecute` rule must return false for requests that `nextForSessions` returns. */
export const sessions = (
  options: SessionOptions,
  rules: Rules & typeof sessionRules,
): NodeExtension<Server, object, Message | Closed, Voted> => ({
  on: {
    request(self, { number, command }, { from, send }, plain) {
      const isOld = rules.isAcknowledged(self, { client: from, number, command });
      // The leader proposes no such request. Its client may still wait, if the number is from an earlier session.
      if (isOld && self.leadership?.phase === "leading") send(from, { type: "closed", number });
      else plain();
    },
    learn(self, _, context, plain) {
      for (;;) {
        const first = self.executed;
        plain();
        for (let slot = first; slot < self.executed; slot++) use(self, slot);
        const request = nextForSessions(self, options.outstanding);
        if (request === undefined) return;
        const answer = openOrClose(self, request, options, rules);
        if (answer.type === "closed")
          (context as Audited).refusals?.push({ slot: self.executed - 1, state: self.state });
        if (self.leadership?.phase === "leading") context.send(request.client, answer);
      }
    },
  },
});

/** Returns the next request if it must bypass the program because it opens or closes a session, or has no session. */
export function nextForSessions({ chosen, executed, sessions }: Server, outstanding: number): Request | undefined {
  const next = chosen.get(executed);
  if (next === undefined || next === NOOP) return undefined;
  const { client, number, command } = next;
  const session = sessions.get(client);
  const isInSession =
    session !== undefined &&
    // Otherwise a client that skips numbers could reach the numbers of a later session.
    number <= lastNumberIn(executed, outstanding) &&
    // Otherwise a client would get no answer if its session was closed and then reopened by a delayed duplicate.
    (number > session.acknowledged || session.replies.has(number));
  return isInSession && command !== CLOSE ? undefined : next;
}

function openOrClose(
  self: Draft<Server>,
  { client, number, command }: Request,
  { sessions: most, outstanding }: SessionOptions,
  rules: typeof sessionRules,
): Message | Closed {
  const slot = self.executed++;
  const session = self.sessions.get(client);
  if (command !== OPEN) {
    // Otherwise a delayed duplicate would close a later session.
    if (session !== undefined && number > session.acknowledged) self.sessions.delete(client);
    return { type: "closed", number };
  }
  const acknowledged = session?.acknowledged ?? rules.beginsAfter(slot, outstanding);
  if (session === undefined) {
    // Otherwise the servers' memory use would be unbounded.
    if (self.sessions.size >= most) self.sessions.delete(leastRecentlyUsed(self));
    const opened: OpenSession = { acknowledged, replies: new Map(), used: slot };
    self.sessions.set(client, opened);
  }
  return { type: "reply", number, reply: String(acknowledged) };
}

function use({ chosen, sessions }: Draft<Server>, slot: Slot): void {
  const value = chosen.get(slot);
  if (value === undefined || value === NOOP) return;
  // Copy the session, because a snapshot may share the old object.
  const used: OpenSession = { ...(sessions.get(value.client) as Session), used: slot };
  sessions.set(value.client, used);
}

function leastRecentlyUsed({ sessions }: Draft<Server>): Address {
  const all = [...sessions] as [Address, OpenSession][];
  return all.reduce((least, each) => (each[1].used < least[1].used ? each : least))[0];
}

/** Adds sessions to a client. Its last command must be `CLOSE`. */
export const inSession: NodeExtension<Client, object, Message | Closed, Answered> = {
  start(self, { broadcast }) {
    self.waiting.set(0, OPEN);
    broadcast("server", { type: "request", number: 0, command: OPEN });
  },
  on: {
    reply(self, { number, reply }, _, plain) {
      // Otherwise a delayed duplicate of this reply would reset the request numbers.
      if (number === 0 && self.waiting.has(0)) self.sent = Number(reply);
      plain();
    },
    closed(self, { number }) {
      // Otherwise the answer to a delayed duplicate would stop the client.
      if (self.waiting.has(number)) self.waiting.clear();
    },
  },
};
