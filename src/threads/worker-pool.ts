/**
 * A worker pool for numbered pieces of work. Each worker makes one after the other, in the order of their numbers. A
 * piece that no worker has begun, or whose worker has died, is left to the caller.
 */
import { parentPort } from "node:worker_threads";
import { Thread, tellReady } from "./thread.ts";
import type { WorkerOptions } from "./worker-options.ts";

/** A message of a worker: its progress, or its piece, if it could be made. */
type Message<Made, News> =
  | { readonly kind: "news"; readonly news: News }
  | { readonly kind: "made"; readonly made: Made | undefined };

/** A command to a worker: to make a piece, or to end the present one early. */
type Command = number | "stop";

type OnNews<News> = (piece: number, news: News) => void;

export class WorkerPool<Made, News = never> {
  /** The first piece that is not begun. */
  next: number;
  private end: number;
  private readonly workers: readonly Thread[];
  /** Pieces that workers have begun, and that the caller has not taken. */
  private readonly begun = new Map<number, Promise<Made | undefined>>();

  /** Makes pieces from `first` to before `end`, which may be infinite. */
  constructor(crew: WorkerOptions, end: number, { first = 0, onNews }: { first?: number; onNews?: OnNews<News> } = {}) {
    this.next = first;
    this.end = end;
    this.workers = Array.from({ length: crew.members }, () => this.startWorker(crew, onNews));
  }

  get isLoading(): boolean {
    return this.workers.some(({ state }) => state === "loading");
  }

  /** Returns a piece; nothing if the caller must make it. Pieces must be taken in their order, each once. */
  async piece(at: number): Promise<Made | undefined> {
    this.next = Math.max(this.next, at + 1);
    const made = this.begun.get(at);
    this.begun.delete(at);
    return await made;
  }

  /** Ends the pieces in progress early, and begins no others. */
  stop(): void {
    this.end = this.next;
    for (const worker of this.workers) worker.postMessage("stop" satisfies Command);
  }

  async dismiss(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.terminate()));
  }

  private startWorker({ entry, data }: WorkerOptions, onNews: OnNews<News> | undefined): Thread {
    let making: { readonly piece: number; readonly resolve: (made: Made | undefined) => void } | undefined;
    const begin = () => {
      making = undefined;
      if (this.next >= this.end) return;
      const piece = this.next++;
      this.begun.set(piece, new Promise((resolve) => (making = { piece, resolve })));
      worker.postMessage(piece satisfies Command);
    };
    const worker = new Thread<Message<Made, News>>(entry, data, {
      onReady: begin,
      onMessage(message) {
        if (making === undefined) return;
        if (message.kind === "news") return onNews?.(making.piece, message.news);
        making.resolve(message.made);
        begin();
      },
      // The caller makes the piece instead, and gets the same error.
      onEnd: () => making?.resolve(undefined),
    });
    return worker;
  }
}

/** Makes a piece, reports progress, and ends early when the signal is aborted. */
export type Make<Made, News> = (piece: number, report: (news: News) => void, signal: AbortSignal) => Promise<Made>;

/** Makes pieces for the pool that started this thread. A piece that cannot be made or sent is left to the caller. */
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
