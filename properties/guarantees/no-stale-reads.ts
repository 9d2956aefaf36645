/**
 * No stale reads: a read that takes no slot sees every write that a client had seen when the read was submitted. It
 * needs the option `reads`, and a violation is reported as one of exactly-once.
 *
 * A read must return the state at a position that is not before its floor (../state-machine/reads.ts). Taking the first
 * such position leaves the most room for later reads, so no other has to be tried.
 */
import { sameValue } from "synod";
import type { AnsweredFact, Breach, SubmittedFact } from "../state-machine/facts.ts";
import { addClaim, type MachineHistory } from "../state-machine/history.ts";
import {
  type AnsweredRead,
  applyPosition,
  closeRead,
  findRead,
  NO_READS,
  openRead,
  recordSeenPosition,
} from "../state-machine/reads.ts";
import type { DecidedLog, SequentialMachine } from "../state-machine/sequential.ts";
import { formatValue } from "../state-machine/text.ts";

/** Gives a submitted read its floor. */
export function beginRead(history: MachineHistory, fact: SubmittedFact): MachineHistory {
  const { reads, waiting } = history;
  if (!fact.readOnly || reads === undefined) return history;
  const answered = waiting.flatMap((claim) => (claim.fact.type === "answered" ? [claim.fact.id] : []));
  return { ...history, reads: openRead(reads, fact, answered.sort()) };
}

/** Turns the reply to a read into a claim. Returns undefined for the reply to any other request. */
export function endRead(history: MachineHistory, fact: AnsweredFact, node: string): MachineHistory | undefined {
  const { reads } = history;
  const open = findRead(reads, fact.id);
  if (reads === undefined || open === undefined) return undefined;
  const read = { ...open, submitted: [...history.submitted.keys()].sort() };
  return addClaim({ ...history, reads: closeRead(reads, fact.id, open) }, { node, fact, read });
}

/** Confirms the reply to a read. Returns undefined if no position explains it so far. */
export function checkRead(
  history: MachineHistory,
  fact: AnsweredFact,
  read: AnsweredRead,
  machine: SequentialMachine,
): MachineHistory | undefined {
  const position = new ReadCheck(machine, history, read, fact).findPosition();
  if (position === undefined) return undefined;
  return raiseReadFloor({ ...history, reads: { ...NO_READS, ...history.reads, hasAnswered: true } }, fact.id, position);
}

/** Remembers that the reply to a request has shown a position of the log, which later reads must not go back from. */
export function raiseReadFloor(history: MachineHistory, id: string, position: number): MachineHistory {
  if (history.reads === undefined) return history;
  const waiting = history.waiting.map((claim) =>
    claim.read === undefined ? claim : { ...claim, read: applyPosition(claim.read, id, position) },
  );
  return { ...history, waiting, reads: recordSeenPosition(history.reads, id, position) };
}

/** Compares the reply to a read with the log as far as it is known. */
export class ReadCheck {
  private readonly machine: SequentialMachine;
  private readonly log: DecidedLog;
  private readonly read: AnsweredRead;
  private readonly answer: AnsweredFact;
  private readonly submitted: ReadonlySet<string>;

  constructor(machine: SequentialMachine, log: DecidedLog, read: AnsweredRead, answer: AnsweredFact) {
    this.machine = machine;
    this.log = log;
    this.read = read;
    this.answer = answer;
    this.submitted = new Set(read.submitted);
  }

  /** Returns the first position that explains the reply, if there is one so far. */
  findPosition(): number | undefined {
    const { floor, after } = this.read;
    const found = this.listPossibleReplies().findIndex(
      (value, at) => at >= floor && sameValue(value, this.answer.reply),
    );
    return found < 0 || after.length > 0 ? undefined : found;
  }

  /** Returns whether no further decision can explain the reply, provided that every request is `submitted`. */
  isHopeless(isRead: (id: string) => boolean): boolean {
    const executed = new Set(this.machine.run(this.log).executions.map(({ id }) => id));
    const isSettled = (id: string) => isRead(id) || executed.has(id);
    const isComplete = [...executed].some((id) => this.isLater(id)) || this.read.submitted.every(isSettled);
    return isComplete && this.read.after.length === 0;
  }

  describeBreach(node: string): Breach {
    const { id, reply } = this.answer;
    const { floor } = this.read;
    const values = this.listPossibleReplies();
    const missed = this.machine.run(this.log).executions[floor - 1];
    const returned = `${id} returned ${formatValue(reply)} instead of ${formatValue(values[floor] ?? values.at(-1))}`;
    if (missed === undefined || !values.some((value) => sameValue(value, reply)))
      return { message: `${node} made a wrong read: ${returned}, and no state of the log until then gives that` };
    return {
      message: `${node} made a stale read: ${returned}, and misses the write ${missed.id} in slot ${missed.slot}, which a client had already seen`,
      earlier: [{ type: "answered", id: missed.id }],
      slot: missed.slot,
    };
  }

  /** Returns what the read gives at each position up to the first request that was submitted after its reply. */
  private listPossibleReplies(): unknown[] {
    const { executions } = this.machine.run(this.log);
    const later = executions.findIndex(({ id }) => this.isLater(id));
    return this.machine.listReadResults(later < 0 ? executions : executions.slice(0, later), this.read.command);
  }

  private isLater(id: string): boolean {
    return this.log.submitted.has(id) && !this.submitted.has(id);
  }
}
