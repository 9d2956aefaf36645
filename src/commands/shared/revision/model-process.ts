/**
 * The command's side of the child process (comparing-process.ts) that replays a failure with code coverage, and
 * compares it with an earlier git revision of the model. Whatever the code of either version prints, allocates or
 * throws, and even if it hangs or exits, the command is unaffected. A thread would count towards the memory limit, and
 * may not be stoppable.
 */

import { type ChildProcess, fork } from "node:child_process";
import { mkdtemp, realpath, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";
import { resolveThreadFile } from "../../../threads/thread.ts";
import type { ComparisonReply, ComparisonRequest, ModelRequest, RevisionRequest } from "./comparing-process.ts";
import { CannotCompareError, UnfinishedComparisonError } from "./comparison-errors.ts";
import type { FailedRun } from "./covered-run.ts";

/** The time limit for the code of the revision, which may hang, in seconds. */
const REVISION_SECONDS = 15;
/** The limit for the model itself, which the command has run already. */
const MODEL_SECONDS = 60;
/** A comparison may take this many times as long as covering the run, which shows how slow both are on this machine. */
const SLOWDOWN_FACTOR = 4;

/** Parallel scavenger threads mostly wait for each other. */
const V8_FLAGS = ["--no-parallel-scavenge"];

export class ModelProcess {
  private readonly model: ModelRequest;
  private readonly child: ChildProcess;
  private readonly signal: AbortSignal;
  /** Resolves when the process is gone. */
  private readonly exited: Promise<void>;
  /** Why the process is gone. */
  private problem: string | undefined;
  /** The directory with the copy of the revision. */
  private copy: string | undefined;
  /** How long the latest `cover` took. `compare` derives its time limit from that. */
  private secondsToCover = 0;
  /** The model and the revision are each loaded once, by the first call that needs them. */
  private modelLoaded: Promise<ComparisonReply> | undefined;
  private revisionLoaded: Promise<ComparisonReply> | undefined;

  constructor(model: ModelRequest, signal: AbortSignal) {
    this.model = model;
    this.signal = signal;
    const settings = { cwd: model.folder, stdio: "ignore", serialization: "advanced" } as const;
    this.child = fork(resolveThreadFile("comparing-process"), [], { ...settings, execArgv: V8_FLAGS });
    this.exited = new Promise((resolve) => {
      this.child.on("exit", (_code, signalName) => {
        this.problem ??=
          signalName === null ? "its code exits the process" : `its process was stopped by ${signalName}`;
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
    const startedAt = performance.now();
    const { covered } = await this.sendRequest(
      { task: "cover", trace: stripDescriptions(trace), wanted },
      "run the trace",
      MODEL_SECONDS,
    );
    this.secondsToCover = (performance.now() - startedAt) / 1000;
    return covered;
  }

  /**
   * Returns the steps of a trace that behave differently in a revision. The revision must be the same in every call.
   */
  async compare(trace: FailedRun, revision: RevisionRequest) {
    await this.loadModel();
    this.revisionLoaded ??= this.loadRevision(revision);
    await this.revisionLoaded;
    const seconds = Math.max(REVISION_SECONDS, Math.ceil(SLOWDOWN_FACTOR * this.secondsToCover));
    return (await this.sendRequest({ task: "compare", trace: stripDescriptions(trace) }, "run the trace", seconds))
      .difference;
  }

  async end(): Promise<void> {
    this.child.kill("SIGKILL");
    await this.exited;
    if (this.copy !== undefined) await rm(this.copy, { recursive: true, force: true, maxRetries: 3 });
  }

  private loadModel(): Promise<ComparisonReply> {
    this.modelLoaded ??= this.sendRequest({ task: "load model", ...this.model }, "load", MODEL_SECONDS);
    return this.modelLoaded;
  }

  /** Has the child copy and load the revision. The copy is kept until `end`, since building a model may read files. */
  private async loadRevision(request: RevisionRequest): Promise<ComparisonReply> {
    this.copy = await mkdtemp(join(await realpath(tmpdir()), "synod-revision-"));
    return await this.sendRequest(
      { task: "load revision", ...this.model, ...request, copy: this.copy },
      "load",
      REVISION_SECONDS,
    );
  }

  /**
   * Sends a request and returns the reply, or throws the reason why it failed. Kills the child after `seconds`, with a
   * message that contains `task`.
   */
  private async sendRequest(request: ComparisonRequest, task: string, seconds: number): Promise<ComparisonReply> {
    const { child, signal } = this;
    const kill = (problem: string) => {
      this.problem ??= problem;
      child.kill("SIGKILL");
    };
    // A test that has run out of time gives that as the reason (comparing-for-test.ts). Any other is an interruption.
    const stop = () =>
      kill(signal.reason instanceof UnfinishedComparisonError ? signal.reason.message : "it was interrupted");
    const timer = setTimeout(() => kill(`it did not ${task} within ${seconds} s`), 1000 * seconds);
    signal.addEventListener("abort", stop);
    if (signal.aborted) stop();
    try {
      const reply = await new Promise<ComparisonReply>((resolve, reject) => {
        void this.exited.then(() => reject(new UnfinishedComparisonError(this.problem)));
        if (child.connected) child.once("message", resolve).send(request);
      });
      if (reply.problem !== undefined) throw new CannotCompareError(reply.problem, reply.hint);
      return reply;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", stop);
    }
  }
}

/** Leaves out the descriptions of the steps, which the process does not need. */
function stripDescriptions({ model, parameters, property, verdict, initial, steps, loop }: FailedRun): FailedRun {
  const events = steps.map(({ event, choice }) => ({ event, choice }));
  return { model, parameters, property, verdict, initial, steps: events, loop };
}
