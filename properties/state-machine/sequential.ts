/** Runs the decided requests on one machine, which is what the replicas are compared with. */
import { SynodError } from "synod";

/** A deterministic state machine. `apply` must not change the state that it is given. */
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
export interface Log {
  /** The commands of the submitted requests, by id. */
  readonly submitted: ReadonlyMap<string, unknown>;
  /** The requests in each decided slot. */
  readonly decided: ReadonlyMap<number, readonly string[]>;
}

export interface Run {
  readonly state: unknown;
  /** The first execution of each request. */
  readonly executions: ReadonlyMap<string, { readonly slot: number; readonly reply: unknown }>;
}

/** Decides whether a request is executed in a slot. The right choice is `isFirst`, and others reconstruct a bug. */
export type Choice = (id: string, slot: number, isFirst: boolean) => boolean;

export class SequentialMachine {
  private readonly program: SequentialProgram;
  private readonly firstSlot: number;

  constructor(program: SequentialProgram, firstSlot: number) {
    this.program = program;
    this.firstSlot = firstSlot;
  }

  /** Returns the first slot that is not decided. */
  endOf({ decided }: Log): number {
    let slot = this.firstSlot;
    while (decided.has(slot)) slot++;
    return slot;
  }

  /** Executes the slots before `end`, which must be decided. */
  run({ submitted, decided }: Log, end: number, executes: Choice = (_id, _slot, isFirst) => isFirst): Run {
    const executions = new Map<string, { slot: number; reply: unknown }>();
    let state = this.program.initial;
    for (let slot = this.firstSlot; slot < end; slot++)
      for (const id of decided.get(slot) ?? []) {
        if (!executes(id, slot, !executions.has(id))) continue;
        const result = this.applied(state, submitted.has(id) ? submitted.get(id) : id);
        state = result.state;
        if (!executions.has(id)) executions.set(id, { slot, reply: result.reply });
      }
    return { state, executions };
  }

  private applied(state: unknown, command: unknown) {
    const result = this.program.apply(state, command as never);
    if (result?.state !== undefined && result.reply !== undefined) return result;
    throw new SynodError("badReturn", "the program of replicatedStateMachine returns no state or no reply", {
      hint: "Write it as in: apply: (state, command) => ({ state: …, reply: … }), with null for an empty reply",
    });
  }
}
