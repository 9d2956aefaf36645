/**
 * Promises as ECMAScript specifies them, on the event loop of the running flow. Each operation takes as many
 * microtasks as the native one, so that concurrent code makes its calls in the same order.
 */
import { types } from "node:util";
import { SynodError } from "synod";
import { currentLoop } from "./event-loop.ts";
import { whereIn } from "./stack.ts";

type Resolve<T> = (value: T | PromiseLike<T>) => void;
type Reject = (reason?: unknown) => void;
type Callback<A, R> = ((given: A) => R | PromiseLike<R>) | null | undefined;

/** The error for a promise that is settled by the event loop of Node.js, which a replay cannot wait for. */
export function nativePromise(what: string, where = whereIn()): SynodError {
  return new SynodError("badDefinition", `${what} uses a native promise${where}`, {
    hint: "Move code that uses `async` or `Promise` into a module that `load` reads, and replace real I/O with calls.",
  });
}

export class ReplayedPromise<T> implements Promise<T> {
  #state: "pending" | "fulfilled" | "rejected" = "pending";
  #value: unknown;
  readonly #reactions: (() => void)[] = [];

  constructor(executor: (resolve: Resolve<T>, reject: Reject) => void) {
    if (new.target !== ReplayedPromise)
      currentLoop().warnings.add("uses a subclass of Promise, whose methods return plain promises here");
    currentLoop(); // Only to throw outside a flow.
    this.#resolveWith(executor);
  }

  static {
    Object.defineProperty(ReplayedPromise, "name", { value: "Promise" });
  }

  /** A native promise counts too, so that code awaits it and gets an error, instead of silently skipping it. */
  static [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: it may be a subclass
    const prototypes = [this.prototype, ...(this === ReplayedPromise ? [Promise.prototype] : [])];
    return prototypes.some((each) => Object.prototype.isPrototypeOf.call(each, value as object));
  }

  /** Returns the state and the value of a promise, and an empty array for any other object. */
  static stateOf(object: object): unknown[] {
    return #state in object ? [object.#state, object.#value] : [];
  }

  get [Symbol.toStringTag](): string {
    return "Promise";
  }

  /** Calls `executor` with `resolve` and `reject` functions. Only the first call to either has any effect. */
  #resolveWith(executor: (resolve: (value: unknown) => void, reject: Reject) => void): void {
    let isResolved = false;
    const once = (settle: (value: unknown) => void) => (value: unknown) => {
      if (isResolved) return;
      isResolved = true;
      settle(value);
    };
    const resolve = once((value) => this.#resolve(value));
    const reject = once((reason) => this.#settle("rejected", reason));
    try {
      executor(resolve, reject);
    } catch (reason) {
      reject(reason);
    }
  }

  #resolve(value: unknown): void {
    const loop = currentLoop();
    try {
      if (value === this) throw new TypeError("Chaining cycle detected for promise #<Promise>");
      if (types.isPromise(value)) {
        // The mistake is reported here, so a later rejection must not crash the process.
        loop.abortLater(nativePromise(loop.what));
        value.catch(() => undefined);
        return;
      }
      const then: unknown = Object(value) === value ? (value as PromiseLike<T>).then : undefined;
      if (typeof then !== "function") this.#settle("fulfilled", value);
      else loop.queueMicrotask(loop.bound(() => this.#resolveWith((...both) => then.apply(value, both))));
    } catch (reason) {
      this.#settle("rejected", reason);
    }
  }

  #settle(state: "fulfilled" | "rejected", value: unknown): void {
    const loop = currentLoop();
    this.#state = state;
    this.#value = value;
    if (state === "rejected") {
      loop.examine(value);
      if (this.#reactions.length === 0) loop.unhandled.set(this, value);
    }
    for (const reaction of this.#reactions.splice(0)) loop.queueMicrotask(reaction);
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a promise
  then<A = T, B = never>(onFulfilled?: Callback<T, A>, onRejected?: Callback<unknown, B>): ReplayedPromise<A | B> {
    const loop = currentLoop();
    loop.unhandled.delete(this);
    return new ReplayedPromise<A | B>((resolve, reject) => {
      const reaction = loop.bound(() => {
        const [callback, pass] = this.#state === "fulfilled" ? [onFulfilled, resolve] : [onRejected, reject];
        try {
          if (typeof callback === "function") resolve(callback(this.#value as T));
          else pass(this.#value as A);
        } catch (reason) {
          reject(reason);
        }
      });
      if (this.#state === "pending") this.#reactions.push(reaction);
      else loop.queueMicrotask(reaction);
    });
  }

  catch<B = never>(onRejected?: Callback<unknown, B>): ReplayedPromise<T | B> {
    return this.then(undefined, onRejected);
  }

  finally(onSettled?: (() => unknown) | null): ReplayedPromise<T> {
    if (typeof onSettled !== "function") return this.then();
    return this.then(
      (value) => ReplayedPromise.resolve(onSettled()).then(() => value),
      (reason) =>
        ReplayedPromise.resolve(onSettled()).then(() => {
          throw reason;
        }),
    );
  }

  static resolve<T>(value?: T | PromiseLike<T>): ReplayedPromise<T> {
    // An operation starts here at the latest. It has the methods of a promise, so it is returned as it is.
    const promise: unknown = (value as Partial<Promising<T>> | undefined)?.[PROMISE]?.() ?? value;
    if (typeof promise === "object" && promise !== null && #state in promise) return value as ReplayedPromise<T>;
    return new ReplayedPromise((resolve) => resolve(value as T));
  }

  static reject<T = never>(reason?: unknown): ReplayedPromise<T> {
    return new ReplayedPromise((_, reject) => reject(reason));
  }

  static withResolvers<T>(): { promise: ReplayedPromise<T>; resolve: Resolve<T>; reject: Reject } {
    let resolvers: { resolve: Resolve<T>; reject: Reject } | undefined;
    const promise = new ReplayedPromise<T>((resolve, reject) => {
      resolvers = { resolve, reject };
    });
    return { promise, ...(resolvers as NonNullable<typeof resolvers>) };
  }

  static try<T>(run: (...given: unknown[]) => T, ...given: unknown[]): ReplayedPromise<T> {
    return new ReplayedPromise((resolve) => resolve(run(...given)));
  }

  static race(values: Iterable<unknown>): ReplayedPromise<unknown> {
    return new ReplayedPromise((resolve, reject) => {
      for (const value of values) ReplayedPromise.resolve(value).then(resolve, reject);
    });
  }

  static all(values: Iterable<unknown>): ReplayedPromise<unknown[]> {
    return new ReplayedPromise((resolve, reject) => collect(values, resolve, (each, keep) => each.then(keep, reject)));
  }

  static allSettled(values: Iterable<unknown>): ReplayedPromise<unknown[]> {
    return new ReplayedPromise((resolve) =>
      collect(values, resolve, (each, keep) =>
        each.then(
          (value) => keep({ status: "fulfilled", value }),
          (reason) => keep({ status: "rejected", reason }),
        ),
      ),
    );
  }

  static any(values: Iterable<unknown>): ReplayedPromise<unknown> {
    return new ReplayedPromise((resolve, reject) => {
      const fail = (reasons: unknown[]) => reject(new AggregateError(reasons, "All promises were rejected"));
      collect(values, fail, (each, keep) => each.then(resolve, keep));
    });
  }
}

/** The key of the method that returns the promise of an operation, such as a call. */
export const PROMISE: unique symbol = Symbol("promise");

/** An object that wraps a promise. Unlike other thenables, it takes no extra microtasks to await. */
export interface Promising<T> {
  [PROMISE](): ReplayedPromise<T>;
}

/** Subscribes to each value, and calls `finish` once every subscription has passed a result to `keep`. */
function collect(
  values: Iterable<unknown>,
  finish: (kept: unknown[]) => void,
  subscribe: (promise: ReplayedPromise<unknown>, keep: (result: unknown) => void) => unknown,
): void {
  const kept: unknown[] = [];
  // Start at 1, so that `finish` is not called before the loop has ended.
  let open = 1;
  const close = () => {
    if (--open === 0) finish(kept);
  };
  for (const value of values) {
    const place = kept.push(undefined) - 1;
    open++;
    subscribe(ReplayedPromise.resolve(value), (result) => {
      kept[place] = result;
      close();
    });
  }
  close();
}
