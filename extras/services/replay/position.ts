/** The position of a flow after a history: its open operations, and its outcome if it has ended. */
import { types } from "node:util";
import { promiseHooks } from "node:v8";
import { canonicalText, SynodError } from "synod";
import { Failure, type Settlement } from "../outcome.ts";
import { bodyOf, settled } from "./awaitable.ts";
import { type Instance, runningLoop } from "./event-loop.ts";
import { type Entry, plainText } from "./history.ts";
import { nativePromise } from "./promise.ts";
import { type Access, type Connection, type Forgettable, Run, type Wait } from "./run.ts";

/** The start of one flow. */
export interface Beginning {
  /** The address of the process. */
  readonly self: string;
  /** Identifies the flow in error messages. */
  readonly what: string;
  start(): PromiseLike<unknown>;
}

/** An entry of a history. For a `here`, `rehearse` runs the callback as well, which a replay normally skips. */
export interface Step {
  readonly entry: Entry;
  readonly rehearse?: (access: Access) => void;
}

export interface Position {
  /** The open operations, oldest first. */
  readonly waits: readonly Wait[];
  readonly connections: readonly Connection[];
  /** Set once the flow has returned or thrown. Code that it started may still be running. */
  readonly ended: Settlement | undefined;
  /** Whether it threw something other than a `Failure`. */
  readonly hasThrownError: boolean;
  /** Two positions have the same signature if the flow's next operations are the same. */
  readonly signature: string;
  readonly forgettable: readonly Forgettable[];
  /** The open calls that are no longer awaited. */
  readonly abandoned: ReadonlySet<string>;
  readonly usesIds: boolean;
  readonly repeats: number;
  readonly warnings: ReadonlySet<string>;
}

export interface ReplayOptions {
  readonly instances: Map<object, Instance>;
  readonly capturesStacks?: boolean;
}

/** Runs a flow from the start, and delivers the steps to it one at a time. */
export function replay({ self, what, start }: Beginning, steps: readonly Step[], options: ReplayOptions): Position {
  const run = new Run(what, { ...options, self, history: steps.map(({ entry }) => entry) });
  let ended: Settlement | undefined;
  let hasThrownError = false;
  const succeed = (ok: unknown) => {
    const unstarted = types.isGeneratorObject(ok) ? "generator" : typeof ok === "function" && "function";
    if (unstarted) run.abortLater(new SynodError("badDefinition", `${what} returns a ${unstarted} that never runs`));
    ended = ok === undefined ? {} : { ok };
  };
  const fail = (thrown: unknown) => {
    if (isMistake(thrown)) run.abortLater(thrown);
    ended = { failed: thrown instanceof Error ? thrown.message : String(thrown) };
    hasThrownError = !(thrown instanceof Failure);
  };
  settled();
  run.turn(() => bodyOf(start)().then(succeed, fail));
  for (const { entry, rehearse } of steps) {
    const wait = rehearse && run.waits.find(({ id }) => id === entry[0]);
    if (wait?.kind === "here") rehearse?.(wait.access);
    run.feed(entry);
  }
  run.turn(() => {
    for (const instance of options.instances.values()) instance.verify(run);
  });
  const { waits, forgettable, repeats, warnings } = run;
  const connections = [...run.connections.values()];
  return {
    waits,
    connections,
    ended,
    hasThrownError,
    signature: signatureOf(waits, connections, ended),
    forgettable,
    // Until an `async` function has ended, it may still await a promise that has lost a race.
    abandoned: new Set(ended ? run.overtaken : []),
    usesIds: run.generated > 0,
    repeats,
    warnings,
  };
}

/** Returns whether an exception is a programming error or a failed assertion, rather than a rejected request. */
function isMistake(thrown: unknown): boolean {
  const kinds: readonly unknown[] = [TypeError, ReferenceError, RangeError, SyntaxError];
  return thrown instanceof Error && (kinds.includes(thrown.constructor) || thrown.name === "AssertionError");
}

function signatureOf(waits: readonly Wait[], connections: readonly Connection[], ended?: Settlement): string {
  const open = waits.map((wait) =>
    wait.kind === "call" ? [wait.id, wait.to, plainText(wait.message)] : [wait.id, wait.kind],
  );
  const result = plainText(ended) ?? "an object";
  return canonicalText([new Set(open), new Set(connections.map(({ id }) => id)), result]);
}

/** Runs a replay, and aborts the search if its code creates a native promise, even one that it never awaits. */
export function withoutNativePromises<T>(run: () => T): T {
  const stop = promiseHooks.onInit(() => {
    const loop = runningLoop();
    loop?.abortLater(nativePromise(loop.what));
  });
  try {
    return run();
  } finally {
    stop();
  }
}
