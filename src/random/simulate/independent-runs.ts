/**
 * Makes random runs one at a time, each determined by a seed of its own, for the testing tools in src/testing/. The
 * runs share their memoised steps, but nothing that steers a run.
 *
 * Each is a run of `simulate` (plan.ts) with a draw of its own, so it may consist of many executions that look for a
 * failure. The caller gets the one that fails, or else one that the walk has checked in every step.
 */
import { Random } from "../walk/random.ts";
import type { WalkCells } from "../walk/step.ts";
import type { Schedule } from "../walk/walk.ts";
import type { WalkSubject } from "./checking/checked-walk.ts";
import { PLAN_PERIOD } from "./plan.ts";
import { RandomRunner, type RunnerFailure, type RunnerOptions } from "./runner.ts";

export interface IndependentRun<State> {
  readonly schedule: Schedule;
  readonly failure: RunnerFailure<State> | undefined;
}

export class IndependentRuns<State> {
  readonly runner: RandomRunner<State>;

  /** Throws SYN004 for an invalid strategy or depth. */
  constructor(model: WalkSubject<State>, options: RunnerOptions) {
    const canFail = model.properties.some(({ kind }) => kind !== "sometimes" && kind !== "possible");
    this.runner = new RandomRunner(model, { ...options, isOfDraw: true, shows: canFail ? "also a run" : "only a run" });
  }

  play(seed: number): IndependentRun<State> {
    const { runner } = this;
    const run = new Random(seed).below(PLAN_PERIOD);
    runner.reset(seed);
    // The portfolio's campaigns have odd numbers, and only look for violations.
    runner.play(runner.shows === "only a run" ? 2 * run : run);
    return { schedule: runner.schedule, failure: runner.failures[0] };
  }

  /** Returns the states of a run, by repeating its memoised steps if necessary. Throws SYN023 if one is not enabled. */
  listStates(schedule: Schedule): readonly WalkCells[] {
    this.runner.clearCachesIfFull();
    return this.runner.checked.walk.listStates(schedule);
  }
}
