/** Starts worker threads and handles their messages and exit. Each thread loads the model from the data it is given. */

import { parentPort, Worker, type WorkerOptions, workerData } from "node:worker_threads";
import { acquireSlot, releaseSlot, type ThreadSlot } from "../base/thread-status.ts";
import { packBuffers, unpackBuffers } from "./buffers.ts";

interface ThreadListeners<Message> {
  /** Called once the thread has loaded its modules. */
  readonly onReady?: () => void;
  readonly onMessage?: (message: Message) => void;
  /** Called when the thread exits, after its last message. */
  readonly onEnd?: (error: Error | undefined, hasLoaded: boolean) => void;
}

interface ThreadStartData {
  readonly data: unknown;
  /** The shared-memory slot in which the thread records which user function it is running. */
  readonly running: ThreadSlot | undefined;
}

const READY = "ready";

/** The size limit of V8's young generation. In a small one, the data of a run survives and has to be copied. */
const YOUNG_GENERATION_MB = 48;

export class Thread<Message = never> extends Worker {
  state: "loading" | "ready" | "over" = "loading";

  /** `running` is the thread's slot in shared memory (see `ThreadStartData`). It is released when the thread exits. */
  constructor(
    entry: URL,
    data: unknown,
    listeners: ThreadListeners<Message>,
    options: WorkerOptions = {},
    running = acquireSlot(),
  ) {
    const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB };
    super(entry, {
      resourceLimits,
      ...options,
      workerData: { data: packBuffers(data), running } satisfies ThreadStartData,
    });
    // Node emits "error" before "exit". It is kept until then, so that `onEnd` is the only notice of the end.
    let error: Error | undefined;
    this.on("message", (message: Message | typeof READY) => {
      if (message !== READY) return listeners.onMessage?.(unpackBuffers(message));
      this.state = "ready";
      listeners.onReady?.();
    });
    this.on("error", (thrown: Error) => {
      error = thrown;
    });
    this.on("exit", () => {
      const hasLoaded = this.state === "ready";
      this.state = "over";
      listeners.onEnd?.(error, hasLoaded);
      releaseSlot(running);
    });
  }
}

/** Returns a thread's compiled entry file, even when run from source. Threads do not inherit a TypeScript loader. */
export function resolveThreadFile(name: string): URL {
  const folder = import.meta.url.endsWith(".ts") ? "../../dist" : ".";
  return new URL(`${folder}/${name}.js`, import.meta.url);
}

/** Returns the data that the current thread was started with. */
export function getThreadData(): unknown {
  return unpackBuffers((workerData as ThreadStartData).data);
}

/** Signals to the parent that this thread has loaded and is ready for messages. Call it once. */
export function signalReady(): void {
  parentPort?.postMessage(READY);
}
