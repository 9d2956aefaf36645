/**
 * The specification that servers are compared with. It derives the log from the history of votes, and says what a
 * single machine would do with that log. It uses none of the servers' handlers.
 */
import { type CastVote, chosenBy, type Decision } from "synod/properties";
import { majority } from "../../basic-paxos/quorum.ts";
import { NOOP, type Slot } from "../../paxos/messages.ts";
import { CLOSE, OPEN } from "../extensions/sessions.ts";
import { CHANGE, has, losesVotes, nextMembersOf, type Options, sizesOf } from "./parameters.ts";
import { type NamedRequest, requestIn } from "./values.ts";

export interface ReferenceSession {
  /** The client has every reply up to this number. */
  floor: number;
  /** The numbers of the executed requests after `floor`. */
  cached: number[];
  /** The last slot in which the session was used. Only sessions that can be evicted record it. */
  used?: Slot;
}

export interface Execution {
  /** The value of each slot, with a noop wherever the program executes nothing. */
  readonly effective: string[];
  /** The open sessions by client, from the least to the most recently used. */
  readonly sessions: Map<string, ReferenceSession>;
  /** The first slot of the new members, or null if the membership has not changed. */
  since: Slot | null;
}

export function referenceOf(options: Options) {
  const { first, alpha, outstanding, sessions: most } = sizesOf(options);
  const next = nextMembersOf(options);
  const mayChange = has(options, "members") && next.join() !== first.join();
  const hasSessions = has(options, "sessions");

  function open(sessions: Execution["sessions"], client: string, slot: Slot): void {
    const [oldest = ""] = sessions.keys();
    if (sessions.size >= most) sessions.delete(oldest);
    sessions.set(client, { floor: slot * outstanding, cached: [], used: slot });
  }

  /** Updates the sessions, and returns whether the program executes the request. */
  function admit({ sessions }: Execution, { client, seq, op, acknowledged }: NamedRequest, slot: Slot): boolean {
    if (op === OPEN && !sessions.has(client)) open(sessions, client, slot);
    // Without the sessions feature, every client has an implicit session.
    const implicit: ReferenceSession | undefined = hasSessions ? undefined : { floor: 0, cached: [] };
    const session = sessions.get(client) ?? implicit;
    if (session === undefined || seq <= session.floor) return false;
    sessions.delete(client);
    if (op === CLOSE) return false;
    sessions.set(client, session);
    if (hasSessions) session.used = slot;
    if (session.cached.includes(seq)) return false;
    session.floor = Math.max(session.floor, seq - outstanding, acknowledged);
    session.cached = [...session.cached, seq].filter((each) => each > session.floor);
    return true;
  }

  /** Executes the slots before `end` in order, up to the first one that has no value. */
  function execute(valueIn: (slot: Slot) => string | undefined, end = Number.POSITIVE_INFINITY): Execution {
    const execution: Execution = { effective: [], sessions: new Map(), since: null };
    const { effective } = execution;
    while (effective.length < end) {
      const slot = effective.length;
      const value = slot < (execution.since ?? 0) ? NOOP : valueIn(slot);
      if (value === undefined) break;
      const request = requestIn(value);
      const isExecuted = request !== null && admit(execution, request, slot);
      effective.push(isExecuted ? value : NOOP);
      if (isExecuted && mayChange && request.op === CHANGE) execution.since = slot + alpha;
    }
    return execution;
  }

  /**
   * A vote may be destroyed before any leader has counted it, and a later epoch may then choose another value. That
   * cannot happen to a value that a leader has counted, so the latest epoch decides.
   */
  function chosenAmong(members: readonly string[], votes: readonly CastVote[]): Decision[] {
    const cast = votes.filter(({ acceptor }) => members.includes(acceptor));
    const all = chosenBy(cast, majority(members.length));
    if (!losesVotes(options)) return all;
    return all.filter(({ slot, epoch = 0 }) => !all.some((other) => other.slot === slot && (other.epoch ?? 0) > epoch));
  }

  /** Returns the values that a majority of their slot's members has voted for in one epoch. */
  function chosenIn(votes: readonly CastVote[]): Decision[] {
    const byFirst = chosenAmong(first, votes);
    const since = mayChange ? execute(valuesOf(byFirst)).since : null;
    if (since === null) return byFirst;
    const byNext = chosenAmong(next, votes);
    return [...byFirst.filter(({ slot = 0 }) => slot < since), ...byNext.filter(({ slot = 0 }) => slot >= since)];
  }

  return { first, next, mayChange, alpha, execute, chosenIn };
}

/** Looks up the value of a slot. */
export const valuesOf = (decisions: readonly Pick<Decision, "slot" | "value">[]) => (slot: Slot) =>
  decisions.find((each) => each.slot === slot)?.value;
