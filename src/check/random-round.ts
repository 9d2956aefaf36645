/**
 * One round of the random runs of a check. They are those of `synod simulate` with one fixed seed. Each round begins
 * with empty tables, so that its work, which counts the functions that had to run, is the same in any thread.
 */
import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers";
import { isAskedToEnd, lookingAt } from "../base/running.ts";
import type { Checkable } from "../define/model.ts";
import { nowAndThen } from "../engine/limits.ts";
import type { Subject } from "../simulate/checked-walk.ts";
import type { MetFailure } from "../simulate/round.ts";
import { ROUND, Runner } from "../simulate/runner.ts";
import { givenData } from "../threads/thread.ts";
import { joinPool } from "../threads/worker-pool.ts";
import { SLICE } from "./context.ts";
import { ignoringExceptionsIn } from "./first-states.ts";

export const SEED = 1;

/** A failure, with the work that had been done before the failing run. */
export interface TimedFailure extends MetFailure {
  readonly work: number;
}

/** What a round has done so far. */
export interface Tally {
  /** The steps of each run, the depth at which it ended, and the work that had been done before it. */
  readonly runs: readonly { readonly steps: number; readonly depth: number; readonly work: number }[];
  readonly steps: number;
  readonly work: number;
  readonly failures: readonly TimedFailure[];
  /** An exception in the model, which ends the round. A worker leaves such a round to the check's own thread. */
  readonly exception?: { readonly thrown: unknown; readonly work: number };
  readonly isDone: boolean;
}

export class RandomRound<State> {
  readonly number: number;
  tally: Tally = { runs: [], steps: 0, work: 0, failures: [], isDone: false };
  private readonly runner: Runner<State>;

  /** If `isOver` returns true, the current run is abandoned and the round is done. */
  constructor(
    { system, properties }: Subject<State>,
    until: readonly string[] | undefined,
    number: number,
    isOver: () => boolean,
  ) {
    this.number = number;
    // The search evaluates a witness only until it is reached, so only the search can tell whether an exception counts.
    const witnesses = properties.filter(({ kind }) => kind === "sometimes").map(({ name }) => name);
    const subject = { system, properties: ignoringExceptionsIn(witnesses, properties) };
    // The exhaustive search audits the model, and every failure is replayed.
    this.runner = new Runner(subject, { seed: SEED, until, isOver: nowAndThen(isOver), audit: "none" });
  }

  /** Executes the next run. */
  play(): void {
    const { runner, tally } = this;
    const count = tally.runs.length + 1;
    let ending: Pick<Tally, "isDone" | "exception">;
    try {
      const end = runner.play(this.number * ROUND + tally.runs.length);
      ending = { isDone: end === "violated" || end === "left" || count === ROUND };
    } catch (thrown) {
      ending = { isDone: true, exception: { thrown, work: tally.work } };
    }
    const found = runner.failures
      .slice(tally.failures.length)
      .map((failure) => ({ ...failure, property: failure.property.name, work: tally.work }));
    // Even a run in which nothing is enabled must make progress.
    const work = runner.checked.work + count;
    const { steps, walk } = runner.checked;
    const runs = [...tally.runs, { steps: steps - tally.steps, depth: walk.depth, work: tally.work }];
    this.tally = { runs, steps, work, failures: [...tally.failures, ...found], ...ending };
  }
}

/** The data passed to a worker at startup. */
export interface RoundsInput {
  /** Identifies the model. */
  readonly checked: unknown;
  readonly until: readonly string[] | undefined;
  /** The rest of the time limit, for the watchdog. */
  readonly secondsLeft: number;
}

/** The worker entry point. Executes rounds for the check that started the worker, and reports their progress. */
export async function joinRounds(find: (checked: unknown) => Promise<Checkable>): Promise<void> {
  const { checked, until, secondsLeft } = givenData() as RoundsInput;
  const model = await find(checked);
  lookingAt(model.name, secondsLeft);
  joinPool<Tally, Tally>(async (number, report) => {
    const round = new RandomRound(model, until, number, isAskedToEnd);
    for (;;) {
      const end = performance.now() + SLICE;
      while (!round.tally.isDone && performance.now() < end) round.play();
      const { tally } = round;
      // An exception cannot be sent to another thread, so that thread has to repeat the round.
      if (tally.exception !== undefined) throw tally.exception.thrown;
      report(tally);
      // An abandoned round has no result. The check is about to end this thread.
      if (tally.isDone) return isAskedToEnd() ? new Promise<never>(() => {}) : tally;
      await new Promise(setImmediate);
    }
  });
}
