/** Starts worker threads and handles their messages and exit. Each thread loads the model from the data it is given. */

import { parentPort, type WorkerOptions as Settings, Worker, workerData } from "node:worker_threads";
import { leaveSlot, type ThreadSlot, takeSlot } from "../base/running.ts";
import { packed, unpacked } from "./buffers.ts";

interface Watch<Message> {
  /** Called once the thread has loaded its modules. */
  readonly onReady?: () => void;
  readonly onMessage?: (message: Message) => void;
  /** Called when the thread exits, after its last message. */
  readonly onEnd?: (error: Error | undefined, hasLoaded: boolean) => void;
}

interface Given {
  readonly data: unknown;
  /** The shared-memory slot in which the thread records which user function it is running. */
  readonly running: ThreadSlot | undefined;
}

const READY = "ready";

/** The limit on the young generation in megabytes. In a small one, the data of a run survives and has to be copied. */
const YOUNG = 96;

export class Thread<Message = never> extends Worker {
  state: "loading" | "ready" | "over" = "loading";

  constructor(entry: URL, data: unknown, watch: Watch<Message>, settings: Settings = {}, running = takeSlot()) {
    const resourceLimits = { maxYoungGenerationSizeMb: YOUNG };
    super(entry, { resourceLimits, ...settings, workerData: { data: packed(data), running } satisfies Given });
    let error: Error | undefined;
    this.on("message", (message: Message | typeof READY) => {
      if (message !== READY) return watch.onMessage?.(unpacked(message));
      this.state = "ready";
      watch.onReady?.();
    });
    this.on("error", (thrown: Error) => {
      error = thrown;
    });
    this.on("exit", () => {
      const hasLoaded = this.state === "ready";
      this.state = "over";
      watch.onEnd?.(error, hasLoaded);
      leaveSlot(running);
    });
  }
}

/** Returns a thread's compiled entry file, even when run from source. Threads do not inherit a TypeScript loader. */
export function threadFile(name: string): URL {
  const folder = import.meta.url.endsWith(".ts") ? "../../dist" : ".";
  return new URL(`${folder}/${name}.js`, import.meta.url);
}

/** Returns the data that the current thread was started with. */
export function givenData(): unknown {
  return unpacked((workerData as Given).data);
}

/** Tells the parent that this thread has loaded and is ready for messages. Call it once. */
export function tellReady(): void {
  parentPort?.postMessage(READY);
}
