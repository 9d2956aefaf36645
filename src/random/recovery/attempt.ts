/**
 * Decides, for the property `recovers`, whether a state recovers while some nodes are down. It makes synchronous runs
 * from the state (synchronous-run.ts).
 *
 * One run that reaches the goal proves recovery. A run that misses the goal counts only if two other causes are ruled
 * out: the optimisation that drops ignored messages (backlog.ts), and unlucky random numbers.
 */
import { LONG_BURST_STEPS, MAX_BURST_STEPS, MAX_SETTLING_STEPS } from "./bursts.ts";
import type { FaultFreeRunner, RecoveryOutcome } from "./fault-free-runner.ts";
import type { RecoveryGoal } from "./goal.ts";
import { skipThroughBurst } from "./long-bursts.ts";
import { listStatesBetween, type RunState } from "./run-state.ts";
import { tryProveStuck } from "./stuck-proof.ts";
import { DEFAULT_WITHIN, SynchronousRun, type SynchronousRunOptions } from "./synchronous-run.ts";

/**
 * How often a run that misses the goal is repeated with other random numbers: `durations` if it has drawn only timer
 * durations, `choices` if it has drawn choices, and `promising` if some choices are known to lead to the goal.
 */
const REPEATS = { durations: 3, choices: 10, promising: 200 };
/** A long run is repeated less often, for about this many steps in all. */
const REPEAT_STEP_BUDGET = 40_000;
/** With capped backoff, no timeout is more than this many times as long as the longest first one. */
const BACKOFF_CAP_FACTOR = 4;

/** The options of `recovers` that are in periods (clocks.ts). Those that were not given are 0, apart from `within`. */
export interface RecoveryDeadlines {
  /** The time by which the goal must be reached. */
  readonly within: number;
  /** How long the goal must then stay true. */
  readonly lasting: number;
  /** Replaces a shorter `lasting` if nodes seem to count the ticks of a timer (see `hasTicks`). */
  readonly lastingTicks: number;
}

export class RecoveryAttempt {
  private readonly runner: FaultFreeRunner;
  private readonly goal: RecoveryGoal;
  private readonly deadlines: RecoveryDeadlines;
  /**
   * Delivers the messages in flight, before any timer starts. Many states settle into the same one, and so share its
   * memoised outcome.
   */
  private readonly settlingRun: SynchronousRun;

  constructor(runner: FaultFreeRunner, goal: RecoveryGoal, deadlines: RecoveryDeadlines) {
    this.runner = runner;
    this.goal = goal;
    this.deadlines = deadlines;
    this.settlingRun = new SynchronousRun(runner, runner.start);
  }

  /** Runs from the runner's start state, and returns whether the goal is reached. */
  computeOutcome(): RecoveryOutcome {
    const { runner, settlingRun, goal } = this;
    settlingRun.settle(LONG_BURST_STEPS);
    const shared = settlingRun.hasSettled ? undefined : this.trySharedBurst(settlingRun.runState);
    if (shared !== undefined) return shared;
    settlingRun.continueBurst(LONG_BURST_STEPS, MAX_SETTLING_STEPS);
    const { runState: settled, cutOff } = settlingRun;
    // In this run, all timers start afresh.
    const freshOutcome: RecoveryOutcome =
      cutOff === undefined
        ? runner.getOrComputeOutcome(settled, () => this.computeOutcomeFrom(settled))
        : { result: "undecided", cutOff, steps: 0 };
    const steps = settled.depth + freshOutcome.steps;
    if (freshOutcome.result === "reached" || this.meetsGoalInPassing(settlingRun, goal.isMet))
      return { result: "reached", steps };
    if (this.meetsGoalInPassing(settlingRun, goal.seemsMet)) return { result: "through a down node", steps };
    // In a system with `time`, the zone holds the time that the timers really have left, and a run that uses it has the
    // last word. Hardly any two states have the same zone, so that run cannot be memoised, and is made only after a
    // miss.
    const zone = runner.readZone();
    return zone === undefined
      ? { ...freshOutcome, steps }
      : { ...this.computeOutcomeFrom(runner.start, { zone }), steps };
  }

  /**
   * Returns the outcome if the goal is reached after the memoised rest of a long burst. A miss is left to a run that
   * has all its states, since the goal may be true in one of them, and the report shows them.
   */
  private trySharedBurst(first: RunState): RecoveryOutcome | undefined {
    const settled = skipThroughBurst(this.runner, first, MAX_SETTLING_STEPS);
    const { result, steps } = this.runner.getOrComputeOutcome(settled, () => this.computeOutcomeFrom(settled));
    return result === "reached" ? { result, steps: settled.depth + steps } : undefined;
  }

  /** Repeats the run that has missed the goal, for the report. The memoised outcome does not include its steps. */
  repeatMissedRun(): SynchronousRun {
    const { runner, settlingRun } = this;
    const zone = runner.readZone();
    return this.runFrom(zone === undefined ? settlingRun.runState : runner.start, { zone }).run;
  }

  private computeOutcomeFrom(first: RunState, options: SynchronousRunOptions = {}): RecoveryOutcome {
    const { run, isReached } = this.runFrom(first, options);
    const steps = run.runState.depth - first.depth;
    return isReached
      ? { result: "reached", steps }
      : { result: this.classifyMiss(run, options), cutOff: run.cutOff, steps };
  }

  /**
   * Makes a run. If that run has dropped ignored messages, a second run keeps them, and its result takes precedence
   * unless it is cut short.
   */
  private runFrom(first: RunState, options: SynchronousRunOptions) {
    const quick = this.runOnce(first, options);
    // Only `wasUnlucky` sets `attempt`. A miss in one of its many repeats is not worth a second run.
    const isFailedRepeat = options.attempt !== undefined && !quick.isReached;
    if (!quick.run.hasThinned || isFailedRepeat) return quick;
    const exact = this.runOnce(first, { ...options, keepsIgnored: true });
    const isConclusive = exact.isReached || !(exact.run.isAtLimit || exact.run.discountsBackoff);
    return isConclusive && exact.isReached !== quick.isReached ? exact : quick;
  }

  /** Makes one run. If the goal must last for longer because nodes count ticks, it makes that run again, for longer. */
  private runOnce(first: RunState, options: SynchronousRunOptions) {
    const { isMet } = this.goal;
    const { within, lasting, lastingTicks } = this.deadlines;
    if (lasting > 0) {
      const usual = this.runUntilGoalLasts(first, options, lasting);
      const mustGoOn = usual.isReached && lastingTicks > lasting && hasTicks(usual.run);
      return mustGoOn ? this.runUntilGoalLasts(first, options, lastingTicks) : usual;
    }
    const run = new SynchronousRun(this.runner, first, options);
    // Most goals stay true, so a run looks for them only between bursts until it has failed.
    const isReached =
      run.runToGoal(this.createSkippingGoal(run, options), within) || this.meetsGoalInPassing(run, isMet);
    return { run, isReached };
  }

  /**
   * Returns a predicate for the goal. When a timer is first about to interrupt a long burst, it also tries the memoised
   * rest of that burst.
   */
  private createSkippingGoal(run: SynchronousRun, options: SynchronousRunOptions) {
    let hasTried = false;
    return (runState: RunState): boolean => {
      if (this.goal.isMet(runState)) return true;
      if (hasTried || run.hasSettled) return false;
      hasTried = true;
      return this.trySkippingToGoal(run, options);
    };
  }

  /**
   * Returns whether the goal is reached after the memoised rest of a run's burst, and if so, moves the run there. The
   * skipped steps count towards the deadline as if timers had interrupted them at the rate so far.
   */
  private trySkippingToGoal(run: SynchronousRun, options: SynchronousRunOptions): boolean {
    const { runState, timeouts } = run;
    const { periods } = run.clocks!;
    const periodsLeft = this.deadlines.within - periods;
    const maxSteps = MAX_BURST_STEPS * Math.min(Math.floor(periodsLeft), DEFAULT_WITHIN);
    const skipped = skipThroughBurst(this.runner, runState, runState.depth + maxSteps);
    const rest = new SynchronousRun(this.runner, skipped, { ...options, zone: undefined });
    // A run begins with a burst that takes no time.
    const bursts = 1 + Math.ceil((skipped.depth - runState.depth) / MAX_BURST_STEPS);
    const within = periodsLeft - bursts * (timeouts === 0 ? 1 : periods / timeouts);
    if (!this.goal.isMet(skipped) && !(within >= 0 && rest.runToGoal(this.goal.isMet, within))) return false;
    run.runState = rest.runState;
    run.hasThinned ||= rest.hasThinned;
    return true;
  }

  private runUntilGoalLasts(first: RunState, options: SynchronousRunOptions, periods: number) {
    const run = new SynchronousRun(this.runner, first, options);
    return {
      run,
      isReached: run.runToGoal(createLastingGoal(run, this.goal, periods), this.deadlines.within + periods),
    };
  }

  /** Returns whether any state of a run meets the goal. That never suffices if the goal must last. */
  private meetsGoalInPassing({ first, runState }: SynchronousRun, isGoal: (runState: RunState) => boolean): boolean {
    return this.deadlines.lasting === 0 && (isGoal(first) || listStatesBetween(first, runState).some(isGoal));
  }

  /** Returns the final result for a run that has missed the goal. */
  private classifyMiss(run: SynchronousRun, options: SynchronousRunOptions): RecoveryOutcome["result"] {
    const { goal } = this;
    if (this.wasUnlucky(run, options)) return "reached";
    if (this.meetsGoalInPassing(run, goal.seemsMet)) return "through a down node";
    // A run that was cut off only after the default deadline still counts as a miss. Otherwise, raising `within` could
    // turn a violation into an undecided result.
    if (run.cutOff === undefined || run.completePeriods >= DEFAULT_WITHIN) return "missed";
    // The run was cut off early. If one of Synod's limits did that, a proof that the run is stuck still shows a miss.
    return run.isAtLimit && tryProveStuck(run, goal.isMet) === "stuck for good" ? "missed" : "undecided";
  }

  /**
   * Returns whether runs with other random numbers reach the goal, both from the start of the run and from its end. The
   * second test shows that the unlucky run has done no lasting harm.
   */
  private wasUnlucky(run: SynchronousRun, options: SynchronousRunOptions): boolean {
    // If timeouts have grown so long that the run could not wait for them, it may only have needed more retries. It is
    // then repeated at least once, with a cap on the timeouts.
    const needsCap = run.discountsBackoff || run.clocks!.isNearOverflow;
    const cap = needsCap ? BACKOFF_CAP_FACTOR * run.clocks!.longestFirstDuration : undefined;
    const affordableRepeats = Math.ceil(REPEAT_STEP_BUDGET / (1 + run.runState.depth - run.first.depth));
    const repeats = Math.max(Math.min(this.countRepeats(run), affordableRepeats), needsCap ? 1 : 0);
    const recoversFrom = (first: RunState, baseOptions: SynchronousRunOptions) => {
      for (let attempt = 1; attempt <= repeats; attempt++)
        if (this.runFrom(first, { ...baseOptions, attempt, cap }).isReached) return true;
      return false;
    };
    return recoversFrom(run.first, options) && recoversFrom(run.runState, {});
  }

  private countRepeats(run: SynchronousRun): number {
    // Luck hardly matters to a run that has not even lasted one timeout.
    if (run.isAtLimit && run.completePeriods < 1) return 0;
    if (run.choices === 0) {
      const mayDependOnDurations = run.clocks!.hasDrawn || run.clocks!.nearMisses > 0;
      return mayDependOnDurations ? REPEATS.durations : 0;
    }
    const stuckProof = tryProveStuck(run, this.goal.isMet);
    if (stuckProof === "stuck for good") return 0;
    return stuckProof === "may recover" && !run.isAtLimit ? REPEATS.promising : REPEATS.choices;
  }
}

/** Returns whether a timer has fired without sending anything, as it does in a node that counts its ticks. */
function hasTicks({ first, runState }: SynchronousRun): boolean {
  const steps = listStatesBetween(first, runState).map(({ taken }) => taken);
  return steps.some((each) => each?.move.event.kind === "timeout" && each.step.sent.length === 0);
}

/** Returns a predicate that checks whether the goal has been true throughout the last `periods` of a run. */
function createLastingGoal(run: SynchronousRun, { isMet }: RecoveryGoal, periods: number) {
  // The predicate is called with ever later states. It remembers the last one, and since when the goal has been true.
  let checked = run.first;
  let since: number | undefined;
  return (runState: RunState): boolean => {
    const now = run.clocks!.periods;
    if (!listStatesBetween(checked, runState).every(isMet)) since = undefined;
    checked = runState;
    if (since === undefined && isMet(runState)) since = now;
    return since !== undefined && now - since >= periods;
  };
}
