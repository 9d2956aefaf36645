/**
 * Runs a model and its revision in a child process. Whatever their code prints, allocates or throws, and even if it
 * hangs or exits, the command is unaffected. A thread would count towards the memory limit, and may not be stoppable.
 */

import { type ChildProcess, fork } from "node:child_process";
import { mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clearTimeout, setTimeout } from "node:timers";
import { threadFile } from "../../../threads/thread.ts";
import type { ModelRequest, Reply, Request, RevisionRequest } from "./comparing-process.ts";
import type { FailedRun } from "./covered-run.ts";
import { Obstacle } from "./obstacle.ts";

/** The time limit for loading, and for each comparison, in seconds. */
const TIMEOUT_SECONDS = 15;

export class ModelProcess {
  private readonly model: ModelRequest;
  private readonly child: ChildProcess;
  private readonly signal: AbortSignal;
  /** Resolves when the process is gone. */
  private readonly gone: Promise<void>;
  /** Why the process is gone. */
  private problem: string | undefined;
  /** The directory with the copy of the revision. */
  private copy: string | undefined;
  private modelLoaded: Promise<Reply> | undefined;
  private revisionLoaded: Promise<Reply> | undefined;

  constructor(model: ModelRequest, signal: AbortSignal) {
    this.model = model;
    this.signal = signal;
    // The cache would keep the compiled files of the copy, whose paths never occur again.
    const env = { ...process.env, ...(model.isCompared && { TSX_DISABLE_CACHE: "1" }) };
    const settings = { cwd: model.folder, env, stdio: "ignore", serialization: "advanced" } as const;
    // Parallel scavenger threads mostly wait for each other.
    this.child = fork(threadFile("comparing-process"), [], { ...settings, execArgv: ["--no-parallel-scavenge"] });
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

  /** Returns the code that the last steps of a trace run, and those in `wanted`. */
  async cover(trace: FailedRun, wanted: readonly number[]) {
    await this.loadModel();
    return (await this.ask({ task: "cover", trace: essenceOf(trace), wanted }, "run the trace")).covered;
  }

  /** The revision must be the same in every call. */
  async compare(trace: FailedRun, revision: RevisionRequest) {
    await this.loadModel();
    this.revisionLoaded ??= this.loadRevision(revision);
    await this.revisionLoaded;
    return (await this.ask({ task: "compare", trace: essenceOf(trace) }, "run the trace")).difference;
  }

  async end(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.gone;
    if (this.copy !== undefined) await rm(this.copy, { recursive: true, force: true, maxRetries: 3 });
  }

  private loadModel(): Promise<Reply> {
    this.modelLoaded ??= this.ask({ task: "load model", ...this.model }, "load");
    return this.modelLoaded;
  }

  /** The copy of the revision is kept until `end`, since a model may read files when it is built. */
  private async loadRevision(request: RevisionRequest): Promise<Reply> {
    this.copy = await mkdtemp(join(await realpath(tmpdir()), "synod-revision-"));
    return await this.ask({ task: "load revision", ...this.model, ...request, copy: this.copy }, "load");
  }

  /** Throws the reason if the request fails. */
  private async ask(request: Request, task: string): Promise<Reply> {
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

/** Leaves out the descriptions of the steps, which the process does not need. */
function essenceOf({ model, parameters, property, initial, steps, loop }: FailedRun): FailedRun {
  return { model, parameters, property, initial, steps: steps.map(({ event, choice }) => ({ event, choice })), loop };
}
