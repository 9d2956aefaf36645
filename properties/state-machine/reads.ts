/**
 * Reads that take no slot. A *position* is a number of executed requests. A read is linearizable if it returns the
 * state at a position that is not before any that a client had seen when it was submitted. Taking the first such
 * position leaves the most room for later reads, so no other has to be tried.
 */
import { sameValue } from "synod";
import type { Answered, Breach, Submitted } from "./facts.ts";
import type { Log, SequentialMachine } from "./sequential.ts";
import { textOf } from "./text.ts";

/** What a read must see. */
export interface Read {
  readonly command?: unknown;
  /** The earliest position that it may return. */
  readonly floor: number;
  /** The requests that were answered before it was submitted, but whose positions are not known yet, once per reply. */
  readonly after: readonly string[];
}

/** A read that has got its reply. */
export interface AnsweredRead extends Read {
  /** The requests that were submitted until then. It cannot have seen one that was submitted later. */
  readonly submitted: readonly string[];
}

export interface Reads {
  /** The latest position that a client has seen. */
  readonly floor: number;
  /** The reads that wait for their reply, and those that have got it, by id. */
  readonly open: ReadonlyMap<string, Read>;
  readonly closed: ReadonlyMap<string, Read>;
  /** For the witness: whether a reply has been confirmed. */
  readonly hasAnswered: boolean;
}

export const NO_READS: Reads = { floor: 0, open: new Map(), closed: new Map(), hasAnswered: false };

const without = (reads: ReadonlyMap<string, Read>, id: string) => new Map([...reads].filter(([each]) => each !== id));

export const readIn = (reads: Reads | undefined, id: string) => reads?.open.get(id) ?? reads?.closed.get(id);

/** Begins a read. A retry may be answered by the reply to the first attempt, so it changes nothing. */
export function opened(reads: Reads, { id, command }: Submitted, after: readonly string[]): Reads {
  if (reads.open.has(id)) return reads;
  const read = { ...(command !== undefined && { command }), floor: reads.floor, after };
  return { ...reads, open: new Map(reads.open).set(id, read), closed: without(reads.closed, id) };
}

/**
 * Ends a read. Its floor is forgotten, because it would split one state of the protocol into many. So a further reply
 * only has to be some state of the log, and is seen to be stale in the runs in which it arrives first.
 */
export function closed(reads: Reads, id: string, read: Read): Reads {
  const forgotten = { ...read, floor: 0, after: [] };
  return { ...reads, open: without(reads.open, id), closed: new Map(reads.closed).set(id, forgotten) };
}

/** Gives a read the position of a request, in case it was answered before the read was submitted. */
export function knowing<Each extends Read>(read: Each, id: string, position: number): Each {
  const at = read.after.indexOf(id);
  if (at < 0) return read;
  return { ...read, floor: Math.max(read.floor, position), after: read.after.filter((_, each) => each !== at) };
}

/** Notes that the reply to a request has shown a position. */
export function seen(reads: Reads, id: string, position: number): Reads {
  const open = new Map([...reads.open].map(([each, read]) => [each, knowing(read, id, position)]));
  return { ...reads, floor: Math.max(reads.floor, position), open };
}

/** Compares the reply to a read with the log as far as it is known. */
export class Reading {
  private readonly machine: SequentialMachine;
  private readonly log: Log;
  private readonly read: AnsweredRead;
  private readonly answer: Answered;
  private readonly submitted: ReadonlySet<string>;

  constructor(machine: SequentialMachine, log: Log, read: AnsweredRead, answer: Answered) {
    this.machine = machine;
    this.log = log;
    this.read = read;
    this.answer = answer;
    this.submitted = new Set(read.submitted);
  }

  /** Returns the first position that explains the reply, if there is one so far. */
  position(): number | undefined {
    const { floor, after } = this.read;
    const found = this.values().findIndex((value, at) => at >= floor && sameValue(value, this.answer.reply));
    return found < 0 || after.length > 0 ? undefined : found;
  }

  /** Returns whether no further decision can explain the reply, provided that every request is `submitted`. */
  isHopeless(isRead: (id: string) => boolean): boolean {
    const executed = new Set(this.machine.run(this.log).executions.map(({ id }) => id));
    const isSettled = (id: string) => isRead(id) || executed.has(id);
    const isComplete = [...executed].some((id) => this.isLater(id)) || this.read.submitted.every(isSettled);
    return isComplete && this.read.after.length === 0;
  }

  breach(node: string): Breach {
    const { id, reply } = this.answer;
    const { floor } = this.read;
    const values = this.values();
    const missed = this.machine.run(this.log).executions[floor - 1];
    const returned = `${id} returned ${textOf(reply)} instead of ${textOf(values[floor] ?? values.at(-1))}`;
    if (missed === undefined || !values.some((value) => sameValue(value, reply)))
      return { message: `${node} made a wrong read: ${returned}, and no state of the log until then gives that` };
    return {
      message: `${node} made a stale read: ${returned}, and misses the write ${missed.id} in slot ${missed.slot}, which a client had already seen`,
      earlier: [{ type: "answered", id: missed.id }],
      slot: missed.slot,
    };
  }

  /** Returns what the read gives at each position up to the first request that was submitted after its reply. */
  private values(): unknown[] {
    const { executions } = this.machine.run(this.log);
    const later = executions.findIndex(({ id }) => this.isLater(id));
    return this.machine.readings(later < 0 ? executions : executions.slice(0, later), this.read.command);
  }

  private isLater(id: string): boolean {
    return this.log.submitted.has(id) && !this.submitted.has(id);
  }
}
