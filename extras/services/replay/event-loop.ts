/**
 * An event loop that runs on demand. Node.js cannot run its own promise reactions synchronously, but a step of the
 * search must be a synchronous function.
 */
import { SynodError } from "synod";
import { explained } from "../outcome.ts";
import { startsInPackage, whereIn, withSourceStack } from "./stack.ts";

/** Values that propagate across `await`, like those of an `AsyncLocalStorage`. */
export type Context = ReadonlyMap<object, unknown>;

/** A replay's own copy of a loaded module. */
export interface Instance {
  /** Whether a second replay may use the same instance. */
  readonly isReusable: boolean;
  /** Throws if the code has misused it. */
  verify(loop: EventLoop): void;
}

/** The maximum number of callbacks between two events. Code that needs more is assumed not to terminate. */
const MAX_JOBS = 100_000;

/** Built-in error messages that usually indicate an incomplete stand-in. */
const MISSING = /is not (?:a function|defined|a constructor)/;
/** Built-in error messages that may indicate a wrong result from a stand-in, or may be how the service fails. */
const SUSPICIOUS = /^Cannot (?:read|set|destructure) propert|is not iterable/;

let running: EventLoop | undefined;

export class EventLoop {
  /** Identifies the code in error messages. */
  readonly what: string;
  readonly instances: Map<object, Instance>;
  context: Context = new Map();
  /** The reasons of the rejected promises that have no handler yet. */
  readonly unhandled = new Map<object, unknown>();
  /** Likely mistakes in the model. */
  readonly warnings = new Set<string>();
  private readonly ticks: (() => void)[] = [];
  private readonly microtasks: (() => void)[] = [];
  private fatal: { readonly thrown: unknown } | undefined;

  constructor(what: string, instances = new Map<object, Instance>()) {
    this.what = what;
    this.instances = instances;
  }

  /** Returns a function that calls `callback` in the current context. */
  bound<A extends unknown[], R>(callback: (...given: A) => R): (...given: A) => R {
    const { context } = this;
    return (...given) => this.inContext(context, () => callback(...given));
  }

  inContext<T>(context: Context, run: () => T): T {
    const outer = this.context;
    this.context = context;
    try {
      return run();
    } finally {
      this.context = outer;
    }
  }

  /** Runs code in a context in which `key` has a new value. */
  withValue<T>(key: object, value: unknown, run: () => T): T {
    return this.inContext(new Map(this.context).set(key, value), run);
  }

  queueMicrotask(job: () => void): void {
    this.microtasks.push(job);
  }

  nextTick(job: () => void): void {
    this.ticks.push(job);
  }

  /** Handles an event, and then runs all the resulting callbacks in the same order as Node.js. */
  turn(event: () => void): void {
    try {
      withLoop(this, () => {
        event();
        this.drain();
      });
    } catch (thrown) {
      this.fatal ??= { thrown };
    }
    if (this.fatal) throw withSourceStack(explained(this.what, this.fatal.thrown));
    for (const reason of this.unhandled.values()) throw this.unhandledRejection(reason);
  }

  private drain(): void {
    let count = 0;
    while (this.ticks.length + this.microtasks.length > 0)
      for (const queue of [this.ticks, this.microtasks])
        for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
          this.rethrowFatal();
          if (++count > MAX_JOBS)
            this.refuse("keeps running without waiting for a call or a timer", "Look for an infinite loop.", "");
          job();
        }
  }

  private unhandledRejection(reason: unknown): SynodError {
    const text = reason instanceof Error ? reason.message : String(reason);
    const where = reason instanceof Error ? whereIn(reason) : "";
    return new SynodError("reducerThrew", `${this.what} does not handle the rejection "${text}"${where}`, {
      hint: "In Node.js, an unhandled rejection ends the process. Await the promise, or add `.catch(…)`.",
    });
  }

  /** Aborts the search with an error. The error is stored, so user code cannot hide it by catching or wrapping it. */
  abort(thrown: unknown): never {
    this.fatal ??= { thrown };
    throw this.fatal.thrown;
  }

  refuse(deed: string, hint: string, where = whereIn()): never {
    return this.abort(new SynodError("badDefinition", `${this.what} ${deed}${where}`, { hint }));
  }

  /** Like `abort`, for callers that must not throw. The error surfaces at the end of the turn. */
  abortLater(thrown: unknown): void {
    this.fatal ??= { thrown };
  }

  /** Examines an error that user code is about to handle. Mistakes in the model must not look like failures. */
  examine(thrown: unknown): void {
    if (thrown instanceof SynodError) this.abortLater(thrown);
    if (!(thrown instanceof TypeError || thrown instanceof ReferenceError) || startsInPackage(thrown)) return;
    if (MISSING.test(thrown.message)) this.abortLater(thrown);
    else if (SUSPICIOUS.test(thrown.message)) this.warnings.add(`meets "${thrown.message}"${whereIn(thrown)}`);
  }

  rethrowFatal(): void {
    if (this.fatal) throw this.fatal.thrown;
  }
}

/** Returns the event loop of the flow that is being replayed, if any. */
export const runningLoop = (): EventLoop | undefined => running;

/** Runs code with another event loop, or with none. */
export function withLoop<T>(loop: EventLoop | undefined, run: () => T): T {
  const outer = running;
  running = loop;
  try {
    return run();
  } finally {
    running = outer;
  }
}

/** Returns the running event loop. Throws SYN006 if there is none. */
export function currentLoop(): EventLoop {
  if (running !== undefined) return running;
  throw new SynodError("badDefinition", `code waits outside a flow${whereIn()}`, {
    hint: "Handlers, timers and `here` cannot wait. An `async` function must come from a module that `load` reads.",
  });
}

/** Aborts the search because the running code did something that is not allowed. */
export function refuse(deed: string, hint: string): never {
  return (running ?? new EventLoop("loaded code")).refuse(deed, hint);
}
