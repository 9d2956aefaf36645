/**
 * Executes the decided log on a single machine, without replication. The guarantees compare the states and replies of
 * the replicas with those of this reference.
 */

import { SynodError, sameValue } from "synod";
import { ApplyCache } from "./apply-cache.ts";

/** A *program*: the deterministic state machine that the replicas execute. `apply` must not change its argument. */
export interface SequentialProgram<State = unknown, Command = never> {
  readonly initial: State;
  apply(state: State, command: Command): { readonly state: State; readonly reply: unknown };
}

/** The default program. Its state is the array of the executed requests, and each reply is the new state. */
export const requestList = {
  initial: [] as readonly string[],
  apply(state: readonly string[], id: string): { state: string[]; reply: string[] } {
    return { state: [...state, id], reply: [...state, id] };
  },
};

/** What is known about the requests, whichever node has recorded it. */
export interface DecidedLog {
  /** The commands of the submitted requests, by id. */
  readonly submitted: ReadonlyMap<string, unknown>;
  /** The requests in each decided slot. */
  readonly decided: ReadonlyMap<number, readonly string[]>;
  /** With the option `refusals`: the refused requests of each slot that some replica has executed. */
  readonly refused?: ReadonlyMap<number, readonly string[]>;
  /** With the option `reads`: the reads, by id. One that falls back to the log takes a slot, but changes nothing. */
  readonly reads?: Readonly<Record<"open" | "closed", ReadonlyMap<string, unknown>>>;
}

export interface RequestExecution {
  readonly id: string;
  readonly slot: number;
  readonly reply: unknown;
  /** The state that it leaves. */
  readonly state: unknown;
}

export interface SequentialRun {
  readonly state: unknown;
  /** The first execution of each request, in their order. */
  readonly executions: readonly RequestExecution[];
}

/** Decides whether a request is executed in a slot. The right choice is `isFirst`, and others reconstruct a bug. */
export type ExecutionFilter = (id: string, slot: number, isFirst: boolean) => boolean;

export function listSlots(first: number, end: number): number[] {
  const slots: number[] = [];
  for (let slot = first; slot < end; slot++) slots.push(slot);
  return slots;
}

/** Returns whether the log determines what executing a slot does. */
export function isSlotKnown({ decided, refused }: DecidedLog, slot: number): boolean {
  const ids = decided.get(slot);
  return ids !== undefined && (ids.length === 0 || (refused?.has(slot) ?? true));
}

/** A log of up to this many slots is executed anew each time, so that the audits of purity see the program run. */
const SHORT_LOG = 16;

export class SequentialMachine {
  private readonly program: SequentialProgram;
  private readonly firstSlot: number;
  private readonly applyCache = new ApplyCache((state, command) => this.applyCommand(state, command));

  constructor(program: SequentialProgram, firstSlot: number) {
    this.program = program;
    this.firstSlot = firstSlot;
  }

  /** Returns the first slot that is not known. */
  findFirstUnknownSlot(log: DecidedLog): number {
    let slot = this.firstSlot;
    while (isSlotKnown(log, slot)) slot++;
    return slot;
  }

  /** Executes the slots before `end`, which must be known. */
  run(log: DecidedLog, end = this.findFirstUnknownSlot(log), executes?: ExecutionFilter): SequentialRun {
    return this.runSlots(log, listSlots(this.firstSlot, end), executes);
  }

  runSlots(
    log: DecidedLog,
    slots: readonly number[],
    executes: ExecutionFilter = (_id, _slot, isFirst) => isFirst,
  ): SequentialRun {
    const { submitted, decided, refused, reads } = log;
    const executions = new Map<string, RequestExecution>();
    let state = this.program.initial;
    let position = 0;
    for (const slot of slots)
      for (const id of decided.get(slot) ?? []) {
        if (reads?.open.has(id) || reads?.closed.has(id)) continue;
        if (refused?.get(slot)?.includes(id) || !executes(id, slot, !executions.has(id))) continue;
        const command = submitted.has(id) ? submitted.get(id) : id;
        const result =
          slots.length > SHORT_LOG
            ? this.applyCache.applyAt(position++, state, command)
            : this.applyCommand(state, command);
        state = result.state;
        executions.getOrInsert(id, { id, slot, reply: result.reply, state });
      }
    return { state, executions: [...executions.values()] };
  }

  /** Returns what a read gives before the first of these executions, and after each. */
  listReadResults(executions: readonly RequestExecution[], command: unknown): unknown[] {
    const states = [this.program.initial, ...executions.map(({ state }) => state)];
    if (command === undefined) return states;
    return states.map((state) => {
      const result = this.applyCommand(state, command);
      if (sameValue(result.state, state)) return result.reply;
      throw new SynodError("badDefinition", "a request is submitted as `readOnly`, but its command changes the state", {
        hint: "A request that changes the state needs a slot. A read of the whole state needs no command.",
      });
    });
  }

  private applyCommand(state: unknown, command: unknown) {
    const result = this.program.apply(state, command as never);
    if (result?.state !== undefined && result.reply !== undefined) return result;
    throw new SynodError("badReturn", "the program of replicatedStateMachine returns no state or no reply", {
      hint: "Write it as in: apply: (state, command) => ({ state: …, reply: … }), with null for an empty reply",
    });
  }
}
