/**
 * Finds out whether a failing run would still fail if one of its steps were corrected. explanation.ts uses this to find
 * the step that causes a failure.
 *
 * The correct model is the model without its planted bug, or the model at a git revision. To correct a step is to
 * replace its outcome with the outcome in the correct model, and then to replay the remaining steps in the faulty
 * model. A correction diverts the run if a later step is no longer possible as it was: another deadline now comes
 * before its timer, or its message now has other fields.
 */

import { toTimerClock, type Zone } from "../modelling/define/clocks.ts";
import { type Event, isSameEvent, stripOutcome, unwrapInterrupted } from "../modelling/define/event.ts";
import type { Checkable } from "../modelling/define/model.ts";
import { findZoneComponent, type System } from "../modelling/define/system.ts";
import { type EnabledTransition, listEnabledSteps, type StateVector } from "../modelling/trace/interpret.ts";
import type { TraceStep } from "../modelling/trace/replay.ts";
import { canonicalText } from "../modelling/values/value.ts";
import { evaluateAlongRun, isCheap, isViolated } from "./page/evaluations.ts";

export interface StepCorrection {
  /** The state before a step and its outcome in the correct model, or else only a corrected initial state. */
  readonly states: readonly StateVector[];
  /** The steps that follow in the run. */
  readonly rest: readonly TraceStep[];
}

/** Whether a correction prevents every violation, a violation remains, or the replay cannot decide. */
export type CorrectionEffect = "prevents" | "remains" | "unknown";

/** The maximum numbers of states to search for one correction that diverts the run, and for all of them together. */
const MAX_STATES_PER_CORRECTION = 1_500;
const MAX_TOTAL_STATES = 6_000;

/** A timer's `turn` serves only fairness, and a correction may flip it. */
function omitTurn(event: Event): Event {
  if (event.kind !== "timeout") return event;
  const { turn: _, ...plain } = event;
  return plain;
}

const isSameStep = (one: Event, other: Event) =>
  isSameEvent(omitTurn(stripOutcome(one)), omitTurn(stripOutcome(other)));

/** Returns the enabled steps for some events. `listEnabledSteps` treats its filter as a hint, and may return others. */
export function listMatchingSteps(system: System<unknown>, values: StateVector, isWanted: (event: Event) => boolean) {
  return listEnabledSteps(system, values, isWanted).filter(({ event }) => isWanted(event));
}

/** Returns all outcomes of an event in a state, whichever answer a call gets or alternative an action takes. */
export function listStepOutcomes(system: System<unknown>, before: StateVector, event: Event): EnabledTransition[] {
  return listMatchingSteps(system, before, (other) => isSameStep(other, event));
}

/** Returns the outcomes that also have the same answer or alternative as `event`. */
export const filterBySameResult = (event: Event, outcomes: readonly EnabledTransition[]): EnabledTransition[] =>
  outcomes.filter((each) => isSameEvent(omitTurn(each.event), omitTurn(event)));

/** Returns whether every property holds in all the given states. `recovers` properties are too slow to evaluate. */
export function violatesNothing<State>(model: Checkable<State>, states: readonly StateVector[]): boolean {
  return evaluateAlongRun(model, states, isCheap).every(({ statuses }) => !statuses.some(isViolated));
}

/** Tests the corrections of one run, which share a budget of states. */
export class CorrectionTester {
  private remainingStates = MAX_TOTAL_STATES;

  /** Replays the rest of the run as far as possible. A step that the correction has disabled is left out. */
  computeEffect<State>(model: Checkable<State>, correction: StepCorrection): CorrectionEffect {
    const { system } = model;
    const states = [...correction.states];
    let isDiverted = false;
    for (const { event, choice } of correction.rest) {
      const before = states.at(-1) as StateVector;
      const outcomes = listStepOutcomes(system, before, event);
      // `choice` selects among the outcomes of a nondeterministic step.
      const same = filterBySameResult(event, outcomes)[choice];
      // The run could continue in several ways, and trying one would prove nothing about the others.
      if (same === undefined && outcomes.length > 1) return "unknown";
      if (same === undefined)
        isDiverted ||=
          isTimerRunning(system, before, event) || listSubstituteDeliveries(system, before, event).length > 0;
      states.push((same ?? outcomes[0])?.after ?? before);
    }
    if (!violatesNothing(model, states)) return "remains";
    return isDiverted ? this.searchDivertedRuns(model, correction) : "prevents";
  }

  /**
   * Searches the ways in which a diverted run could continue, breadth-first. Simply leaving out the step that is no
   * longer possible would drop the rest of the run, and make any change look like a fix. So the search also lets other
   * deadlines be met at any point, and tries each message that could replace a missing one.
   */
  private searchDivertedRuns<State>(model: Checkable<State>, { states, rest }: StepCorrection): CorrectionEffect {
    const { system } = model;
    // Each entry is a state, with the index in `rest` of the next step to replay. The map is also the queue, since its
    // iterator visits the entries that the loop adds.
    const reached = new Map([["", { values: states.at(-1) as StateVector, next: 0 }]]);
    for (const { values, next } of reached.values()) {
      if (reached.size > MAX_STATES_PER_CORRECTION || this.remainingStates-- <= 0) return "unknown";
      const step = rest[next];
      if (step === undefined) continue;
      const outcomes = listStepOutcomes(system, values, step.event);
      const same = filterBySameResult(step.event, outcomes)[step.choice];
      const listAlternatives = () =>
        [...outcomes, ...listSubstituteDeliveries(system, values, step.event)].map(({ after }) => after);
      // If the step is no longer possible as it was, either skip it or take one of its alternatives.
      const successors = same === undefined ? [values, ...listAlternatives()] : [same.after];
      const inserted = listStatesAfterDeadlines(system, values, rest.slice(next));
      for (const [at, after] of [...successors, ...inserted].entries()) {
        // A successor uses up the step. After an inserted deadline, the step is still to be replayed.
        const entry = { values: after, next: at < successors.length ? next + 1 : next };
        if (!violatesNothing(model, [values, after])) return "remains";
        const key = `${entry.next} ${canonicalText(after)}`;
        reached.getOrInsert(key, entry);
      }
    }
    return "prevents";
  }
}

/** If `event` concerns a message, returns the enabled steps of its kind for messages of that type on that link. */
function listSubstituteDeliveries(system: System<unknown>, values: StateVector, event: Event): EnabledTransition[] {
  const cause = unwrapInterrupted(event);
  if (!("message" in cause)) return [];
  const isAlike = (other: Event) =>
    other.kind === cause.kind &&
    other.node === cause.node &&
    other.from === cause.from &&
    other.message.type === cause.message.type;
  return listMatchingSteps(system, values, isAlike);
}

/** Returns whether an event fires a timer whose clock is running. */
function isTimerRunning(system: System<unknown>, values: StateVector, event: Event): boolean {
  const cause = unwrapInterrupted(event);
  const zone = values[findZoneComponent(system)] as Zone | undefined;
  return "timer" in cause && zone?.clocks.includes(toTimerClock(cause.node, cause.timer)) === true;
}

/**
 * Returns the states after a timer runs out, or after a message with a deadline arrives that the run leaves in flight.
 */
function listStatesAfterDeadlines(
  system: System<unknown>,
  values: StateVector,
  rest: readonly TraceStep[],
): StateVector[] {
  // Only a model with time has timing assumptions.
  if (system.assumptions === undefined) return [];
  const hasDelay = system.assumptions.delay !== undefined;
  const meetsDeadline = (event: Event) => {
    if (event.kind === "deliver") return hasDelay && !rest.some((step) => isSameStep(step.event, event));
    return (event.kind === "timeout" || event.kind === "expire") && isTimerRunning(system, values, event);
  };
  return listMatchingSteps(system, values, meetsDeadline).map(({ after }) => after);
}
