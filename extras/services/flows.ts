/**
 * The operations that sequential code can wait for: calls to other processes, delays, and access to the state of its
 * own process.
 */
import { type Address, type Draft, SynodError } from "synod";
import { Failure, type later } from "./outcome.ts";
import { Awaitable, bodyOf, promiseOf } from "./replay/awaitable.ts";
import { callOf, DEFAULT_CONNECTION, withConnection } from "./replay/connection.ts";
import { ReplayedPromise } from "./replay/promise.ts";
import type { Access, Run } from "./replay/run.ts";

/** The side effects available to handlers and to `here`, in addition to changing the state. */
export interface Doing {
  /** The address of the process. */
  readonly self: Address;
  /** The 0-based index of the process within its role. */
  readonly index: number;
  /** Sends a request without waiting for an answer. The network may delay, lose or duplicate it. */
  post(request: Awaitable<unknown>): void;
  /** Records an event for observers. */
  record(event: unknown): void;
  /** Reports that a model bound has been reached, in which case the step is not taken. */
  reached(bound: string): void;
  /** Reports a likely mistake in the model. */
  warn?(sentence: string): void;
}

/** Waits for an unspecified time. The wait may end at any point, subject to the timeout budget. */
export const sleep = () => new Awaitable<void>({ start: (run, stack) => run.promiseOf({ kind: "timer" }, stack) });

/** Awaits a part with a timeout. On expiry it throws the failure `timeout`, but the part keeps running. */
export const within = <T>(part: PromiseLike<T>) =>
  new Awaitable<T>({
    start(run, stack) {
      const work = run.inBranch(0, () => promiseOf(run, part));
      const promise = new ReplayedPromise<T>((resolve, reject) => {
        const expire = () => reject(new Failure("timeout"));
        const timer = run.inBranch(1, () => run.start({ kind: "timer", isTimeout: true }, expire, stack));
        work.finally(() => run.withdraw(timer)).then(resolve, reject);
      });
      return { promise };
    },
  });

/**
 * Runs code and keeps only its result. The state of a process otherwise includes every value that its flows have
 * received, so this reduces the state space.
 */
export function scope<T>(body: () => PromiseLike<T>): Awaitable<T> {
  const begin = bodyOf(body);
  const start = (run: Run) => {
    const region = run.newRegion();
    if (run.skips(region)) return run.promiseOf<T>({ kind: "skipped" }, undefined, region);
    const { generated } = run;
    const isSelfContained = () => !run.isBusy(region) && run.generated === generated;
    const promise = run.inRegion(region, begin).then(
      (ok) => {
        if (isSelfContained()) run.offerToForget(region, ok === undefined ? {} : { ok });
        return ok;
      },
      (thrown) => {
        // An error of any other class cannot be rebuilt from its message.
        if (isSelfContained() && thrown instanceof Failure && thrown.constructor === Failure)
          run.offerToForget(region, { failed: thrown.message });
        throw thrown;
      },
    );
    return { promise };
  };
  return new Awaitable({ start });
}

/**
 * Runs code and retries it for as long as it fails with one of the given messages. Failed attempts are dropped from the
 * history.
 */
export function retrying<T>(reasons: readonly string[], body: () => PromiseLike<T>): Awaitable<T> {
  const begin = bodyOf(body);
  const start = (run: Run) => {
    const region = run.newRegion();
    const { generated } = run;
    const promise = new ReplayedPromise<T>((resolve, reject) => {
      const attempt = () => run.inRegion(region, begin).then(resolve, retry);
      const retry = (thrown: unknown) => {
        if (!(thrown instanceof Error && reasons.includes(thrown.message))) return reject(thrown);
        if (!run.isBusy(region)) {
          // Reuse the ids of the first attempt, so that the history stays valid once failed attempts are removed.
          region.started = 0;
          if (run.generated === generated) run.offerToForget(region);
        }
        attempt();
      };
      attempt();
    });
    return { promise };
  };
  return new Awaitable({ start });
}

/**
 * Runs code that calls a process over a dedicated connection, one call at a time. If the connection breaks or the
 * caller crashes, `hangUp` is eventually called.
 */
export function connected<T>(hangUp: Awaitable<unknown>, body: () => PromiseLike<T>): Awaitable<T> {
  const last = Awaitable.withdraw(hangUp);
  if (last === undefined) throw new SynodError("badDefinition", "the first argument of `connected` must be a call");
  const begin = bodyOf(body);
  const start = (run: Run) => ({
    promise: withConnection(run, last, (connection) => run.withValue(DEFAULT_CONNECTION, connection, begin)),
  });
  return new Awaitable({ start });
}

/** Reads or updates the state of the process in a step of its own. */
export const here = <T>(access: Access) =>
  new Awaitable<T>({ start: (run, stack) => run.promiseOf({ kind: "here", access }, stack) });

type Answer<R> = Exclude<Awaited<R>, typeof later>;
type Method<Received, R> = unknown extends Received
  ? () => Awaitable<Answer<R>>
  : Record<never, never> extends Received
    ? (request?: Received) => Awaitable<Answer<R>>
    : (request: Received) => Awaitable<Answer<R>>;

/** The handlers and flows of a process, as seen by its callers. */
export type Remote<P> = P extends { readonly calls?: infer C }
  ? {
      readonly [K in keyof C]: C[K] extends (first: never, request: infer R, ...more: never[]) => infer A
        ? Method<R, A>
        : never;
    }
  : never;

/** Returns a typed client for the process at an address, as in `at<typeof database>("database 0").read({ key })`. */
export function at<P>(to: Address): Remote<P> {
  // A client must not look like a promise, or an `async` function could not return it.
  const get = (_: object, type: string | symbol) =>
    typeof type === "symbol" || type === "then" ? undefined : (request?: object) => call(to, type, request);
  return new Proxy({}, { get }) as Remote<P>;
}

/**
 * Creates a call. Throws SYN006 if the request has a `type` field, which is reserved for the handler name. Unlike `at`,
 * it is untyped, which avoids a circular type when two processes call each other.
 */
export function call<T>(to: Address, type: string, request: object = {}): Awaitable<T> {
  if (typeof request !== "object" || request === null)
    throw new SynodError("badDefinition", `the request ${type} to ${to} is ${String(request)}, not an object`, {
      hint: `Name each argument, as in \`${type}({ id })\`.`,
    });
  if ("type" in request)
    throw new SynodError("badDefinition", `the request ${type} to ${to} cannot have a field \`type\``, {
      hint: "Give the field another name.",
    });
  return callOf({ to, message: { type, ...request } });
}

/** The first argument of a flow. A flow can access the state of its process only through `here`. */
export interface Scope<Local> {
  /** The 0-based index of the process within its role. */
  readonly index: number;
  /** Reads or updates the state of the process in one atomic step. The flow may keep only the returned value. */
  here<T>(run: (self: Draft<Local>, doing: Doing) => T): Awaitable<T>;
}
