/**
 * Executes *shrink candidates*: edited copies of a failing run's steps, which may or may not still fail. An event that
 * is not enabled is replaced by the most similar enabled one or skipped, so removing an event also removes its
 * consequences. A run stops at the first violation.
 *
 * The steps are taken by a walk (walk/walk.ts). The shrinker limits itself by work, not by time.
 */

import type { Event } from "../../modelling/define/event.ts";
import { hasObjects } from "../../modelling/define/host.ts";
import { type EvaluableProperty, isEvaluable, isRecovery, isUnderLoad } from "../../modelling/define/property.ts";
import { hasNodes, type System } from "../../modelling/define/system.ts";
import type { TraceStep } from "../../modelling/trace/replay.ts";
import type { EventSequence } from "../../modelling/trace/replay-to-violation.ts";
import { OBJECT_STEP_COST } from "../../search/engine/costs.ts";
import { RunLivenessChecker, type RunProperty } from "../simulate/checking/liveness.ts";
import { WalkEvaluator } from "../walk/evaluator.ts";
import type { InternedEvent } from "../walk/interned-event.ts";
import { WALK_PRICE } from "../walk/prices.ts";
import { type EnabledWalkStep, StepMatcher } from "../walk/step-matcher.ts";
import { RandomWalk } from "../walk/walk.ts";

/** A step whose event is the walk's interned event object. See `internSteps`. */
export type ShrinkStep = TraceStep;

/**
 * A step of one particular run. `cause` has three cases:
 *
 * - Absent: the step does not come from `linkCauses`, and is no other step's cause.
 * - Present but undefined: it comes from `linkCauses`, and no earlier step sent its message. It may cause later steps.
 * - A step: the one that sent its message.
 */
export interface CausedStep extends ShrinkStep {
  readonly cause?: CausedStep | undefined;
}

/** A property that a single run can violate. */
export type ShrinkableProperty<State> = EvaluableProperty<State> | RunProperty<State>;

/** A run up to the first violation. */
export interface CandidateRun extends Omit<EventSequence, "initial"> {
  readonly violated?: ShrinkableProperty<unknown> | undefined;
}

interface CandidateRunnerOptions {
  /** Which runs to return: only those that violate a property (the default), or any. */
  readonly wants?: "failing" | "any";
  /** Called with an exception that the model throws in a candidate, which is then rejected. The default rethrows it. */
  readonly onException?: ((thrown: unknown) => void) | undefined;
}

/** What happens to a step that is not enabled: with "exact" it is skipped, with "similar" another may replace it. */
type StepMatching = "exact" | "similar";

export const ignoreException = () => {};

function rethrow(thrown: unknown): never {
  throw thrown;
}

/** The work of a step of a candidate (engine/costs.ts). */
export const STEP_WORK = 10;

/** All methods share one walk. Each that executes steps restarts it, and leaves it in the state after the last step. */
export class CandidateRunner {
  readonly walk: RandomWalk<unknown>;
  readonly matcher: StepMatcher;
  /** The index of the initial state in which candidates start. */
  initial: number;
  /** The number of schedules executed. */
  tries = 0;
  /** The number of steps in those schedules, including skipped ones, up to the violation. */
  stepsTried = 0;
  readonly onException: (thrown: unknown) => void;
  private readonly wants: "failing" | "any";
  /** The one object for each step, by event and choice (see `toCanonicalStep`). */
  private readonly canonicalSteps = new Map<Event, ShrinkStep[]>();
  /** For each property, a function that returns its violation in the walk's current state, if there is one. */
  private readonly monitors: readonly (() => Omit<CandidateRun, "steps"> | undefined)[];
  /**
   * Evaluates the `recovers` properties. Each evaluation takes a whole run, so only the last state of a candidate is
   * checked.
   */
  private readonly recoveries: WalkEvaluator<unknown>;

  constructor(
    system: System<unknown>,
    properties: readonly ShrinkableProperty<unknown>[],
    initial: number,
    { wants = "failing", onException = rethrow }: CandidateRunnerOptions = {},
  ) {
    this.walk = new RandomWalk(system);
    this.matcher = new StepMatcher(this.walk);
    this.initial = initial;
    this.wants = wants;
    this.onException = onException;
    this.recoveries = new WalkEvaluator(this.walk, properties.filter(isEvaluable).filter(isRecovery));
    const others = properties.filter((each) => !isRecovery(each));
    this.monitors = others.map((each) =>
      isEvaluable(each) ? this.createStateMonitor(each) : this.createLivenessMonitor(each),
    );
  }

  /** The work of the handlers and observers that have had to run, because no earlier candidate had taken their step. */
  get callWork(): number {
    const { reactions, tables, system } = this.walk;
    const call = hasNodes(system) ? WALK_PRICE.reaction : WALK_PRICE.action;
    return call * reactions + WALK_PRICE.update * tables.updates;
  }

  /** The additional work of those handler calls if the nodes are hosted objects. It is then most of the work. */
  get objectWork(): number {
    const { reactions, system } = this.walk;
    return hasObjects(system) ? OBJECT_STEP_COST * reactions : 0;
  }

  /** Interns the events of the steps, so that equal events are the same object. The other methods require this. */
  internSteps(steps: readonly TraceStep[]): ShrinkStep[] {
    return steps.map(({ event, choice }) => ({ event: this.walk.toMove(event).event, choice }));
  }

  /** Returns the steps taken up to the first violation, or undefined if the run is not wanted. */
  run(steps: Iterable<CausedStep>, matching: StepMatching = "similar"): CandidateRun | undefined {
    const { walk } = this;
    this.tries++;
    walk.start(this.initial);
    const taken: ShrinkStep[] = [];
    // For steps from `linkCauses`, the messages that each has sent in this run. They may differ from the original ones.
    const sent = new Map<ShrinkStep, readonly InternedEvent[]>();
    let failure = this.findViolation();
    for (const step of steps) {
      if (failure !== undefined) break;
      this.stepsTried++;
      const found = step.cause ? this.findCounterpart(step, sent.get(step.cause)) : this.findMatch(step, matching);
      if (found === undefined) continue;
      taken.push(this.toCanonicalStep(found));
      walk.take(...found.place);
      // Any step from `linkCauses` may be the cause of a later one, even if its own `cause` is undefined.
      if ("cause" in step) sent.set(step, walk.sent);
      failure = this.findViolation();
    }
    failure ??= this.findRecoveryViolation();
    return failure !== undefined || this.wants === "any" ? { ...failure, steps: taken } : undefined;
  }

  /** Replays a given run exactly, or else with similar steps in place of those that are not enabled. */
  replay({ initial, steps }: EventSequence): CandidateRun | undefined {
    this.initial = initial;
    const internedSteps = this.internSteps(steps);
    return this.run(internedSteps, "exact") ?? this.run(internedSteps);
  }

  /** Like `run`, but for a schedule that the shrinker has made up, in which the model may throw. */
  tryCandidate(steps: Iterable<CausedStep>, matching: StepMatching = "similar"): CandidateRun | undefined {
    return this.runGuarded(() => this.run(steps, matching));
  }

  /** Returns the result of `work`, or undefined if it throws and `onException` accepts that. */
  runGuarded<Result>(work: () => Result): Result | undefined {
    try {
      return work();
    } catch (thrown) {
      this.onException(thrown);
      return undefined;
    }
  }

  /** Returns the violation in the walk's current state, if there is one. */
  findViolation(): Omit<CandidateRun, "steps"> | undefined {
    for (const monitor of this.monitors) {
      const failure = monitor();
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /**
   * Returns the violation of a `recovers` property in the current state, if any. Its fault-free runs count as the
   * number of steps that would take as long, so every limit on steps covers them.
   */
  private findRecoveryViolation(): Omit<CandidateRun, "steps"> | undefined {
    const { recoveries: evaluator } = this;
    const before = evaluator.faultFreeWork;
    const failing = evaluator.recoveries.find((status) => evaluator.failsToRecover(status));
    this.stepsTried += Math.ceil((evaluator.faultFreeWork - before) / STEP_WORK);
    // A property may let various sets of nodes stay down, and normally tries each set. Under load, that is too slow to
    // repeat for every candidate. In the property's tally, `continuations` (fault-free-tally.ts), `failingPick` is the
    // index of the set that has just failed. Copying it to `pick` makes later evaluations try only that set.
    if (failing && isUnderLoad(failing.property)) failing.continuations.pick = failing.continuations.failingPick;
    return failing && { violated: failing.property };
  }

  /** Executes steps, which must be enabled. Returns the steps enabled just before and just after the last one. */
  listEnabledAfter(steps: readonly ShrinkStep[]): {
    readonly before: readonly ShrinkStep[];
    readonly now: readonly ShrinkStep[];
  } {
    const { walk } = this;
    const enabled = () => this.matcher.listEnabled(() => true).map((each) => this.toCanonicalStep(each));
    walk.start(this.initial);
    let before: ShrinkStep[] = [];
    for (const [at, step] of steps.entries()) {
      if (at === steps.length - 1) before = enabled();
      walk.repeat(step);
    }
    return { before, now: enabled() };
  }

  /** Executes steps, which must be enabled. Returns for each the outcomes that it could have had, itself included. */
  collectOutcomes(steps: readonly ShrinkStep[]): ShrinkStep[][] {
    const { walk } = this;
    walk.start(this.initial);
    return steps.map((step) => {
      // `plain` is the event without its outcome, such as the values that it has chosen.
      const { plain } = walk.toMove(step.event);
      const outcomes = this.matcher.listEnabled((event) => walk.toMove(event).plain === plain, step.event);
      walk.repeat(step);
      return outcomes.map((each) => this.toCanonicalStep(each));
    });
  }

  /** Executes steps, which must be enabled. Returns copies that are linked to their causes. */
  linkCauses(steps: readonly ShrinkStep[]): readonly CausedStep[] {
    const { walk } = this;
    // For each message in flight, the steps that have sent a copy of it, oldest first.
    const senders = new Map<InternedEvent, CausedStep[]>();
    walk.start(this.initial);
    return steps.map((step) => {
      walk.repeat(step);
      const caused = { ...step, cause: senders.get(walk.last!)?.shift() };
      for (const delivery of walk.sent) senders.getOrInsert(delivery, []).push(caused);
      return caused;
    });
  }

  private toCanonicalStep({ event, choice }: EnabledWalkStep): ShrinkStep {
    // Equal steps must be one object. The causal order, and thus a saved failure's name, relies on it.
    const steps = this.canonicalSteps.getOrInsert(event, []);
    steps[choice] ??= { event, choice };
    return steps[choice];
  }

  private findMatch(step: ShrinkStep, matching: StepMatching): EnabledWalkStep | undefined {
    const exact = this.matcher.findExact(step);
    if (exact !== undefined || matching === "exact") return exact;
    return this.matcher.findMostSimilar(step);
  }

  /**
   * Finds the delivery that corresponds to a step, preferably among the messages that its cause has `sent` in this run.
   * For example, once an earlier request is removed, a proposal for slot 3 becomes one for slot 2, and a message for
   * slot 3 belongs to another request.
   */
  private findCounterpart(step: ShrinkStep, sent: readonly InternedEvent[] = []): EnabledWalkStep | undefined {
    if (sent.length === 0 || sent.includes(this.walk.toMove(step.event).plain)) return this.matcher.findExact(step);
    return (
      this.matcher.findMostSimilar(step, (other) => sent.some(({ event }) => event === other)) ??
      this.matcher.findExact(step)
    );
  }

  private createStateMonitor(property: EvaluableProperty<unknown>) {
    const evaluator = new WalkEvaluator(this.walk, [property]);
    const failure = { violated: property };
    return () => {
      // The evaluator remembers a violation as `isDecided`, which must not carry over from an earlier candidate.
      evaluator.reset();
      evaluator.evaluate();
      return evaluator.properties[0]!.isDecided ? failure : undefined;
    };
  }

  private createLivenessMonitor(property: RunProperty<unknown>) {
    const progress = new RunLivenessChecker(this.walk, [property]);
    return () => {
      progress.reset();
      const [broken] = progress.checkState();
      return broken && { violated: property, loop: broken.loop };
    };
  }
}
