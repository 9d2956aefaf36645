/**
 * One replay of a flow: the code runs from the start, receives its history, and stops at its open operations.
 *
 * Replaying the whole flow preserves JavaScript's semantics for variables, errors and code that outlives a timeout. It
 * has these consequences:
 *
 * - `n` concurrent calls give up to `n!` histories. `scope` merges them.
 * - A call counts as abandoned only once its flow has ended, because `async` code might still await it.
 *
 * Rejected alternatives: A `node:vm` context runs native `await` synchronously, but reports unhandled rejections late
 * and has its own `Error` and `Array`. Parsing SQL would let users find a bug but not check a fix that uses joins. A
 * clock that timers advance would put every reading into the state.
 */
import { createHash } from "node:crypto";
import { type Address, canonicalText, SynodError } from "synod";
import { CONNECTION_LOST, copied, Failure, type Request, type Settlement } from "../outcome.ts";
import { currentLoop, EventLoop, type Instance } from "./event-loop.ts";
import { type Entry, type History, isInside, plainText, SERIAL } from "./history.ts";
import { ReplayedPromise } from "./promise.ts";
import { currentStack, type Stack } from "./stack.ts";

/** A callback of `here`. */
export type Access = (self: never, doing: never) => unknown;

/** Something that a flow can wait for. */
export type Operation =
  | { readonly kind: "call"; readonly to: Address; readonly message: Request; readonly connection?: string }
  | { readonly kind: "here"; readonly access: Access }
  /** Without a delay, a timer may fire before or after any other. Only that of `within` is known to be a timeout. */
  | { readonly kind: "timer"; readonly delay?: number; readonly isTimeout?: true }
  | { readonly kind: "immediate" }
  /** A scope for which the history stores only the outcome, not the operations inside it. */
  | { readonly kind: "skipped" };

interface Placed {
  readonly id: string;
  /** Tells the work of a `within` (`/0`) from its timer (`/1`). It is used in names, and is otherwise empty. */
  readonly branch: string;
}

export type Wait = Placed & Operation & { readonly stack?: Stack | undefined };

/** A connection that carries one call at a time. `hangUp` is sent if it breaks. */
export interface Connection extends Placed {
  readonly to: Address;
  readonly hangUp: Request;
}

/** A section of code that numbers its own operations, so that ids outside it do not depend on how many it starts. */
export interface Region {
  readonly id: string;
  started: number;
  /** The length of the history when the region began. A later attempt of `retrying` may use the same id. */
  readonly since: number;
}

/** A region that can be dropped from the history. `outcome` replaces it, unless it is a failed attempt. */
export interface Forgettable {
  readonly id: string;
  readonly since: number;
  readonly outcome?: Settlement;
}

export interface RunOptions {
  /** The address of the process. */
  readonly self: string;
  readonly history: History;
  readonly instances: Map<object, Instance>;
  readonly capturesStacks?: boolean;
}

/** The keys of the context values that propagate across `await`. */
const BRANCH = {};
const REGION = {};

export class Run extends EventLoop {
  readonly options: RunOptions;
  readonly connections = new Map<string, Connection>();
  /** The regions that became forgettable in the last turn, innermost first. */
  forgettable: Forgettable[] = [];
  /** The number of random values that the code has generated. */
  generated = 0;
  /** The highest number of times that an outcome has repeated without any progress in between. */
  repeats = 0;
  /** The calls that were open when a timer fired. */
  readonly overtaken = new Set<string>();
  private readonly open = new Map<string, { readonly wait: Wait; readonly settle: (entry: Entry[1]) => void }>();
  private readonly outermost: Region = { id: "", started: 0, since: 0 };
  private fed = 0;
  private readonly counts = new Map<string, number>();

  constructor(what: string, options: RunOptions) {
    super(what, options.instances);
    this.options = options;
  }

  /** The open operations, oldest first. */
  get waits(): Wait[] {
    return [...this.open.values()].map(({ wait }) => wait);
  }

  /** Returns the stack trace of the running code if this replay is for a report. */
  stack(): Stack | undefined {
    return this.options.capturesStacks ? currentStack() : undefined;
  }

  private place(): Placed {
    const region = (this.context.get(REGION) as Region | undefined) ?? this.outermost;
    const number = region.started++;
    const branch = (this.context.get(BRANCH) as string | undefined) ?? "";
    return { id: region.id === "" ? `${number}` : `${region.id}.${number}`, branch };
  }

  /** Starts an operation, and returns its id. `settle` is called when the history has its outcome. */
  start(operation: Operation, settle: (outcome: Entry[1]) => void, stack = this.stack(), at = this.place()): string {
    this.open.set(at.id, { wait: { ...operation, ...at, stack }, settle: this.bound(settle) });
    return at.id;
  }

  /** Starts an operation, and returns its result as a promise. */
  promiseOf<T>(operation: Operation, stack?: Stack, at?: Placed): { id: string; promise: ReplayedPromise<T> } {
    const { promise, resolve, reject } = ReplayedPromise.withResolvers<T>();
    const settle = (outcome: Settlement) =>
      "failed" in outcome ? reject(new Failure(outcome.failed)) : resolve(copied(outcome.ok) as T);
    return { id: this.start(operation, settle, stack, at), promise };
  }

  /** Cancels an open operation. */
  withdraw(id: string): void {
    this.open.delete(id);
  }

  /** Delivers the next entry of the history to the code. */
  feed([id, outcome]: Entry): void {
    this.fed++;
    this.forgettable = [];
    if (id === SERIAL) return;
    const { wait, settle } = this.open.get(id) ?? {};
    if (wait === undefined || settle === undefined) throw notRepeatable(this.what);
    this.open.delete(id);
    // A later attempt of `retrying` may use the same id.
    this.overtaken.delete(id);
    this.count(wait, outcome);
    // The shortest delay only lets other code run, and is no timeout.
    if (wait.kind === "timer" && wait.delay !== 1)
      for (const other of this.waits) if (other.kind === "call") this.overtaken.add(other.id);
    this.turn(() => {
      settle(outcome);
      if (outcome.isCut && wait.kind === "call" && wait.connection !== undefined) this.cut(wait.connection);
    });
  }

  /**
   * Counts repeated outcomes. A successful call with a new request or result is progress, and resets the counts. A
   * failed call never is, since a retry often carries a new number or id.
   */
  private count(wait: Wait, outcome: Settlement): void {
    const hasFailed = "failed" in outcome;
    const request = wait.kind === "call" ? [wait.to, hasFailed ? wait.message.type : wait.message] : wait.kind;
    const key = canonicalText([request, outcome, wait.kind === "here" && String(wait.access)]);
    if (wait.kind === "call" && !hasFailed && !this.counts.has(key))
      for (const each of this.counts.keys()) this.counts.set(each, 0);
    const count = (this.counts.get(key) ?? 0) + 1;
    this.counts.set(key, count);
    this.repeats = Math.max(this.repeats, count - 1);
  }

  /** Closes a broken connection, and fails the calls that were queued on it. */
  private cut(connection: string): void {
    this.connections.delete(connection);
    for (const [id, { wait, settle }] of this.open)
      if (wait.kind === "call" && wait.connection === connection) {
        this.open.delete(id);
        settle({ failed: CONNECTION_LOST });
      }
  }

  inBranch<T>(number: number, run: () => T): T {
    return this.withValue(BRANCH, `${this.context.get(BRANCH) ?? ""}/${number}`, run);
  }

  newRegion(): Region & Placed {
    return { ...this.place(), started: 0, since: this.fed };
  }

  inRegion<T>(region: Region, run: () => T): T {
    return this.withValue(REGION, region, run);
  }

  /** Returns whether the history stores only the outcome of a region, not its contents. */
  skips({ id }: Region): boolean {
    return this.options.history.slice(this.fed).find(([each]) => each === id || isInside(each, id))?.[0] === id;
  }

  /** Returns whether an operation or connection that was started in a region is still open. */
  isBusy({ id }: Region): boolean {
    return [...this.open.keys(), ...this.connections.keys()].some((each) => isInside(each, id));
  }

  /** Offers to replace the contents of a region with its outcome, if that is plain data. */
  offerToForget({ id, since }: Region, outcome?: Settlement): void {
    if (plainText(outcome) !== undefined) this.forgettable.push({ id, since, ...(outcome && copied({ outcome })) });
  }

  /** Returns bytes that are the same in every replay, and unique to this flow. */
  generateBytes(size: number): Uint8Array {
    const { self, history } = this.options;
    const serial = history.find(([id]) => id === SERIAL)?.[1];
    const seed = canonicalText([self, serial, this.generated++]);
    return createHash("shake256", { outputLength: size }).update(seed).digest();
  }
}

/** Returns the replay that is running. Throws SYN006 if there is none. */
export function currentRun(): Run {
  const loop = currentLoop();
  if (loop instanceof Run) return loop;
  return loop.refuse("starts a call or a timer while it is being imported", "Move that into a function.");
}

export function notRepeatable(what: string): SynodError {
  return new SynodError("badDefinition", `${what} is not deterministic: it behaves differently when replayed`, {
    hint: "It must depend only on what it awaits. Code in `here`, `scope` or `retrying` must return its result, not assign it to an outer variable.",
  });
}
