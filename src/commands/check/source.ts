/** Decides in which order, and in which threads, `synod check` examines its configurations. */

import { type Chosen, hasRuns } from "../../job/chosen.ts";
import { type CheckRequest, checkOne, type Hooks } from "../../job/configuration.ts";
import { inOrder } from "../../job/job.ts";
import type { OnProgress } from "../../job/progress.ts";
import { type ShrinkHooks, shrunkFailures } from "../../job/shrink-failures.ts";
import { accountOf } from "../../report/account.ts";
import { type Answer, type ShownResult, statusOf } from "../../report/run.ts";
import type { Terminal } from "../shared/cli/terminal.ts";
import type { Previews } from "../shared/session/previews.ts";
import { type CommandRequest, workersFor } from "../shared/session/runs.ts";
import type { Source } from "../shared/session/session.ts";
import { inParallel } from "../shared/threads/parallel.ts";

type Request = CheckRequest & CommandRequest;

/** What a worker thread needs in order to select the same configurations. */
export interface CheckInput extends Request {
  readonly names: readonly Pick<Chosen, "name" | "file">[];
}

export class CheckSource implements Source {
  readonly order: readonly Chosen[];
  private readonly terminal: Terminal;
  private readonly request: Request;
  private readonly previews: Previews;
  /** The configurations that the threads share. */
  private readonly open: readonly Chosen[];
  private threads: ReturnType<typeof inParallel<Answer>> | undefined;
  /** The failures so far, including those that workers have found ahead of their turn. */
  private readonly failures = new Map<Chosen, Answer>();
  private readonly bail = new AbortController();
  private readonly signal: AbortSignal;

  constructor(terminal: Terminal, request: Request, chosen: readonly Chosen[], previews: Previews) {
    const { previous } = terminal;
    this.terminal = terminal;
    this.request = request;
    this.previews = previews;
    this.signal = AbortSignal.any([terminal.signal, this.bail.signal]);
    this.order = inOrder(chosen);
    this.open = this.order.filter(
      ({ name, replays }) => !replays && !previous?.found.has(name) && !previous?.lost.has(name),
    );
  }

  async find(chosen: Chosen, onProgress: OnProgress): Promise<Answer | undefined> {
    if (this.signal.aborted) return this.failures.get(chosen);
    const answer = await this.answerFor(chosen, onProgress);
    this.note(chosen, answer);
    return this.bail.signal.aborted ? this.failures.get(chosen) : answer;
  }

  hasFailed(chosen: Chosen): boolean {
    return this.failures.has(chosen);
  }

  shrink(chosen: Chosen, result: ShownResult, hooks: ShrinkHooks) {
    return shrunkFailures(chosen, result, this.request.options, this.terminal.signal, hooks);
  }

  async end(): Promise<void> {
    await this.threads?.end();
  }

  private async answerFor(chosen: Chosen, onProgress: OnProgress): Promise<Answer> {
    if (chosen.replays !== undefined) return await checkOne(chosen, this.request, this.hooksFor(chosen, onProgress));
    this.threads ??= this.startThreads();
    const at = this.open.indexOf(chosen);
    const found = await this.threads.piece(at, onProgress);
    const { inconclusive } = found.result;
    const isOutOfMemory = inconclusive?.kind === "limit" && inconclusive.limit === "memory";
    // Concurrent searches may have used some of the memory, so retry, and run the remaining searches one at a time.
    return isOutOfMemory && (await this.threads.end()) ? await this.threads.piece(at, onProgress) : found;
  }

  private startThreads() {
    const { open, request, previews } = this;
    const { workers, limits } = request.options;
    const data: CheckInput = { ...request, names: open.map(({ name, file }) => ({ name, file })) };
    // The memory limit applies to the whole process, so concurrent searches would affect each other's results.
    return inParallel<Answer>(this.signal, limits.maxMemory === undefined ? workers : 1, {
      pieces: open.length,
      data,
      isFirstLong: open.some(hasRuns),
      make: (at, onProgress, isAlone) => {
        const chosen = open[at] as Chosen;
        const all = workersFor(chosen, request, "check");
        // A search keeps this thread busy, whereas a simulation waits for its workers.
        const members = hasRuns(chosen) ? all.members : all.members - 1;
        const threads = (isAlone || hasRuns(chosen)) && members > 0 && { workers: { ...all, members } };
        return checkOne(chosen, request, { ...this.hooksFor(chosen, onProgress), ...threads });
      },
      onViolation: (at, found) => previews.showOfCheck(open[at] as Chosen, found),
      onEarlyEnd: (at, answer) => {
        const chosen = open[at] as Chosen;
        this.note(chosen, answer);
        const [failure] = this.failures.has(chosen) ? accountOf(answer.result).failures : [];
        if (failure !== undefined) previews.queue(chosen, failure.counterexample);
      },
    });
  }

  private hooksFor(chosen: Chosen, onProgress: OnProgress): Hooks {
    const { signal, previews } = this;
    return { signal, onProgress, onViolation: (found, isAhead) => previews.showOfCheck(chosen, found, isAhead) };
  }

  /** With `--bail`, enough failures stop all threads, without waiting for the configurations before them. */
  private note(chosen: Chosen, answer: Answer): void {
    if (statusOf(answer.result) === "failed") this.failures.set(chosen, answer);
    if (this.failures.size >= this.request.options.bail) this.bail.abort();
  }
}
