/**
 * The operations that sequential code can await with `yield*`: calls to other processes, concurrent branches, delays,
 * and access to the state of its own process.
 */
import { type Address, type Draft, SynodError } from "synod";
import type { later, Outcome } from "./outcome.ts";

/** A request. Its type names the handler or flow that receives it. */
export interface Request {
  readonly type: string;
}

/** Sequential code: a generator that awaits with `yield*` and returns a `T`. */
// biome-ignore lint/suspicious/noExplicitAny: the resumed value has the awaited type, which `yield*` restores
export type Flow<T> = Generator<Awaitable<any>, T, any>;

/** Anything that can be awaited with `yield*`, such as a call or other sequential code. */
export interface Part<T> {
  [Symbol.iterator](): Flow<T>;
}

/** What a function returns if it waits: a generator, a promise or a single operation. */
export type Waiting<T> = Part<T>;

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

/** Describes the operation that an awaitable stands for. */
export type Wish =
  | { readonly kind: "call"; readonly to: Address; readonly message: Request }
  | { readonly kind: "here"; readonly run: (self: never, doing: Doing) => unknown }
  | { readonly kind: "sleep" }
  | {
      readonly kind: "parts";
      readonly parts: readonly Part<unknown>[];
      /** Computes the overall outcome from those of the finished parts. Returns undefined while it is still open. */
      readonly outcome: (ended: readonly (Outcome | undefined)[]) => Outcome | undefined;
      /** Returns whether a finished part should be restarted from the beginning. */
      readonly again?: (outcome: Outcome) => boolean;
      /** The connection over which the parts make their calls. */
      readonly connection?: { readonly to: Address; readonly hangUp: Request };
    };

/** Awaitables that have been created but not yet awaited. */
const unawaited = new Set<Awaitable<unknown>>();

/** An operation that sequential code can await with `yield*`, producing a `T`. */
export class Awaitable<T> implements Part<T> {
  readonly wish: Wish;

  constructor(wish: Wish) {
    this.wish = wish;
    unawaited.add(this);
    if (wish.kind === "parts") settled(wish.parts);
  }

  *[Symbol.iterator](): Flow<T> {
    return yield this;
  }
}

/** Marks awaitables as awaited. Without an argument, marks all that have been created so far. */
export function settled(made?: readonly unknown[]): void {
  if (made === undefined) unawaited.clear();
  else for (const each of made) unawaited.delete(each as Awaitable<unknown>);
}

/** Throws SYN006 if the code named by `what` created an awaitable without awaiting it. */
export function requireAwaited(what: string, remedy: string): void {
  const [forgotten] = unawaited;
  unawaited.clear();
  if (forgotten === undefined) return;
  const { wish } = forgotten;
  const made = wish.kind === "call" ? `calls ${wish.message.type} of ${wish.to}` : "creates an awaitable";
  throw new SynodError("badDefinition", `${what} ${made}, but does not await it`, { hint: remedy });
}

const firstFailure = (ended: readonly (Outcome | undefined)[]): Outcome | undefined =>
  ended.find((each) => each !== undefined && "failed" in each);

const okOf = (outcome: Outcome | undefined): unknown => (outcome as { readonly ok?: unknown }).ok;

/** Runs parts concurrently and awaits all of them. If one fails, throws its failure and abandons the others. */
export const all = <const P extends readonly Part<unknown>[]>(parts: P) =>
  new Awaitable<{ -readonly [K in keyof P]: P[K] extends Part<infer T> ? T : never }>({
    kind: "parts",
    parts,
    outcome: (ended) =>
      firstFailure(ended) ?? (ended.includes(undefined) ? undefined : { ok: ended.map((each) => okOf(each)) }),
  });

/** Awaits the first part to finish and abandons the others, whose calls may or may not take effect. */
export const race = <P extends readonly Part<unknown>[]>(parts: P) =>
  new Awaitable<P[number] extends Part<infer T> ? T : never>({
    kind: "parts",
    parts,
    outcome: (ended) => ended.find((each) => each !== undefined),
  });

/** Waits for an unspecified time. The wait may end at any point, subject to the timeout budget. */
export const sleep = () => new Awaitable<void>({ kind: "sleep" });

/** Awaits a part with a timeout. On expiry it throws the failure `timeout`, but the calls may still take effect. */
export const within = <T>(part: Part<T>) =>
  new Awaitable<T>({
    kind: "parts",
    parts: [part, sleep()],
    outcome: ([done, slept]) => done ?? (slept && { failed: "timeout" }),
  });

/**
 * Runs code and keeps only its result. The state of a process otherwise includes every value that its flows have
 * received, so this reduces the state space.
 */
export const scope = <T>(body: () => Part<T>) => scoped(body, {});

/** Runs code and retries it for as long as it fails with one of the given reasons. */
export const retrying = <T>(reasons: readonly string[], body: () => Part<T>) =>
  scoped(body, { again: (outcome) => "failed" in outcome && reasons.includes(outcome.failed) });

/**
 * Runs code that calls a process over a dedicated connection, as a transaction does. If the code is abandoned because
 * of a crash or a `race`, `hangUp` is eventually called.
 */
export function connected<T>(hangUp: Awaitable<unknown>, body: () => Part<T>): Awaitable<T> {
  const { wish } = hangUp;
  if (wish.kind !== "call") throw new SynodError("badDefinition", "the first argument of `connected` must be a call");
  settled([hangUp]);
  return scoped(body, { connection: { to: wish.to, hangUp: wish.message } });
}

function scoped<T>(body: () => Part<T>, more: Pick<Wish & { kind: "parts" }, "again" | "connection">): Awaitable<T> {
  const part = { [Symbol.iterator]: () => body()[Symbol.iterator]() };
  return new Awaitable<T>({ kind: "parts", parts: [part], outcome: ([ended]) => ended, ...more });
}

type Answer<R> = R extends Generator<infer _, infer T, infer __> ? T : Exclude<R, typeof later>;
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
  const get = (_: object, type: string | symbol) => (request?: object) => call(to, String(type), request);
  return new Proxy({}, { get }) as Remote<P>;
}

/** Creates a call. Throws SYN006 if the request has a `type` field, which is reserved for the handler name. */
export function call<T>(to: Address, type: string, request: object = {}): Awaitable<T> {
  if ("type" in request)
    throw new SynodError("badDefinition", `the request ${type} to ${to} cannot have a field \`type\``, {
      hint: "Give the field another name.",
    });
  return new Awaitable<T>({ kind: "call", to, message: { type, ...request } });
}

/** Extracts the request that a handler receives from a message. */
export function requestOf({ type: _, ...request }: Request): object {
  return request;
}

/** The first argument of a flow. A flow can access the state of its process only through `here`. */
export interface Scope<Local> {
  /** The 0-based index of the process within its role. */
  readonly index: number;
  /** Reads or updates the state of the process in one atomic step. The flow may keep only the returned value. */
  here<T>(run: (self: Draft<Local>, doing: Doing) => T): Awaitable<T>;
}
