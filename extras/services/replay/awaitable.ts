/**
 * Operations that code can wait for with either `await` or `yield*`. Each one stands for a promise, and a generator
 * runs as an `async` function does, so there is no difference between the two once an operation has started.
 */

import { type Address, SynodError } from "synod";
import { Failure, type Request } from "../outcome.ts";
import { runningLoop } from "./event-loop.ts";
import { PROMISE, type Promising, ReplayedPromise } from "./promise.ts";
import { currentRun, Run } from "./run.ts";
import type { Stack } from "./stack.ts";

/**
 * Sequential code: a generator that awaits with `yield*` and returns a `T`.
 * @deprecated Generators keep working, but write new flows as `async` functions and read them with `load`.
 */
// biome-ignore lint/suspicious/noExplicitAny: the resumed value has the awaited type, which `yield*` restores
export type Flow<T> = Generator<Awaitable<any>, T, any>;

/** Anything that can be awaited with `yield*`, such as a call or other sequential code. */
export interface Part<T> {
  [Symbol.iterator](): Flow<T>;
}

/** The return value of a function that waits: a promise, a generator or a single operation. */
export type Waiting<T> = Part<T> | PromiseLike<T>;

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
  /** Starts the operation. `stack` is where it was created, and `isLazy` is true if that was in a generator. */
  start(run: Run, stack: Stack | undefined, isLazy: boolean): Started<T>;
  /** Set if the operation is a call. */
  readonly call?: Sending;
  /** The operations that it will start. */
  readonly parts?: readonly unknown[];
}

/** The operations that a generator, handler or timer has created, but neither awaited nor posted. */
const unawaited = new Set<Awaitable<unknown>>();

/**
 * An operation that produces a `T`. In `async` code it starts as soon as it is created, like a call to an `async`
 * function. Anywhere else it only describes the work, which starts at each `yield*`.
 */
export class Awaitable<T> implements Part<T>, Promise<T>, Promising<T> {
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
    this.#isEager = loop !== undefined && !loop.isInGenerator;
    settled(recipe.parts ?? []);
    // Starting an operation is an error while a module is being imported.
    if (this.#isEager) this.#start();
    else unawaited.add(this);
  }

  #start(): ReplayedPromise<T> {
    const run = currentRun();
    unawaited.delete(this);
    this.#started = { ...this.#recipe.start(run, this.#stack, !this.#isEager), run };
    return this.#started.promise;
  }

  /** Returns the promise of an operation for `yield*`. */
  static awaited<T>(operation: Awaitable<T>): ReplayedPromise<T> {
    return operation.#isEager ? operation[PROMISE]() : operation.#start();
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

  /** @deprecated `yield*` keeps working, but use `await` in an `async` function that `load` reads. */
  *[Symbol.iterator](): Flow<T> {
    return yield this;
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

/** Marks operations as awaited. Without an argument, marks all that have been created so far. */
export function settled(made?: readonly unknown[]): void {
  if (made === undefined) unawaited.clear();
  else for (const each of made) unawaited.delete(each as Awaitable<unknown>);
}

/** Returns whether a value is a generator or another `Part` that is not a single operation. */
export function isGenerator(value: unknown): value is Part<unknown> {
  if (typeof value !== "object" || value === null || value instanceof Awaitable) return false;
  if (!(Symbol.iterator in value) || Array.isArray(value) || value instanceof Set || value instanceof Map) return false;
  return Object.prototype.toString.call((value as Part<unknown>)[Symbol.iterator]()) === "[object Generator]";
}

/** Starts a promise, generator or operation, and returns the promise of its result. */
export function promiseOf<T>(run: Run, waiting: Waiting<T>): ReplayedPromise<T> {
  if (waiting instanceof Awaitable) return Awaitable.awaited(waiting);
  if (isGenerator(waiting)) return driven(run, waiting[Symbol.iterator]() as Flow<T>);
  return ReplayedPromise.resolve(waiting as PromiseLike<T>);
}

/** Wraps a callback, so that it runs as part of the generator or `async` function that passed it, and never throws. */
export function bodyOf<A extends unknown[], T>(body: (...given: A) => Waiting<T>): (...given: A) => ReplayedPromise<T> {
  const isInGenerator = runningLoop()?.isInGenerator ?? true;
  return (...given) => {
    const run = currentRun();
    try {
      return run.inMode(isInGenerator, () => promiseOf(run, body(...given)));
    } catch (thrown) {
      return isInGenerator ? failedWith(run, thrown) : ReplayedPromise.reject(thrown);
    }
  };
}

/** A generator may fail only with a `Failure`. Any other exception is a mistake in the model. */
function failedWith<T>(run: Run, thrown: unknown): ReplayedPromise<T> {
  return thrown instanceof Failure ? ReplayedPromise.reject(thrown) : run.abort(thrown);
}

/** Runs a generator, resuming it with the result of each operation that it yields. */
function driven<T>(run: Run, flow: Flow<T>): ReplayedPromise<T> {
  const { promise, resolve, reject } = ReplayedPromise.withResolvers<T>();
  const step = (resume: () => IteratorResult<unknown, T>) => {
    try {
      // An enclosing generator may have created operations that it has yet to start.
      const enclosing = [...unawaited];
      unawaited.clear();
      const { done, value } = run.inMode(true, resume);
      const next = done ? undefined : Awaitable.awaited(requireAwaitable(value, run.what));
      Awaitable.requireAwaited(run.what, "Write `yield*` before it, or it will never run.");
      for (const each of enclosing) unawaited.add(each);
      if (next === undefined) resolve(value as T);
      next?.then(
        (result) => step(() => flow.next(result)),
        (reason) => step(() => flow.throw(reason)),
      );
    } catch (thrown) {
      if (thrown instanceof Failure) reject(thrown);
      else run.abortLater(thrown);
    }
  };
  step(() => flow.next());
  return promise;
}

function requireAwaitable(yielded: unknown, what: string): Awaitable<unknown> {
  if (yielded instanceof Awaitable) return yielded;
  throw new SynodError("badDefinition", `${what} yields a ${typeof yielded}, not an awaitable`, {
    hint: "Write `yield*` before a call, `all`, `race`, `within`, `sleep` or `here`.",
  });
}
