/**
 * The random runs of a check: one endless sequence of rounds, which any thread may execute in any order. A failure
 * counts only once the scheduler has granted the work of all runs before it, or if a limit ends the check. Workers
 * therefore make the turns shorter, but cannot change what happens in them.
 */
import { performance } from "node:perf_hooks";
import type { GuidedRuns } from "../analysis/result.ts";
import { sum } from "../base/numbers.ts";
import { isEvaluable } from "../define/property.ts";
import { SECOND } from "../engine/costs.ts";
import type { Subject } from "../simulate/checked-walk.ts";
import type { WorkerOptions } from "../threads/worker-options.ts";
import { WorkerPool } from "../threads/worker-pool.ts";
import { type CheckContext, type Goal, type Method, meets, SLICE } from "./context.ts";
import { RandomRound, type RoundsInput, type Tally, type TimedFailure } from "./random-round.ts";

/** The memory that a worker may need, in bytes. */
const MEMORY = 500e6;
/** The runs stop before they could cost the search its memory: with that much left, or this share of it. */
const RESERVE = 1 / 4;
/** Workers take a second or two to load, so they start only once the runs have had this much work. */
const WORTH_WORKERS = 2 * SECOND;

/** The number of rounds by which workers may be ahead of the granted work. */
const MOST_AHEAD = 256;

type Extent = Pick<GuidedRuns, "runs" | "steps">;

function extentOf(runs: Tally["runs"], before: Extent): Extent {
  return { runs: before.runs + runs.length, steps: before.steps + sum(runs.map(({ steps }) => steps)) };
}

export class RandomRuns<State> implements Method {
  /** The work that has been granted. The runs of this thread or of workers may be ahead of it. */
  work = 0;
  /** The length of the longest run within the granted work. */
  depth = 0;
  /** Whether there will be no more runs, because they have found what they look for or have been stopped. */
  isDone = false;
  /** The first failure of each property in the granted work, and the exception that has ended the runs, if any. */
  readonly failures: TimedFailure[] = [];
  exception: { readonly thrown: unknown } | undefined;
  private readonly subject: Subject<State>;
  private readonly goal: Goal;
  private readonly crew: WorkerOptions | undefined;
  private readonly context: CheckContext;
  private readonly maxMemory: number;
  /** The first round that reaches beyond the granted work, and the totals of those before it. */
  private current = 0;
  private before: Extent = { runs: 0, steps: 0 };
  private workBefore = 0;
  /** The latest figures of that round and of the later ones that have begun in any thread. */
  private readonly tallies = new Map<number, Tally>();
  /** The round that this thread is executing. */
  private own: RandomRound<State> | undefined;
  /** The rounds that a worker has begun and will not finish. */
  private readonly abandoned = new Set<number>();
  private pool: WorkerPool<Tally, Tally> | undefined;

  constructor({ system, properties }: Subject<State>, goal: Goal, context: CheckContext, crew?: WorkerOptions) {
    this.subject = { system, properties: goal.isPart ? properties.filter(isEvaluable) : properties };
    this.goal = goal;
    // A worker can build the model, but does not know the state in which its last stage begins.
    this.crew = goal.isPart ? undefined : crew;
    this.context = context;
    this.maxMemory = context.limits().maxMemory;
  }

  /** The runs and steps of all threads. */
  get extent(): Extent {
    const all = [this.before, ...[...this.tallies.values()].map(({ runs, steps }) => ({ runs: runs.length, steps }))];
    return { runs: sum(all.map(({ runs }) => runs)), steps: sum(all.map(({ steps }) => steps)) };
  }

  /** The runs and steps within the granted work, and up to the failure that has ended them. */
  get grantedExtent(): Extent {
    const { before, tallies, current, failures, work, workBefore } = this;
    const last = this.isViolated ? (failures.at(-1)?.work ?? 0) : Number.POSITIVE_INFINITY;
    const granted = tallies.get(current)?.runs.filter((run) => workBefore + run.work < work && run.work <= last);
    return extentOf(granted ?? [], before);
  }

  /** Whether the granted work includes the violations that are looked for. */
  get isViolated(): boolean {
    return meets(
      this.goal,
      this.failures.map(({ property }) => property),
    );
  }

  /** The first failure of each property that any thread knows, even beyond the granted work. */
  get known(): readonly TimedFailure[] {
    if (this.isViolated || this.exception !== undefined) return this.failures;
    const ahead = [...this.tallies.values()].flatMap(({ failures }) => failures).sort((a, b) => a.run - b.run);
    return [...this.failures, ...ahead].filter(
      (each, at, all) => all.findIndex(({ property }) => property === each.property) === at,
    );
  }

  advance(target: number): boolean {
    const { crew } = this;
    const room = this.maxMemory - process.memoryUsage.rss();
    if (room < Math.min(MEMORY, RESERVE * this.maxMemory)) this.isDone = true;
    if (crew !== undefined && this.work >= WORTH_WORKERS && room > (2 * crew.members + 1) * MEMORY)
      this.startWorkers(crew);
    const end = performance.now() + SLICE;
    while (!this.isDone && !this.grant(target)) {
      if (performance.now() >= end) return false;
      this.playRun();
    }
    this.work = target;
    return true;
  }

  /** Accepts the findings of the runs that begin before an amount of work. Returns whether no more runs are needed. */
  private grant(target: number): boolean {
    for (let tally = this.tallies.get(this.current); tally !== undefined; tally = this.tallies.get(++this.current)) {
      const isGranted = ({ work }: { readonly work: number }) => this.workBefore + work < target;
      this.depth = Math.max(this.depth, ...tally.runs.filter(isGranted).map(({ depth }) => depth));
      const isNew = ({ property }: TimedFailure) => this.failures.every((each) => each.property !== property);
      for (const failure of tally.failures.filter(isGranted).filter(isNew))
        if (!this.isViolated || failure.run === this.failures.at(-1)?.run) this.failures.push(failure);
      if (!this.isViolated && tally.exception && isGranted(tally.exception)) this.exception = tally.exception;
      this.isDone = this.isViolated || this.exception !== undefined;
      if (this.isDone || !isGranted(tally)) return true;
      if (!tally.isDone) return false;
      this.workBefore += tally.work;
      this.before = extentOf(tally.runs, this.before);
      this.tallies.delete(this.current);
      // The result has already arrived as news.
      void this.pool?.piece(this.current);
      this.pool?.extendTo(this.current + MOST_AHEAD);
    }
    return false;
  }

  /** Executes one run. If a worker has the current round, this thread works on a later one rather than wait. */
  private playRun(): void {
    const isOver = () => this.context.deadline() !== undefined;
    if (this.own === undefined || this.own.tally.isDone || this.abandoned.has(this.current))
      this.own = new RandomRound(this.subject, this.goal.until, this.claimRound(), isOver);
    this.own.play();
    this.tallies.set(this.own.number, this.own.tally);
  }

  /** Returns the number of the next round for this thread, and gives up the one that it has. */
  private claimRound(): number {
    const { own, abandoned, current, pool } = this;
    if (own !== undefined && !own.tally.isDone) abandoned.add(own.number);
    return abandoned.delete(current) || pool === undefined ? current : pool.next++;
  }

  /** Lets workers take the rounds after the one that this thread has. */
  private startWorkers(crew: WorkerOptions): void {
    const data: RoundsInput = { checked: crew.data, until: this.goal.until, secondsLeft: this.context.limits().time };
    this.pool ??= new WorkerPool({ ...crew, data }, this.current + MOST_AHEAD, {
      first: (this.own?.number ?? -1) + 1,
      onNews: (round, tally) => void this.tallies.set(round, tally),
      onEnd: (round, tally) => void (tally === undefined && this.abandoned.add(round)),
    });
  }

  /** Frees the memory and stops the workers. What has been found stays known. */
  async stop(): Promise<void> {
    const { pool } = this;
    this.isDone = true;
    this.own = undefined;
    this.pool = undefined;
    await pool?.dismiss();
  }
}
