/**
 * A worker pool for numbered tasks ("pieces"). Each worker processes one piece at a time, in numerical order. The
 * caller must compute any piece that no worker has started or whose worker has died.
 */
import { parentPort } from "node:worker_threads";
import { Thread, tellReady } from "./thread.ts";
import type { WorkerOptions } from "./worker-options.ts";

/** A message from a worker: either a progress update, or the result of its piece (undefined if it failed). */
type Message<Made, News> =
  | { readonly kind: "news"; readonly news: News }
  | { readonly kind: "made"; readonly made: Made | undefined };

/** A command to a worker: the number of a piece to compute, or a request to stop the current one early. */
type Command = number | "stop";

interface PoolOptions<Made, News> {
  readonly first?: number;
  readonly onNews?: (piece: number, news: News) => void;
  /** Called as soon as a piece has ended, in any order. `made` is undefined if the caller must compute it. */
  readonly onEnd?: (piece: number, made: Made | undefined) => void;
}

export class WorkerPool<Made, News = never> {
  /** The first piece that has not been started. */
  next: number;
  private end: number;
  private readonly workers: readonly Thread[];
  /** For each worker that has run out of pieces, the function that gives it another one. */
  private readonly idle: (() => void)[] = [];
  /** The pieces that workers have started but the caller has not yet collected. */
  private readonly begun = new Map<number, Promise<Made | undefined>>();

  /** Computes the pieces from `first` (inclusive) to `end` (exclusive). `end` may be infinite. */
  constructor(workers: WorkerOptions, end: number, options: PoolOptions<Made, News> = {}) {
    this.next = options.first ?? 0;
    this.end = end;
    this.workers = Array.from({ length: workers.members }, () => this.startWorker(workers, options));
  }

  get isLoading(): boolean {
    return this.workers.some(({ state }) => state === "loading");
  }

  /** Returns a piece's result, or undefined if the caller must compute it. Collect each piece once, in order. */
  async piece(at: number): Promise<Made | undefined> {
    this.next = Math.max(this.next, at + 1);
    const made = this.begun.get(at);
    this.begun.delete(at);
    return await made;
  }

  /** Adds pieces up to a later `end`. */
  extendTo(end: number): void {
    this.end = end;
    for (const begin of this.idle.splice(0)) begin();
  }

  /** Stops the pieces in progress early, and starts no more. */
  stop(): void {
    this.end = this.next;
    for (const worker of this.workers) worker.postMessage("stop" satisfies Command);
  }

  async dismiss(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  private startWorker({ entry, data }: WorkerOptions, { onNews, onEnd }: PoolOptions<Made, News>): Thread {
    let making: { readonly piece: number; readonly resolve: (made: Made | undefined) => void } | undefined;
    const begin = (): void => {
      making = undefined;
      if (worker.state === "over") return;
      if (this.next >= this.end) return void this.idle.push(begin);
      const piece = this.next++;
      this.begun.set(piece, new Promise((resolve) => (making = { piece, resolve })));
      worker.postMessage(piece satisfies Command);
    };
    const finish = (made: Made | undefined) => {
      if (making === undefined) return;
      making.resolve(made);
      onEnd?.(making.piece, made);
    };
    const worker = new Thread<Message<Made, News>>(entry, data, {
      onReady: begin,
      onMessage(message) {
        if (making === undefined) return;
        if (message.kind === "news") return onNews?.(making.piece, message.news);
        finish(message.made);
        begin();
      },
      // The caller will compute the piece itself and hit the same error.
      onEnd: () => finish(undefined),
    });
    return worker;
  }
}

/** Computes a piece, reporting progress along the way. It must stop early if the signal is aborted. */
export type Make<Made, News> = (piece: number, report: (news: News) => void, signal: AbortSignal) => Promise<Made>;

/** Serves the pool that started this thread. A piece that fails or cannot be posted back is left to the caller. */
export function joinPool<Made, News = never>(make: Make<Made, News>): void {
  const port = parentPort;
  if (port === null) return;
  const stop = new AbortController();
  const post = (message: Message<Made, News>) => port.postMessage(message);
  const report = (news: News) => post({ kind: "news", news });
  port.on("message", async (command: Command) => {
    if (command === "stop") return stop.abort();
    await make(command, report, stop.signal)
      .then((made) => post({ kind: "made", made }))
      .catch(() => post({ kind: "made", made: undefined }));
  });
  tellReady();
}
