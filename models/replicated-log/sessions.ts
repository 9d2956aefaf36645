/**
 * Sessions, so that servers can forget a client: it opens one before its first request and closes it after the last
 * one, both through the log. If too many are open, the log closes the one that was used least recently. A late copy of
 * any message may still arrive, of the opening too, and must execute nothing again: so the log says where the numbers
 * of a session begin, which is beyond those of all earlier ones.
 */
import type { Address, Draft, NodeExtension } from "synod";
import type { Answered, Client } from "./client.ts";
import { type Message, NOOP, type Request, type Slot } from "./messages.ts";
import type { Server, Session, Voted } from "./server.ts";

/** The command of request 0, which opens a session. The reply is the number before that of the next request. */
export const OPEN = "open";
/** The command of the last request, which closes the session. */
export const CLOSE = "close";

/** Leader to client: this request has no session, or has closed it. */
export type Closed = { readonly type: "closed"; readonly number: number };

export interface SessionOptions {
  /** How many may be open at once. */
  readonly sessions: number;
  /** How far the numbers of a client's requests may run ahead of its first unanswered one. */
  readonly outstanding: number;
}

/**
 * Returns the last number that is executed in a slot or before it. A client needs no later one: it begins with
 * `outstanding` numbers, and gets one more for each that is executed.
 */
const lastNumberIn = (slot: Slot, outstanding: number): number => slot * outstanding;

export const sessionRules = {
  /** Otherwise a late opening and a late request would execute that request again (`numbers-begin-again`). */
  beginsAfter: lastNumberIn,
};

interface OpenSession extends Session {
  /** The last slot with a request of it. */
  readonly used: Slot;
}

/** Servers with sessions. Their rule `canExecute` must leave to them what `nextForSessions` returns. */
export const sessions = (
  options: SessionOptions,
  rules: typeof sessionRules,
): NodeExtension<Server, object, Message | Closed, Voted> => ({
  on: {
    learn(self, _, { send }, plain) {
      for (;;) {
        const first = self.executed;
        plain();
        for (let slot = first; slot < self.executed; slot++) use(self, slot);
        const request = nextForSessions(self, options.outstanding);
        if (request === undefined) return;
        const answer = openOrClose(self, request, options, rules);
        // Otherwise every server would answer.
        if (self.leadership?.phase === "leading") send(request.client, answer);
      }
    },
  },
});

/** Returns the next request if the program must not execute it: it opens or closes a session, or has none. */
export function nextForSessions({ chosen, executed, sessions }: Server, outstanding: number): Request | undefined {
  const next = chosen.get(executed);
  if (next === undefined || next === NOOP) return undefined;
  const { client, number, command } = next;
  const session = sessions.get(client);
  const isInSession =
    session !== undefined &&
    // Otherwise a client that leaves out numbers might come to those of a later session.
    number <= lastNumberIn(executed, outstanding) &&
    // Otherwise a client whose session was closed, and opened again by a late copy, would get no answer.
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
    // Otherwise a late copy would close a later session.
    if (session !== undefined && number > session.acknowledged) self.sessions.delete(client);
    return { type: "closed", number };
  }
  const acknowledged = session?.acknowledged ?? rules.beginsAfter(slot, outstanding);
  if (session === undefined) {
    // Otherwise there would be no limit to what servers remember.
    if (self.sessions.size >= most) self.sessions.delete(leastRecentlyUsed(self));
    const opened: OpenSession = { acknowledged, replies: new Map(), used: slot };
    self.sessions.set(client, opened);
  }
  return { type: "reply", number, reply: String(acknowledged) };
}

function use({ chosen, sessions }: Draft<Server>, slot: Slot): void {
  const value = chosen.get(slot);
  if (value === undefined || value === NOOP) return;
  // A copy, since a snapshot may have the session as it was.
  const used: OpenSession = { ...(sessions.get(value.client) as Session), used: slot };
  sessions.set(value.client, used);
}

function leastRecentlyUsed({ sessions }: Draft<Server>): Address {
  const all = [...sessions] as [Address, OpenSession][];
  return all.reduce((least, each) => (each[1].used < least[1].used ? each : least))[0];
}

/** Clients with sessions. Their last command is `CLOSE`. */
export const inSession: NodeExtension<Client, object, Message | Closed, Answered> = {
  start(self, { broadcast }) {
    self.waiting.set(0, OPEN);
    broadcast("server", { type: "request", number: 0, command: OPEN });
  },
  on: {
    reply(self, { number, reply }, _, plain) {
      // Otherwise a late copy of this reply would change the numbers.
      if (number === 0 && self.waiting.has(0)) self.sent = Number(reply);
      plain();
    },
    closed(self, { number }) {
      // Otherwise an answer to a late copy would end the client.
      if (self.waiting.has(number)) self.waiting.clear();
    },
  },
};
