/**
 * Admission control. It decides which messages a server handles, and therefore journals. To the protocol, a dropped
 * message is lost and a queued one is delayed, and the model allows both. The only answers given here are those that
 * change no state: a cached reply and a refusal.
 *
 * A leader does not journal a request that it refuses, or a copy of one that it has queued, proposed or executed.
 * Forwarded requests and repeated proposals are handled again at a limited rate, because the answer may have been lost.
 */
import { performance } from "node:perf_hooks";
import type { Address } from "synod";
import type { Admission, Gate, Letter } from "synod/host";
import { type Message, NOOP, type Slot } from "../../models/paxos/messages.ts";
import type { Snapshotting } from "../../models/replicated-log/extensions/snapshots.ts";
import type { Following } from "../../models/replicated-log/served/leadership.ts";
import { lengthInFlight, type Refused } from "../../models/replicated-log/served/refusals.ts";
import { type Server, slotOf } from "../../models/replicated-log/server.ts";
import { MAX_LENGTH_IN_FLIGHT, SIZES, unknownIn } from "./log.ts";

type State = Server & Snapshotting & Following;
type Request = Extract<Message, { type: "request" }> & { readonly mayForward?: boolean };
type Received =
  | Message
  | { readonly type: "forward"; readonly client: Address; readonly request: Request }
  | { readonly type: "relay"; readonly client: Address; readonly answer: { readonly number: number } }
  | { readonly type: "missing"; readonly slot: Slot };

/**
 * A leader proposes no more while the commands in flight have this many characters, and a follower forwards no more.
 * Heartbeats share a connection with those commands, so a longer backlog would cause elections.
 */
const MAX_BACKLOG = 1_000_000;
/** A copy whose answer may have been lost is handled again, but at most once in this many milliseconds. */
const REPEAT_INTERVAL = 2000;

const admittedIf = (condition: boolean): Admission => (condition ? "deliver" : "skip");

export class LogGate implements Gate {
  private readonly commands: object;
  /** The requests that wait for the leader's backlog to shrink, in order of arrival. */
  private readonly queue = new Map<string, { readonly letter: Letter; readonly length: number }>();
  private queuedLength = 0;
  private readonly forwarded: RecentMessages;
  private readonly repeated: RecentMessages;

  constructor(commands: object, now = () => performance.now()) {
    this.commands = commands;
    this.forwarded = new RecentMessages(now);
    this.repeated = new RecentMessages(now);
  }

  admit(self: State, letter: Letter): Admission {
    const { from } = letter;
    const message = letter.message as Received;
    switch (message.type) {
      case "request":
        return this.admitRequest(self, letter, from, message);
      case "forward":
        return this.admitRequest(self, letter, message.client, message.request);
      case "relay":
        this.forwarded.settle(`${from} ${message.client} ${message.answer.number}`);
        return "deliver";
      case "promise":
        return admittedIf(self.leadership?.phase === "preparing" && message.epoch === self.promised);
      case "accept": {
        const { epoch, slot } = message;
        return admittedIf(self.votes.get(slot)?.epoch !== epoch || this.repeated.add(`accept ${epoch} ${slot}`));
      }
      case "accepted": {
        const isCurrent = self.leadership?.phase === "leading" && message.epoch === self.promised;
        return admittedIf(isCurrent && openProposal(self, message.slot)?.voters.has(from) === false);
      }
      case "learn":
        return admittedIf(isNews(self, message.slot));
      case "missing":
        // A server repeats its question sooner than a long answer can arrive.
        return admittedIf(lengthSince(self, message.slot) < MAX_BACKLOG || this.repeated.add(`missing ${from}`));
      default:
        return "deliver";
    }
  }

  release(self: State): Letter | undefined {
    for (const [key, { letter, length }] of this.queue) {
      if (lengthInFlight(self) >= MAX_BACKLOG) return undefined;
      this.queue.delete(key);
      this.queuedLength -= length;
      // A former leader discards its queue, and the clients retransmit to its successor.
      if (self.leadership?.phase === "leading") return letter;
    }
    return undefined;
  }

  private admitRequest(self: State, letter: Letter, client: Address, request: Request): Admission {
    const { leadership, leader, executed } = self;
    const { number } = request;
    const command = String(request.command);
    const isDirect = letter.message.type === "request";
    if (isAcknowledged(self, client, number)) return "skip";
    if (leadership?.phase !== "leading") {
      const isForwarded = isDirect && request.mayForward === true && leader !== null && leadership === null;
      return admittedIf(isForwarded && this.forwarded.add(`${leader} ${client} ${number}`, command.length));
    }
    const key = `${client} ${number}`;
    // Trace validation needs the step behind every message between servers, so the node answers forwarded requests.
    const answerWith = (answer: Message | Refused): Admission =>
      isDirect ? { answer } : admittedIf(this.repeated.add(`${letter.from} ${key}`));
    if (unknownIn(command, this.commands) !== undefined)
      return answerWith({ type: "refused", number, reason: "unknown" });
    const reply = self.sessions.get(client)?.replies.get(number);
    if (reply !== undefined) return answerWith({ type: "reply", number, reply });
    // If the proposal was lost, the leader repeats it at its next quorum check (leadership.ts).
    if (this.queue.has(key) || slotOf(self, leadership, client, number) !== undefined) return "skip";

    const busy: Refused = { type: "refused", number, reason: "busy" };
    const slots = leadership.next - executed;
    if (slots >= SIZES.window) return answerWith(busy);
    const backlog = lengthInFlight(self);
    const length = backlog + this.queuedLength + command.length;
    // The node does not count the queue, so it would propose a forwarded request instead of refusing it.
    if (slots + this.queue.size >= SIZES.window || length > MAX_LENGTH_IN_FLIGHT)
      return isDirect ? { answer: busy } : "skip";
    if (this.queue.size === 0 && backlog < MAX_BACKLOG) return "deliver";
    this.queue.set(key, { letter, length: command.length });
    this.queuedLength += command.length;
    return "skip";
  }
}

const isNews = (self: State, slot: Slot): boolean =>
  (slot >= self.snapshot.executed && !self.chosen.has(slot)) || openProposal(self, slot) !== undefined;

const openProposal = ({ leadership }: State, slot: Slot) =>
  leadership?.phase === "leading" ? leadership.open.get(slot) : undefined;

/** A session without replies may have been reopened by a duplicate, and its client must learn that it was closed. */
function isAcknowledged({ sessions }: State, client: Address, number: number): boolean {
  const session = sessions.get(client);
  return session !== undefined && session.replies.size > 0 && number <= session.acknowledged;
}

/** Returns the total length of the commands that a server sends to one that is missing this slot. */
function lengthSince({ chosen, executed, snapshot }: State, first: Slot): number {
  if (first < snapshot.executed) return 0;
  let length = 0;
  for (const [slot, value] of chosen)
    if (slot >= first && slot < executed && value !== NOOP) length += value.command.length;
  return length;
}

/** The messages admitted within the last `REPEAT_INTERVAL`, with the lengths of those that await an answer. */
class RecentMessages {
  private readonly entries = new Map<string, { readonly at: number; length: number }>();
  private length = 0;
  private readonly now: () => number;

  constructor(now: () => number) {
    this.now = now;
  }

  /** Adds a message unless it is already present or the backlog is too long, and returns whether it did. */
  add(key: string, length = 0): boolean {
    const now = this.now();
    for (const [oldest, { at }] of this.entries) {
      if (now < at + REPEAT_INTERVAL) break;
      this.settle(oldest);
      this.entries.delete(oldest);
    }
    if (this.entries.has(key) || this.length >= MAX_BACKLOG) return false;
    this.entries.set(key, { at: now, length });
    this.length += length;
    return true;
  }

  /** Removes an answered message from the backlog. */
  settle(key: string): void {
    const entry = this.entries.get(key);
    if (entry === undefined) return;
    this.length -= entry.length;
    entry.length = 0;
  }
}
