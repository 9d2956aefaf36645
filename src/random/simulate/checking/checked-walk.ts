/**
 * Checks the properties of a model during random runs. It wraps the walk (walk/walk.ts). The strategies only pick the
 * steps and pass them to `take`, so they cannot affect a verdict.
 *
 * Invariants, step properties, witnesses and liveness are checked after every step. Two costly checks are only sampled:
 * the audit, which repeats computations to detect impure code, and `recovers` properties, each evaluation of which
 * makes a fault-free run from the current state.
 */

import { performance } from "node:perf_hooks";
import { dedupe } from "../../../base/lists.ts";
import { LoopAbandoned, runWithPolling } from "../../../base/long-work.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { createWarning, type Warning } from "../../../base/warning.ts";
import { listDeferredWork } from "../../../modelling/define/deferred-reports.ts";
import { ALL_MEMBERS } from "../../../modelling/define/evaluate.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import {
  type EvaluableProperty,
  hasSeveralDownSets,
  isEvaluable,
  isUnderLoad,
} from "../../../modelling/define/property.ts";
import type { StoppedTimer } from "../../../modelling/define/system.ts";
import type { DeferredWork } from "../../../modelling/values/deferred/deferred-work.ts";
import { describeTimeStops, listUnacceptedTimeStops } from "../../../search/analysis/false-passes.ts";
import type { SampledProperty } from "../../../search/analysis/findings.ts";
import { type AuditRate, WalkAudit } from "../../walk/audit.ts";
import { WalkEvaluator, type WalkPropertyStatus } from "../../walk/evaluator.ts";
import { getCallPrice, WALK_PRICE } from "../../walk/prices.ts";
import { toValues, type WalkStep } from "../../walk/step.ts";
import {
  type CellMigration,
  copyPosition,
  RandomWalk,
  type Schedule,
  toSchedule,
  type WalkPosition,
} from "../../walk/walk.ts";
import { isRunProperty, RunLivenessChecker, type WaitStartDepths, type WalkViolation } from "./liveness.ts";
import { type MeasuredStrings, ObserverMeter } from "./meter.ts";
import { ModelTime } from "./model-time.ts";
import { ALLOWANCE, LoadSampler, RecoverySampler } from "./sampling.ts";

export type WalkSubject<State> = Pick<Checkable<State>, "system" | "properties" | "runs" | "definedAt">;

/**
 * Why a run stopped: no step could change the state, it hit the depth limit, it found a violation, or `isOver` fired.
 */
export type RandomRunEnd = "finished" | "cut" | "violated" | "left";

/**
 * How much a run gets of the sampled checks. `reduced` gives `recovers` far fewer fault-free steps, since the simulator
 * makes its own fault-free runs. `unaudited` does that too, and leaves the audit to other runs.
 */
export type SampledCheckLevel = "usual" | "reduced" | "unaudited";

/** A checked state from which a run can continue. */
export interface Checkpoint extends WalkPosition {
  /**
   * The run's progress up to this state: since when each liveness goal has been pending, what the meter has counted,
   * and which properties are already violated.
   */
  readonly waits: WaitStartDepths;
  readonly counted: MeasuredStrings;
  readonly violated: readonly EvaluableProperty<never>[];
}

export interface WalkCallbacks<State> {
  /** Called with the properties that the run has just violated. Returning true ends the run. */
  onViolation(violations: readonly WalkViolation<State>[]): boolean;
  /** Called in every state. */
  readonly watch?: ((walk: RandomWalk<unknown>) => void) | undefined;
  /** Called after every step. Returning true abandons the run. */
  readonly isOver?: (() => boolean) | undefined;
  /** Like `isOver`, but called during a long fault-free run, and only a few times per second. */
  readonly mustStop?: (() => boolean) | undefined;
  /** When the thread began its runs, by `performance.now`, if that was before this walk. */
  readonly since?: number | undefined;
}

/**
 * A limit may interrupt a fault-free run. That leaves its property undecided only if the run was suspiciously long: it
 * has taken this many milliseconds, and this share of all the time before it.
 */
const LONG_FAULT_FREE_RUN = { milliseconds: 1000, share: 0.25 };
const UNFINISHED_REASON =
  "one fault-free run took much of the time without reaching the goal; allow more time, or shorten the longest timeout";

/** How long the evaluations of other properties may go on after a limit. */
const GRACE_MILLISECONDS = 500;

/**
 * The limits of `sampleInitialStates`: the number of states, the sets of down nodes (nodes that stay crashed during the
 * fault-free run) for each state, and the fault-free steps after which no further sets are tried.
 */
const INITIAL_SAMPLE_LIMITS = { states: 256, sets: 16, steps: 100 };

export class CheckedWalk<State> {
  readonly walk: RandomWalk<State>;
  readonly evaluator: WalkEvaluator<State>;
  readonly liveness: RunLivenessChecker<State>;
  readonly time: ModelTime;
  readonly meter: ObserverMeter;
  /** What the meter has counted in the current run. */
  counted: MeasuredStrings;
  /** The number of steps in all runs. */
  steps = 0;
  /** The steps that have changed nothing since the run started or resumed. */
  stutters = 0;
  /** Why the run must not go on, if that is so. */
  end: "violated" | "left" | undefined;
  /** The invariants and step properties that the current run has violated without ending. */
  violated: readonly EvaluableProperty<State>[] = [];
  /** For each `recovers` property, the first run that has left it undecided. */
  readonly undecided = new Map<EvaluableProperty<State>, Schedule>();
  /** They pick the states in which to try `recovers`: without further clients, and with them (`steadyLoad`). */
  private sampler = new RecoverySampler(0);
  private loadSampler = new LoadSampler(0);
  readonly audit: WalkAudit | undefined;
  private readonly startedAt: number;
  /** When a slow property first noticed a limit. */
  private overdueSince: number | undefined;
  readonly definedAt: WalkSubject<State>["definedAt"];
  /** Whether the audit is sparse, because the same functions have been examined with other parameters. */
  readonly isSparse: boolean;
  private readonly callbacks: WalkCallbacks<State>;

  /**
   * Pass "none" for `audit` only if every failure will be confirmed elsewhere, and the absence of failures claims
   * nothing.
   */
  constructor(
    { system, properties, definedAt }: WalkSubject<State>,
    callbacks: WalkCallbacks<State>,
    audit: AuditRate | "none",
  ) {
    // A single run cannot decide `possible`, which depends on all possible futures.
    const evaluable = properties.filter(isEvaluable);
    this.callbacks = callbacks;
    this.definedAt = definedAt;
    this.isSparse = audit === "sparse";
    this.startedAt = callbacks.since ?? performance.now();
    this.audit = audit === "none" ? undefined : new WalkAudit(system, evaluable, audit);
    this.walk = new RandomWalk(system.fresh("uncached"), this.audit);
    this.meter = new ObserverMeter(system.components);
    this.time = new ModelTime(this.walk);
    this.evaluator = new WalkEvaluator(this.walk, evaluable, this.audit);
    this.liveness = new RunLivenessChecker(this.walk, properties.filter(isRunProperty));
  }

  /** An estimate of the microseconds spent so far. It is computed from counts, and so is the same on any machine. */
  get work(): number {
    const { reactions } = this.walk;
    const { updates } = this.walk.tables;
    const { evaluations, faultFreeWork } = this.evaluator;
    return (
      WALK_PRICE.step * this.steps +
      getCallPrice(this.walk.system) * reactions +
      WALK_PRICE.evaluation * evaluations +
      WALK_PRICE.update * updates +
      faultFreeWork
    );
  }

  /** Resets the samplers, so that the sampled checks of the next run do not depend on earlier runs. */
  beginSample(offset: number, checks: SampledCheckLevel = "usual"): void {
    const allowance = checks === "usual" ? ALLOWANCE.usual : ALLOWANCE.besideSimulator;
    this.sampler = new RecoverySampler(offset, allowance);
    this.loadSampler = new LoadSampler(offset, allowance);
    if (this.audit !== undefined) this.audit.isPaused = checks === "unaudited";
  }

  /**
   * Evaluates the `recovers` properties in the current state, or only those of one sampler, unless the run has ended.
   * `pick` selects one set of down nodes. Without it, all sets are tried.
   */
  sampleRecoveries(pick?: number, only?: RecoverySampler): void {
    const { evaluator } = this;
    for (const status of evaluator.recoveries) {
      const { property, continuations: tally } = status;
      const sampler = isUnderLoad(property) ? this.loadSampler : this.sampler;
      if (only !== undefined && sampler !== only) continue;
      if (this.end !== undefined || this.violated.includes(property)) continue;
      // The tally is the channel to the property's fault-free runs. They read `pick`, and set `steps` and `undecided`.
      const stepsBefore = tally.steps;
      tally.pick = hasSeveralDownSets(property) ? pick : undefined;
      const fails = this.failsToRecover(status);
      if (tally.undecided !== undefined) this.undecided.getOrInsertComputed(property, () => toSchedule(this.walk));
      sampler.charge(tally.steps - stepsBefore);
      if (!fails) continue;
      this.violated = [...this.violated, property];
      if (this.callbacks.onViolation([{ property }])) this.end = "violated";
    }
  }

  /**
   * Evaluates the `recovers` properties in the initial states, which no random sample should miss. `offset` varies the
   * down nodes.
   */
  sampleInitialStates(offset: number): void {
    const { evaluator, walk } = this;
    const { length } = walk.system.initial;
    if (evaluator.recoveries.length === 0) return;
    const sets = evaluator.recoveries.some(({ property }) => hasSeveralDownSets(property))
      ? INITIAL_SAMPLE_LIMITS.sets
      : 1;
    const stepLimit = evaluator.recoverySteps + INITIAL_SAMPLE_LIMITS.steps;
    const stateCount = Math.min(length, INITIAL_SAMPLE_LIMITS.states);
    for (let nth = 0; nth < stateCount && this.end === undefined; nth++) {
      this.start((offset + nth) % length);
      this.sampleRecoveries(offset);
      // Try further sets of down nodes while steps are left, but not for the costly properties under load.
      for (let set = 1; set < sets && evaluator.recoverySteps < stepLimit; set++)
        this.sampleRecoveries(offset + set, this.sampler);
    }
  }

  /** Computes the steps of all timers and actions, so that a faulty guard throws its exception. */
  tryTimersAndActions(): void {
    const { walk } = this;
    walk.someMove(({ event: { kind } }, group, index) => {
      if (kind === "timeout" || kind === "act") walk.getStep(group, index);
    });
  }

  /** Runs an evaluation. Throws `LoopAbandoned` if a limit is reached during its fault-free runs. */
  runWithinLimits<Result>(evaluate: () => Result): Result {
    const poll = () => {
      if (this.callbacks.mustStop?.()) throw new LoopAbandoned();
    };
    return runWithPolling(poll, evaluate);
  }

  /** Ends a slow evaluation soon after a limit. The evaluator then leaves its property undecided. */
  private readonly pollInProperty = (): void => {
    if (!this.callbacks.mustStop?.()) return;
    this.overdueSince ??= performance.now();
    if (performance.now() - this.overdueSince > GRACE_MILLISECONDS) throw new LoopAbandoned();
  };

  private failsToRecover(status: WalkPropertyStatus<State>): boolean {
    const startedAt = performance.now();
    try {
      return this.runWithinLimits(() => this.evaluator.failsToRecover(status));
    } catch (thrown) {
      if (!(thrown instanceof LoopAbandoned)) throw thrown;
      this.end = "left";
      // Running out of time is the normal end of some simulations, and must not hide a run that never recovers.
      const elapsed = performance.now() - startedAt;
      const timeBefore = startedAt - this.startedAt;
      const wasLong = elapsed > Math.max(LONG_FAULT_FREE_RUN.milliseconds, LONG_FAULT_FREE_RUN.share * timeBefore);
      if (wasLong) status.continuations.undecided ??= UNFINISHED_REASON;
      return false;
    }
  }

  /** Begins a run in the initial state with this index, and checks that state. */
  start(initial: number): void {
    this.end = undefined;
    this.stutters = 0;
    this.violated = [];
    this.counted = undefined;
    this.walk.start(initial);
    this.check();
  }

  resume(checkpoint: Checkpoint): void {
    this.end = undefined;
    this.stutters = 0;
    this.violated = checkpoint.violated as readonly EvaluableProperty<State>[];
    this.counted = checkpoint.counted;
    this.walk.resume(checkpoint);
    this.liveness.resume(checkpoint.waits);
  }

  /** Takes the step of a pending event, and checks the step and the new state. */
  take(group: number, index: number, step: WalkStep = this.walk.getStep(group, index)!): void {
    this.walk.take(group, index, step);
    this.steps++;
    this.counted = this.meter.measureStep(this.counted, step);
    if (!this.walk.hasChanged) this.stutters++;
    this.time.recordStep();
    this.check();
    if (this.end === undefined && this.callbacks.isOver?.()) this.end = "left";
  }

  /** Checks the current state and the step into it. Sets `end` if a violation ends the run. */
  private check(): void {
    const { walk, evaluator, callbacks } = this;
    callbacks.watch?.(walk);
    const violated = runWithPolling(this.pollInProperty, () => evaluator.evaluate(this.violated));
    // Checking liveness computes the pending steps, and one that throws because of a violation must not hide it.
    const violations =
      violated.length === 0 ? this.liveness.checkState() : (tryOrUndefined(() => this.liveness.checkState()) ?? []);
    if (violated.length > 0) this.violated = [...this.violated, ...violated];
    for (const property of violated) violations.push({ property });
    if (violations.length > 0 && callbacks.onViolation(violations)) this.end = "violated";
    if (evaluator.recoveries.length === 0) return;
    for (const each of [this.sampler, this.loadSampler])
      if (each.shouldSample(walk.last)) this.sampleRecoveries(each.drawNextPick(), each);
  }

  /** Resets all properties to undecided. */
  resetProperties(): void {
    this.evaluator.reset();
    this.liveness.reset();
  }

  /** Frees all memoised results. The current run can go on, but only its later cycles are noticed. */
  clearCaches(): CellMigration {
    const position = copyPosition(this.walk);
    const migrate = this.walk.resetTables();
    this.walk.resume({ ...position, cells: position.cells.map(migrate) });
    this.evaluator.clearCaches();
    this.liveness.clearCaches();
    return migrate;
  }

  /** Returns the timers that only the timeout budget may have kept from firing, as far as the audit's sample shows. */
  listStoppedTimers(): readonly StoppedTimer[] {
    const { audit, walk } = this;
    const last = toValues(walk.hasStarted ? walk.cells : walk.getInitialCells(0));
    const listSeenValues = (component: number) => [last[component], ...(audit?.listSeenValues(component) ?? [])];
    return walk.system.fresh().stoppedTimers?.(listSeenValues) ?? [];
  }

  get deferred(): DeferredWork[] {
    const properties = this.evaluator.properties.map(({ property }) => property);
    return listDeferredWork(this.walk.system, properties);
  }

  /** Returns a warning if the runs so far may have passed only because a receiver has deferred a message. */
  warnOfLeftMessages(): readonly Warning[] {
    const checksProgress = this.liveness.monitors.length + this.evaluator.recoveries.length > 0;
    return this.walk.system.warnOfLeftMessages?.(checksProgress) ?? [];
  }

  /**
   * Returns a warning for each bound that has stopped time, and so may have hidden a violation from the runs so far.
   * With `hasPredicate`, the caller judges the runs too, and only the system's `time.upTo` can accept a bound for that.
   */
  warnOfTimeStops({ hasPredicate = false } = {}): Warning[] {
    const { system } = this.walk;
    const undecided = this.evaluator.properties.filter(
      ({ property, isDecided }) => !isDecided && property.kind !== "sometimes",
    );
    const open = [...undecided, ...this.liveness.monitors].map(({ property }) => property);
    const bounds = (hasPredicate ? [undefined] : open).flatMap((property) => listUnacceptedTimeStops(system, property));
    return dedupe(bounds).map((bound) => createWarning("bound-stops-time", [bound], describeTimeStops([bound])));
  }

  /** Returns the witnesses and the unviolated properties, each with the last state and some earlier evaluations. */
  collectSamples(): SampledProperty<State>[] {
    const last = { span: ALL_MEMBERS, ends: [this.walk.cells] };
    const listExamples = (status: WalkPropertyStatus<State> | undefined) =>
      [last, ...(this.isSparse ? [] : (status?.examples ?? []))].map(({ span, ends }) => ({
        span,
        ends: ends.map(toValues),
      }));
    return [
      ...this.evaluator.properties
        .filter(({ property, isDecided }) => !isDecided || property.kind === "sometimes")
        .filter(({ continuations }) => !continuations.hasGivenUp)
        .map((status) => ({ property: status.property, sample: listExamples(status) })),
      ...this.liveness.monitors.map(({ property, evaluator }) => ({
        property,
        sample: listExamples(evaluator.properties[0]),
      })),
    ];
  }
}
