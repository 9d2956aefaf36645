/**
 * Collects and shrinks the violations that random runs or decision diagrams have found during a check. Unlike those of
 * a breadth-first search, their traces need not be shortest. Each trace is first shrunk quickly, and the first
 * violation is then announced to `onViolation`. The costly passes of the shrinker run only if they can still make a
 * difference.
 *
 * A violation is *accepted* once it counts towards the result.
 */

import { WorkAllowance } from "../base/allowance.ts";
import { type Checkable, requireProperty } from "../modelling/define/model.ts";
import { attachTrace, ModelError, ThrownAfter } from "../modelling/trace/exception.ts";
import { shrinkException } from "../random/shrink/exception.ts";
import {
  DEFAULT_SHRINK_WORK,
  type Failure,
  type InternalShrinkOptions,
  type ShrinkEffort,
  shrinkRun,
  toCounterexample,
} from "../random/shrink/shrink.ts";
import type { NamedRunFailure } from "../random/simulate/executor.ts";
import { resolveSchedule } from "../random/walk/resolve-schedule.ts";
import { reproduceViolation } from "../search/analysis/counterexample.ts";
import type { SearchFindings } from "../search/analysis/findings.ts";
import { reviseResult } from "../search/analysis/revise-result.ts";
import type { Counterexample, PropertyResult } from "../verdict/result.ts";
import type { CheckContext } from "./context.ts";
import type { CheckOptions } from "./options.ts";

/** The effort that makes a trace fit to be shown, which usually takes a fraction of a second. */
const QUICK_EFFORT: ShrinkEffort = { isQuick: true };
/** The full effort. It limits the shrinker's own search, since the check's search has already covered more. */
const FULL_EFFORT: ShrinkEffort = { maxStates: 1000 };
/** Shrinking gets this many seconds even if the check has reached its time limit or was interrupted. */
const GRACE_SECONDS = 1;

/** An error in the shrinker must not replace a violation. */
const ignore = () => undefined;

/** A counterexample, and how much effort has gone into shrinking it. */
interface ShrunkViolation {
  readonly counterexample: Counterexample;
  readonly isShortest: boolean;
  readonly effort: ShrinkEffort;
}

export type ViolationListener = NonNullable<CheckOptions["onViolation"]>;

export class Violations<State> {
  /** The accepted violations, by the name of their property. */
  private readonly accepted = new Map<string, ShrunkViolation>();
  private readonly model: Checkable<State>;
  private readonly context: CheckContext;
  /** Undefined once a violation has been announced. */
  private onViolation: ViolationListener | undefined;

  constructor(model: Checkable<State>, context: CheckContext, onViolation: ViolationListener | undefined) {
    this.model = model;
    this.context = context;
    this.onViolation = onViolation;
  }

  get isEmpty(): boolean {
    return this.accepted.size === 0;
  }

  /** Whether a listener is still waiting for the first violation. */
  get wantsPreview(): boolean {
    return this.onViolation !== undefined;
  }

  /** The number of steps in the longest trace. */
  get length(): number {
    return Math.max(...this.accepted.values().map(({ counterexample }) => counterexample.steps.length));
  }

  /** Whether a trace is an infinite run, which no search could prove shortest. */
  get hasLoop(): boolean {
    return this.accepted.values().some(({ counterexample }) => counterexample.loop !== undefined);
  }

  /** Converts the schedule of a failing random run into a sequence of events. */
  toFailure({ property, schedule, loop }: NamedRunFailure): Failure {
    return { property, ...resolveSchedule(this.model.system.fresh(), schedule), loop };
  }

  /** Announces a failure that does not count yet, because a worker has found it ahead of its turn. */
  async preview(failure: Failure): Promise<void> {
    this.announce(await this.shrinkQuickly(failure), true);
  }

  /** Adds the failures that end the check. Throws SYN023 if one of them does not reproduce. */
  async accept(failures: readonly Failure[]): Promise<void> {
    for (const failure of failures) this.accepted.set(failure.property, await this.shrinkQuickly(failure));
    const last = this.accepted.get(failures.at(-1)?.property ?? "");
    if (last !== undefined) this.announce(last, false);
  }

  private announce({ counterexample }: ShrunkViolation, isAhead: boolean): void {
    this.onViolation?.(counterexample, isAhead);
    this.onViolation = undefined;
  }

  /** Runs the costly passes on all traces, unless that has been done. */
  async shrink(): Promise<void> {
    for (const [name, known] of this.accepted) this.accepted.set(name, await this.shrinkThoroughly(known));
  }

  /**
   * Adds the missing violations to some findings, and shrinks every trace that may not be shortest. If some violations
   * have been accepted, the report shows only those, so any others are shrunk only quickly.
   */
  async addTo(findings: SearchFindings, failures: readonly NamedRunFailure[] = []): Promise<SearchFindings> {
    const properties = await Array.fromAsync(findings.properties, async (result) => {
      const known = await this.findBestTrace(result, failures);
      if (known === undefined) return result;
      const isShown = this.isEmpty || this.accepted.has(result.name);
      const { counterexample, isShortest } = isShown ? await this.shrinkThoroughly(known) : known;
      return reviseResult(result, { status: "violated", counterexample, ...(!isShortest && { isShortest }) });
    });
    return { ...findings, properties };
  }

  /** Returns the trace that is to replace a result, if there is one. */
  private async findBestTrace(
    result: PropertyResult,
    failures: readonly NamedRunFailure[],
  ): Promise<ShrunkViolation | undefined> {
    const { name, status, counterexample, isShortest } = result;
    // Keep a result that has held, or whose trace is already a shortest one.
    if (status !== "unknown" && isShortest !== false) return undefined;
    if (this.accepted.has(name)) return this.accepted.get(name);
    const randomFailure = failures.find(({ property }) => property === name);
    const failure = counterexample ?? (randomFailure && this.toFailure(randomFailure));
    return failure && (await this.shrinkQuickly(failure));
  }

  private async shrinkQuickly(failure: Failure): Promise<ShrunkViolation> {
    const { model } = this;
    const shrunk = await this.tryShrink(failure, QUICK_EFFORT);
    if (shrunk !== undefined) return shrunk;
    const counterexample = reproduceViolation(model.system.fresh(), requireProperty(model, failure.property), failure);
    return { counterexample, isShortest: false, effort: QUICK_EFFORT };
  }

  private async shrinkThoroughly(known: ShrunkViolation): Promise<ShrunkViolation> {
    if (known.isShortest || known.effort === FULL_EFFORT) return known;
    const found = (await this.tryShrink(known.counterexample, FULL_EFFORT)) ?? known;
    // A trace that has been announced is not exchanged for another one of the same length.
    const { counterexample } = found.counterexample.steps.length < known.counterexample.steps.length ? found : known;
    return { counterexample, isShortest: found.isShortest, effort: FULL_EFFORT };
  }

  private async tryShrink(failure: Failure, effort: ShrinkEffort): Promise<ShrunkViolation | undefined> {
    const options = { ...effort, ...getShrinkLimits(this.context) };
    const found = await shrinkRun(this.model, failure, options, ignore).catch(ignore);
    return found && { counterexample: toCounterexample(found), isShortest: found.isShortest, effort };
  }
}

/** Attaches a trace to an exception of the model, and shrinks it unless it comes from a breadth-first search. */
export async function attachShortTrace<State>(
  model: Checkable<State>,
  thrown: unknown,
  context: CheckContext,
): Promise<unknown> {
  const error = attachTrace(model, thrown);
  if (!(error instanceof ModelError && thrown instanceof ThrownAfter && thrown.mayHaveDetours)) return error;
  return await shrinkException(model, error, { ...FULL_EFFORT, ...getShrinkLimits(context) });
}

/** Returns the limits for shrinking that starts now. */
function getShrinkLimits(context: CheckContext): InternalShrinkOptions {
  const { signal } = context;
  const allowance = new WorkAllowance(DEFAULT_SHRINK_WORK);
  if (context.checkDeadline() === "interrupted") return { time: GRACE_SECONDS, allowance };
  return { time: Math.max(GRACE_SECONDS, context.getLimits().time), allowance, signal };
}
