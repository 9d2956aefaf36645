/** The timers of Node.js, as operations of the running flow. */
import { promisify } from "node:util";
import { currentLoop } from "../replay/event-loop.ts";
import { ReplayedPromise } from "../replay/promise.ts";
import { currentRun, type Operation } from "../replay/run.ts";

type Callback = (...given: unknown[]) => void;

/** The handle that `setTimeout`, `setInterval` and `setImmediate` return. */
class Timer {
  #id: string | undefined;
  readonly #start: () => string;

  constructor(operation: Operation, fire: () => void, repeats = false) {
    const run = currentRun();
    const stack = run.stack();
    const ring = () => {
      this.#id = repeats ? this.#start() : undefined;
      fire();
    };
    this.#start = run.bound(() => run.start(operation, ring, stack));
    this.#id = this.#start();
  }

  close(): this {
    if (this.#id !== undefined) currentRun().withdraw(this.#id);
    this.#id = undefined;
    return this;
  }

  refresh(): this {
    this.close().#id = this.#start();
    return this;
  }

  // A service keeps running anyway, so it makes no difference whether a timer keeps it alive.
  ref = () => this;
  unref = () => this;
  hasRef = () => true;
}

/** Node.js treats any delay below 1 or above this value as 1. */
const MAX_DELAY = 2 ** 31 - 1;

function after(delay: unknown): Operation {
  const milliseconds = Math.trunc(Number(delay));
  return { kind: "timer", delay: milliseconds >= 1 && milliseconds <= MAX_DELAY ? milliseconds : 1 };
}

const clear = (timer: unknown) => void (timer instanceof Timer && timer.close());

/** Waits for a timer, unless the signal is aborted first. */
function timerPromise(operation: Operation, value: unknown, { signal }: { signal?: AbortSignal } = {}) {
  return new ReplayedPromise((resolve, reject) => {
    const error = () =>
      Object.assign(new Error("The operation was aborted", { cause: signal?.reason }), {
        name: "AbortError",
        code: "ABORT_ERR",
      });
    if (signal?.aborted) throw error();
    const timer = new Timer(operation, () => resolve(value));
    signal?.addEventListener("abort", () => {
      timer.close();
      reject(error());
    });
  });
}

/** The module `node:timers/promises`. */
export const timerPromises = {
  setTimeout: (delay?: number, value?: unknown, options?: object) => timerPromise(after(delay), value, options),
  setImmediate: (value?: unknown, options?: object) => timerPromise({ kind: "immediate" }, value, options),
  scheduler: {
    wait: (delay?: number, options?: object) => timerPromise(after(delay), undefined, options),
    yield: () => timerPromise({ kind: "immediate" }, undefined),
  },
};

/** The module `node:timers`, whose functions are also globals. */
export const timers = {
  setTimeout: Object.assign(
    (fire: Callback, delay?: number, ...given: unknown[]) => new Timer(after(delay), () => fire(...given)),
    { [promisify.custom]: timerPromises.setTimeout },
  ),
  setInterval: (fire: Callback, delay?: number, ...given: unknown[]) =>
    new Timer(after(delay), () => fire(...given), true),
  setImmediate: Object.assign(
    (fire: Callback, ...given: unknown[]) => new Timer({ kind: "immediate" }, () => fire(...given)),
    { [promisify.custom]: timerPromises.setImmediate },
  ),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

export function queueMicrotask(job: () => void): void {
  const loop = currentLoop();
  loop.queueMicrotask(loop.bound(job));
}

export function nextTick(job: Callback, ...given: unknown[]): void {
  const loop = currentLoop();
  loop.nextTick(loop.bound(() => job(...given)));
}

/** Stands in for `AbortSignal.timeout`. */
export function timeoutSignal(delay: number): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError"));
  timers.setTimeout(abort, delay);
  return controller.signal;
}
