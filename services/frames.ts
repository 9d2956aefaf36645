/**
 * Represents suspended sequential code as data. While the code is waiting, the state of its process holds a frame with
 * the outcomes of everything it has awaited so far. The code is resumed by replaying it from the start with these
 * outcomes.
 */
import { type Address, SynodError, sameValue } from "synod";
import {
  Awaitable,
  type Doing,
  type Flow,
  type Part,
  type Request,
  requireAwaited,
  settled,
  type Wish,
} from "./flows.ts";
import { copied, Failure, type Outcome, outcomeOf } from "./outcome.ts";

/** What a frame is waiting for: either the answer to a call or a step of its own process. */
export interface Wait {
  /** For a call, the name of the connection it was made on. */
  connection?: string;
  to?: Address;
  message?: Request;
  /** Whether the callee has started a flow that will send the answer. */
  isBegun?: boolean;
  /** Whether the process is sleeping. */
  sleeps?: boolean;
  /** The answer to a durable flow's call. A crash before the flow resumes loses it. */
  received?: Outcome;
}

export interface Frame {
  done: Outcome[];
  wait?: Wait;
  parts?: Frame[];
  ended?: Outcome;
  /** The connection over which the frame's parts make their calls. */
  connection?: { name: string; to: Address; hangUp: Request };
}

/** An abandoned connection. Its name can be reused once its remaining messages have arrived. */
export interface Lost {
  name: string;
  /** A request that may or may not still arrive. */
  late?: Sending;
  /** The final message to the peer, which is always delivered. */
  last?: Sending;
}

interface Sending {
  to: Address;
  message: Request;
}

/** The context in which the flows of a process run during one step. */
export interface Env {
  /** The state of the process. */
  readonly self: object;
  readonly doing: Doing;
  readonly lost: Lost[];
  /** Returns whether a connection name is in use. */
  readonly isTaken: (name: string) => boolean;
  /** Whether all parts must reissue their waits, as they do after a crash. */
  readonly isAnew?: boolean;
  /** Whether the step may access the state of the process. The delivery of an answer may not. */
  readonly isOwn: boolean;
  /** The path of the frame being resumed, and the outcome it receives. */
  readonly path?: string;
  readonly outcome?: Outcome | undefined;
  readonly connection?: NonNullable<Frame["connection"]>;
  /** The only path allowed to use the connection, which carries one call at a time. */
  readonly alone?: string;
}

/** The maximum number of outcomes in a frame. Code that awaits more is assumed not to terminate. */
const MAX_OUTCOMES = 50;

/** Resumes code and runs it until it waits again or finishes. */
export function advance(env: Env, path: string, frame: Frame, start: () => Part<unknown>): void {
  const what = `${env.doing.self}: ${path}`;
  const outcome = outcomeOf(() => {
    const run = new Run(what, start, frame.done);
    let hasLooked = false;
    while (!run.at.done) {
      const { wish } = run.at.value;
      const given = received(env, path, frame, wish);
      if (given === undefined) break;
      hasLooked ||= wish.kind === "here";
      for (const field of ["wait", "parts", "connection"] as const) delete frame[field];
      if (frame.done.push(given) > MAX_OUTCOMES) throw endless(what);
      run.resume(given);
    }
    if (hasLooked) requireRepeatable(run, frame.done);
    return run.at.done ? run.at.value : WAITS;
  }, what);
  if (!("ok" in outcome) || outcome.ok !== WAITS) frame.ended = outcome;
}

/** Replays code from the start, feeding it the outcomes it has already received. */
class Run {
  at: IteratorResult<Awaitable<unknown>, unknown>;
  readonly what: string;
  readonly start: () => Part<unknown>;
  readonly flow: Flow<unknown>;

  constructor(what: string, start: () => Part<unknown>, received: readonly Outcome[]) {
    this.what = what;
    this.start = start;
    settled();
    const flow = start()?.[Symbol.iterator]?.();
    if (flow === undefined) throw noGenerator(what);
    this.flow = flow;
    this.at = this.stopped(flow.next());
    for (const given of received) this.resume(given);
  }

  resume(given: Outcome): void {
    const { flow } = this;
    const { failed, ok } = copied(given) as { failed?: string; ok?: unknown };
    this.at = this.stopped(failed === undefined ? flow.next(ok) : flow.throw(new Failure(failed)));
  }

  private stopped(at: Run["at"]): Run["at"] {
    if (!at.done) {
      requireAwaitable(at.value, this.what);
      settled([at.value]);
    }
    requireAwaited(this.what, "Write `yield*` before it, or it will never run.");
    return at;
  }
}

/** Throws SYN006 if a replay diverges, for example because the code leaked state out of `here`. */
function requireRepeatable({ what, start, at, flow }: Run, received: readonly Outcome[]): void {
  // A generator passed as a part cannot be replayed on its own, because the enclosing code creates a new one.
  if (start()[Symbol.iterator]() === flow) return;
  const signOf = (stop: Run["at"]) => {
    if (stop.done) return ["ended", copied(stop.value)];
    const { wish } = stop.value;
    return wish.kind === "call" ? [wish.to, wish.message] : [wish.kind];
  };
  try {
    if (sameValue(signOf(at), signOf(new Run(what, start, received).at))) return;
  } catch {
    // The replay threw but the original run did not, so they diverge.
  }
  throw new SynodError("badDefinition", `${what} is not deterministic: it behaves differently when replayed`, {
    hint: "It must depend only on the results of `yield*`, and access the state of its process only inside `here`.",
  });
}

const WAITS = Symbol("waits");

function requireAwaitable(awaited: unknown, what: string): void {
  if (!(awaited instanceof Awaitable))
    throw new SynodError("badDefinition", `${what} yields a ${typeof awaited}, not an awaitable`, {
      hint: "Write `yield*` before a call, `all`, `race`, `within`, `sleep` or `here`.",
    });
}

/** Returns the outcome of an awaitable if it is available, starting the awaitable first if necessary. */
function received(env: Env, path: string, frame: Frame, wish: Wish): Outcome | undefined {
  if (wish.kind === "parts") return ofParts(env, path, frame, wish);
  const isNext = frame.wait !== undefined && env.path === path;
  if (frame.wait !== undefined && !isNext) return undefined;
  switch (wish.kind) {
    case "here":
      if (env.isOwn) return outcomeOf(() => heldBy(env, wish.run), `${env.doing.self}: ${path}`);
      frame.wait = {};
      return undefined;
    case "sleep":
      if (isNext) return {};
      frame.wait = { sleeps: true };
      return undefined;
    case "call": {
      if (isNext) return env.outcome;
      const { to, message } = wish;
      if (env.connection?.to === to && path !== env.alone)
        throw new SynodError("badDefinition", `${env.doing.self}: ${path} runs concurrently in a transaction`, {
          hint: "A transaction runs one statement at a time. Put `all`, `race` and `within` around it.",
        });
      const connection = env.connection?.to === to ? env.connection.name : freeName(env.isTaken, path);
      frame.wait = { connection, to, message };
      return undefined;
    }
  }
}

function ofParts(env: Env, path: string, frame: Frame, wish: Wish & { kind: "parts" }): Outcome | undefined {
  const { parts: bodies, again, outcome } = wish;
  if (frame.parts === undefined) {
    frame.parts = bodies.map(() => ({ done: [] }));
    if (wish.connection) frame.connection = { name: freeName(env.isTaken, path), ...wish.connection };
  }
  const frames = frame.parts;
  const within = frame.connection ? { ...env, connection: frame.connection, alone: path } : env;
  bodies.forEach((body, place) => {
    const own = pathOf(path, bodies, place);
    for (;;) {
      const part = frames[place] as Frame;
      const resumes = env.isAnew || isFresh(part) || env.path === own || env.path?.startsWith(`${own}${PART}`);
      if (part.ended || !resumes) return;
      advance(within, own, part, () => body);
      if (!part.ended || !again?.(part.ended)) return;
      frames[place] = { done: [] };
    }
  });
  const ended = outcome(frames.map((each) => each.ended));
  if (ended !== undefined) for (const part of frames) giveUp(env.lost, part);
  return ended;
}

const isFresh = ({ done, wait, parts }: Frame) => done.length === 0 && wait === undefined && parts === undefined;

/**
 * Abandons a frame's calls. They may or may not take effect, and their answers are discarded. `shared` is the
 * connection that the frame inherits from its parent.
 */
export function giveUp(lost: Lost[], { wait, parts = [], connection, ended }: Frame, shared?: string): void {
  if (ended !== undefined) return;
  if (connection !== undefined) {
    const { name, to, hangUp } = connection;
    const open = parts.flatMap((part) => waitsOf(part, "")).find(([, each]) => each.connection === name);
    lost.push({ name, ...lateOf(open?.[1]), last: { to, message: hangUp } });
  }
  if (wait?.connection !== undefined && wait.connection !== shared && wait.received === undefined)
    lost.push({ name: wait.connection, ...lateOf(wait) });
  for (const part of parts) giveUp(lost, part, connection?.name ?? shared);
  lost.sort((one, other) => (one.name < other.name ? -1 : 1));
}

const lateOf = ({ to, message, isBegun, received }: Wait = {}): Pick<Lost, "late"> =>
  to && message && !isBegun && !received ? { late: { to, message } } : {};

/** Resets a durable flow's frame after a crash, so that it retries its pending calls and open transactions. */
export function reopened<F extends Frame>({ wait: _, parts, connection, ...frame }: F): F {
  const kept =
    connection === undefined && parts ? { parts: parts.map((part) => (part.ended ? part : reopened(part))) } : {};
  return { ...frame, ...kept } as Frame as F;
}

/** Returns the pending waits in a frame, each with the path of its part. */
export function waitsOf({ wait, parts = [], ended }: Frame, path: string): (readonly [path: string, wait: Wait])[] {
  if (ended !== undefined) return [];
  if (wait !== undefined) return [[path, wait]];
  return parts.flatMap((part, place) => waitsOf(part, pathOf(path, parts, place)));
}

/** Returns the path of a part. An only part shares the path of its parent, which waits for nothing else. */
const pathOf = (path: string, parts: readonly unknown[], place: number) =>
  parts.length > 1 ? `${path}${PART}${place}` : path;

/** Precedes the index of a part in a path. It never occurs in the name of a flow. */
export const PART = "/";

/** Returns the names of all connections used by a frame. */
export function connectionsOf(frame: Frame): string[] {
  const names = [frame.connection?.name, frame.wait?.connection].filter((name) => name !== undefined);
  return [...names, ...(frame.parts ?? []).flatMap(connectionsOf)];
}

/** Returns `base`, with a numeric suffix if that name is taken. */
export function freeName(isTaken: (name: string) => boolean, base: string): string {
  for (let number = 1; ; number++) {
    const name = number === 1 ? base : `${base} #${number}`;
    if (!isTaken(name)) return name;
  }
}

/** Runs code on the state of the process, through a proxy that is revoked afterwards. */
function heldBy({ self, doing }: Env, run: (self: never, doing: Doing) => unknown): unknown {
  const { proxy, revoke } = Proxy.revocable(self, {});
  try {
    return copied(run(proxy as never, doing));
  } finally {
    revoke();
  }
}

function noGenerator(what: string): SynodError {
  return new SynodError("badDefinition", `${what} is not a generator`, {
    hint: "Write `*` before its name, not `async`.",
  });
}

function endless(what: string): SynodError {
  return new SynodError("badDefinition", `${what} awaits more than ${MAX_OUTCOMES} results`, {
    hint: "Every result is stored in the state. Move infinite loops to `loops`, or wrap each iteration in `scope`.",
  });
}
