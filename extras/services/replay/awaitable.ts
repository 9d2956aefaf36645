/** Operations that code can wait for with `await`. Each one stands for a promise. */

import { types } from "node:util";
import { type Address, SynodError } from "synod";
import type { Request } from "../outcome.ts";
import { runningLoop } from "./event-loop.ts";
import { PROMISE, type Promising, ReplayedPromise } from "./promise.ts";
import { currentRun, Run } from "./run.ts";
import type { Stack } from "./stack.ts";

export interface Sending {
  readonly to: Address;
  readonly message: Request;
}

/** An operation in progress. */
interface Started<T> {
  readonly promise: ReplayedPromise<T>;
  /** The operation's id in the replay. Absent if it is composed of other operations. */
  readonly id?: string;
}

export interface Recipe<T> {
  /** Starts the operation. `stack` is where it was created. */
  start(run: Run, stack: Stack | undefined): Started<T>;
  /** Set if the operation is a call. */
  readonly call?: Sending;
}

/** The operations that a handler, a timer or a callback of `here` has created, but not posted. */
const unawaited = new Set<Awaitable<unknown>>();

/**
 * An operation that produces a `T`. In a flow it starts as soon as it is created, like a call to an `async` function.
 * Anywhere else it only describes the work, as the argument of `post` does.
 */
export class Awaitable<T> implements Promise<T>, Promising<T> {
  readonly #recipe: Recipe<T>;
  readonly #stack: Stack | undefined;
  readonly #isEager: boolean;
  #started: (Started<T> & { readonly run: Run }) | undefined;

  static {
    // An operation is typed as a promise, so loaded code must recognize it as one.
    Object.setPrototypeOf(Awaitable.prototype, ReplayedPromise.prototype);
    Reflect.deleteProperty(Awaitable.prototype, "constructor");
  }

  constructor(recipe: Recipe<T>) {
    const loop = runningLoop();
    this.#recipe = recipe;
    this.#stack = loop instanceof Run ? loop.stack() : undefined;
    this.#isEager = loop !== undefined;
    // Starting an operation is an error while a module is being imported.
    if (this.#isEager) this.#start();
    else unawaited.add(this);
  }

  #start(): ReplayedPromise<T> {
    const run = currentRun();
    unawaited.delete(this);
    this.#started = { ...this.#recipe.start(run, this.#stack), run };
    return this.#started.promise;
  }

  /** Cancels an unfinished operation, so that it never happens. Returns its request if it is a call. */
  static withdraw(operation: unknown): Sending | undefined {
    if (!(operation instanceof Awaitable)) return undefined;
    unawaited.delete(operation);
    const { run, id } = operation.#started ?? {};
    if (id !== undefined && run === runningLoop()) run?.withdraw(id);
    return operation.#recipe.call;
  }

  /** Throws SYN006 if the code named by `what` created an operation without awaiting it. */
  static requireAwaited(what: string, remedy: string): void {
    const [forgotten] = unawaited;
    unawaited.clear();
    if (forgotten === undefined) return;
    const { call } = forgotten.#recipe;
    const made = call ? `calls ${call.message.type} of ${call.to}` : "creates an awaitable";
    throw new SynodError("badDefinition", `${what} ${made}, but does not await it`, { hint: remedy });
  }

  [PROMISE](): ReplayedPromise<T> {
    return this.#started?.run === currentRun() ? this.#started.promise : this.#start();
  }

  get [Symbol.toStringTag](): string {
    return "Promise";
  }

  // biome-ignore lint/suspicious/noThenProperty: `await` needs it
  then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    // A native `await` calls this after the replay has ended, and after the replay has reported that mistake.
    if (this.#isEager && runningLoop() === undefined) return new Promise(() => undefined);
    return this[PROMISE]().then(onFulfilled, onRejected);
  }

  catch<B = never>(onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null): Promise<T | B> {
    return this.then(undefined, onRejected);
  }

  finally(onSettled?: (() => void) | null): Promise<T> {
    return this[PROMISE]().finally(onSettled);
  }
}

/** Marks all operations that have been created so far as awaited. */
export function settled(): void {
  unawaited.clear();
}

/** Returns the promise of an operation or a thenable. Throws SYN006 for a generator, whose code would never run. */
export function promiseOf<T>(run: Run, waiting: PromiseLike<T>): ReplayedPromise<T> {
  if (waiting instanceof Awaitable) return waiting[PROMISE]();
  if (!types.isGeneratorObject(waiting)) return ReplayedPromise.resolve(waiting);
  return run.abort(
    new SynodError("badDefinition", `${run.what} uses a generator where a promise is needed`, {
      hint: "Write an `async` function, export it from another module, and read that module with `load`.",
    }),
  );
}

/** Wraps a callback, so that it returns a rejected promise instead of throwing. */
export function bodyOf<A extends unknown[], T>(
  body: (...given: A) => PromiseLike<T>,
): (...given: A) => ReplayedPromise<T> {
  return (...given) => {
    const run = currentRun();
    try {
      return promiseOf(run, body(...given));
    } catch (thrown) {
      return ReplayedPromise.reject(thrown);
    }
  };
}
