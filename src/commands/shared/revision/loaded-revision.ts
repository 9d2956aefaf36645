/**
 * Runs a revision of a model in a child process. Whatever its code prints, allocates or throws, and even if it hangs or
 * exits, the command is unaffected. A thread would count towards the memory limit, and cannot always be stopped.
 */
import { type ChildProcess, fork } from "node:child_process";
import { mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clearTimeout, setTimeout } from "node:timers";
import { threadFile } from "../../../threads/thread.ts";
import type { CompareRequest, LoadRequest, Reply } from "./comparing-process.ts";
import { Obstacle } from "./obstacle.ts";

/** The time limit for loading, and for each comparison, in seconds. */
const TIMEOUT_SECONDS = 15;

export class LoadedRevision {
  private readonly child: ChildProcess;
  private readonly signal: AbortSignal;
  /** Resolves when the process is gone. */
  private readonly gone: Promise<void>;
  /** Why the process is gone. */
  private problem: string | undefined;
  /** The directory with the copy of the revision. */
  private copy: string | undefined;

  constructor(folder: string, signal: AbortSignal) {
    this.signal = signal;
    // The cache would keep the compiled files of the copy, whose paths never occur again.
    const env = { ...process.env, TSX_DISABLE_CACHE: "1" };
    const settings = { cwd: folder, env, stdio: "ignore", serialization: "advanced" } as const;
    this.child = fork(threadFile("comparing-process"), [], { ...settings, execArgv: [] });
    this.gone = new Promise((resolve) => {
      this.child.on("exit", (_code, by) => {
        this.problem ??= by === null ? "its code exits the process" : `its process was stopped by ${by}`;
        resolve();
      });
      // A process that could not be started never exits. Other errors mean that the process has just exited.
      this.child.on("error", ({ message }) => {
        if (this.child.pid !== undefined) return;
        this.problem = message;
        resolve();
      });
    });
  }

  /** Loads the model. The copy of the revision is kept until `end`, since a model may read files when it is built. */
  async load(request: Omit<LoadRequest, "copy">): Promise<void> {
    this.copy = await mkdtemp(join(await realpath(tmpdir()), "synod-revision-"));
    try {
      await this.ask({ ...request, copy: this.copy }, "load");
    } catch (failure) {
      await this.end();
      throw failure;
    }
  }

  async compare({ model, parameters, property, initial, steps, loop }: CompareRequest) {
    const events = steps.map(({ event, choice }) => ({ event, choice }));
    const { cause } = await this.ask({ model, parameters, property, initial, steps: events, loop }, "run the trace");
    return cause;
  }

  async end(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.gone;
    if (this.copy !== undefined) await rm(this.copy, { recursive: true, force: true, maxRetries: 3 });
  }

  /** Throws the reason if the request fails. */
  private async ask(request: LoadRequest | CompareRequest, task: string): Promise<Reply> {
    const { child, signal } = this;
    const stop = () => void child.kill("SIGKILL");
    const timer = setTimeout(() => {
      this.problem = `it did not ${task} within ${TIMEOUT_SECONDS} s`;
      stop();
    }, 1000 * TIMEOUT_SECONDS);
    signal.addEventListener("abort", stop);
    if (signal.aborted) stop();
    try {
      const reply = await new Promise<Reply>((resolve) => {
        void this.gone.then(() => resolve({ problem: this.problem }));
        if (child.connected) child.once("message", resolve).send(request);
      });
      if (reply.problem !== undefined) throw new Obstacle(reply.problem, reply.hint);
      return reply;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", stop);
    }
  }
}
