/**
 * Executes a run once more, to learn which handlers each step calls and what they print. The replay that decides the
 * verdict cannot provide this, because it repeats some calls and takes others from a cache. That replay has also
 * reported any exception, so exceptions are ignored here.
 *
 * Computing one step may call handlers several times, for example once for each option of `choose`. Each call is
 * recorded as an attempt, and only the attempts that belong to the step as it was taken are kept.
 */

import { groupBy } from "../../base/lists.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import type { NodeReaction } from "../actors/reaction.ts";
import {
  ALL_MEMBERS,
  evaluateSpan,
  explainMissingGoal,
  isExempt,
  isGoal,
  isReached,
  isTriggered,
} from "../define/evaluate.ts";
import { createFilterForEvent, type Event, unwrapInterrupted } from "../define/event.ts";
import { isEvaluable, isLiveness, type Property } from "../define/property.ts";
import type { Effect, Group, System } from "../define/system.ts";
import { type HandlerCall, interceptHandlers } from "../values/purity/handler-calls.ts";
import { mapParts, sameValue } from "../values/value.ts";
import { divertConsole, truncateOutput } from "./console-output.ts";
import { applyEffect, computeEventEffects, createStepViews, getInitialValues, type StateVector } from "./interpret.ts";
import type { TraceStep } from "./replay.ts";
import type { EventSequence } from "./replay-to-violation.ts";

export interface StepExecution {
  readonly calls: readonly HandlerCall[];
  /** The output of the step, followed by that of the property in the resulting state. */
  readonly printed: readonly string[];
}

interface HandlerAttempt extends HandlerCall {
  hasThrown: boolean;
  /** An action of a transition system has none of these fields. */
  reaction: Partial<NodeReaction>;
}

/** A printed line, and the handler call that printed it. Guards, observers and properties print outside any call. */
type PrintedLine = { readonly text: string; readonly attempt: HandlerAttempt | undefined };

/**
 * Returns the handler calls and output of each step, indexed by step number, with the initial state at 0. The result
 * ends at a step that throws or is disabled.
 */
export function recordExecutions(system: System<unknown>, property: Property<unknown> | undefined, run: EventSequence) {
  if (system.initial[run.initial] === undefined) return [];
  const recorder = new ExecutionRecorder();
  const restore = divertConsole(recorder.print);
  try {
    // A trusting system does not audit handlers, which would call them again.
    const trusting = system.fresh("trusting");
    const capturePropertyOutput = (before: StateVector | undefined, after: StateVector | undefined) => {
      if (property === undefined || after === undefined) return [];
      const { lines } = recorder.record(() => callPropertyFunctions(trusting, property, before, after));
      return lines.filter(({ attempt }) => attempt === undefined).map(({ text }) => `${property.name}: ${text}`);
    };
    let state = getInitialValues(trusting, run.initial);
    const executions: StepExecution[] = [{ calls: [], printed: capturePropertyOutput(undefined, state) }];
    for (const step of run.steps) {
      const { calls, printed, after } = executeStep(trusting, state, step, recorder);
      executions.push({ calls, printed: [...printed, ...capturePropertyOutput(state, after)] });
      if (after === undefined) break;
      state = after;
    }
    const afterwards = captureOutputBeforeThrow(trusting, property, state, recorder);
    return executions.map(({ calls, printed }, at) => ({
      calls,
      printed: truncateOutput(at === executions.length - 1 ? [...printed, ...afterwards] : printed),
    }));
  } finally {
    restore();
  }
}

/**
 * Evaluates the property in the last state, and returns the output of a handler that throws during that evaluation.
 * That can happen in the fault-free run of `recovers`, which has thousands of steps, so all other output is dropped.
 */
function captureOutputBeforeThrow(
  system: System<unknown>,
  property: Property<unknown> | undefined,
  end: StateVector,
  recorder: ExecutionRecorder,
): string[] {
  if (property?.kind !== "always") return [];
  const { lines, attempts } = recorder.record(() =>
    evaluateSpan(property, ALL_MEMBERS, createStepViews(system, end, end)),
  );
  const failed = attempts.find(({ hasThrown }) => hasThrown);
  if (failed === undefined) return [];
  return lines.filter(({ attempt }) => attempt === failed).map(({ text }) => `later, ${failed.what}: ${text}`);
}

/**
 * Collects the output and the handler calls of one `record` at a time. The caller diverts the console to `print`, which
 * attributes each line to the handler that is `running` at that moment.
 */
class ExecutionRecorder {
  private lines: PrintedLine[] = [];
  private running: HandlerAttempt | undefined;

  readonly print = (text: string): void => void this.lines.push({ text, attempt: this.running });

  /** Calls `run`, and returns its result with the printed lines and handler calls. There is no result if it throws. */
  record<Result>(run: () => Result) {
    this.lines = [];
    const attempts: HandlerAttempt[] = [];
    const result = tryOrUndefined(() => interceptHandlers((call) => this.runAttempt(call, attempts), run));
    return { result, lines: this.lines, attempts };
  }

  private runAttempt<Result>(call: HandlerCall<Result>, attempts: HandlerAttempt[]): Result {
    const outer = this.running;
    // `hasThrown` is cleared when the call returns.
    const attempt: HandlerAttempt = { ...call, hasThrown: true, reaction: {} };
    attempts.push(attempt);
    this.running = attempt;
    try {
      const result = call.run();
      attempt.hasThrown = false;
      attempt.reaction = Object(result);
      return result;
    } finally {
      this.running = outer;
    }
  }
}

function executeStep(
  system: System<unknown>,
  before: StateVector,
  { event, choice }: TraceStep,
  recorder: ExecutionRecorder,
) {
  // A handler's result is cached by the identity of its node's state, which an earlier step may have left as it is.
  // Shallow copies of the nodes' states force the handlers to run again.
  const copy = before.map((value, at) =>
    system.components[at]?.definition === undefined ? value : mapParts(value as object, (part) => part),
  );
  const { result, lines, attempts } = recorder.record(() => {
    const effect = computeEventEffects(restrictInterruptions(system, event), copy, event)[choice];
    return effect && { effect, after: applyEffect(effect, before) };
  });
  const calls = selectTakenAttempts(attempts, event, result?.effect);
  const stepLines = lines.filter(({ attempt }) => attempt === undefined || calls.includes(attempt));
  return { calls, printed: stepLines.map(({ text }) => text), after: result?.after };
}

/**
 * Returns a system whose crashes interrupt only the given event. A crash would otherwise run every possible handler.
 */
function restrictInterruptions(system: System<unknown>, event: Event): System<unknown> {
  const isCause = createFilterForEvent(unwrapInterrupted(event));
  const within = (interrupted: Event | undefined) => interrupted === undefined || isCause(interrupted);
  const narrowGroup = (group: Group): Group => ({
    ...group,
    expand: (values, filter) => group.expand(values, filter && Object.assign(filter, { within })),
  });
  return { ...system, groups: system.groups.map(narrowGroup) };
}

/**
 * Returns one attempt for each handler: the one that belongs to the step as it was taken. A handler may also have run
 * for the options that were not chosen, and for the other outcomes of a crash.
 */
function selectTakenAttempts(
  attempts: readonly HandlerAttempt[],
  event: Event,
  effect: Effect | undefined,
): HandlerAttempt[] {
  const { chose = [] } = unwrapInterrupted(event);
  // The new state of the node is the very object that this attempt has returned.
  const isWritten = ({ reaction }: HandlerAttempt) => effect?.writes.some(([, value]) => value === reaction.local);
  // In its calls of `choose`, this attempt has taken the options that the event names.
  const isChosen = ({ reaction }: HandlerAttempt) =>
    chose.every((option, at) => sameValue(option, reaction.requests?.choices?.[at]?.taken?.[0]));
  return groupBy(attempts, ({ what }) => what).flatMap((all) => {
    const likely = all.some(isChosen) ? all.filter(isChosen) : all;
    return all.find(({ hasThrown }) => hasThrown) ?? likely.find(isWritten) ?? likely.slice(0, 1);
  });
}

/** Calls the functions of a property on one state or step, without making the runs that it may need for a verdict. */
function callPropertyFunctions(
  system: System<unknown>,
  property: Property<unknown>,
  before: StateVector | undefined,
  after: StateVector,
) {
  const views = createStepViews(system, before ?? after, after);
  const state = views.after;
  if (!isEvaluable(property)) {
    if (isLiveness(property)) isTriggered(property, state);
    if (!isGoal(property, state) && !isExempt(property, state)) explainMissingGoal(property, state);
    return;
  }
  if (property.kind === "sometimes") {
    isReached(property, state);
    return;
  }
  if (property.kind === "always" && property.recovery !== undefined) {
    // This is `recovers`. Evaluating it in full would make a fault-free run.
    const { goal, down, missing } = property.recovery;
    const stopped = down(state);
    if (!goal(state, stopped)) missing(state, stopped);
    return;
  }
  // A step property does not apply to the initial state, which has no `before`.
  if (property.kind === "always" || before !== undefined) evaluateSpan(property, ALL_MEMBERS, views);
}
