/**
 * Checks properties of whole runs on plain values, without the engine: whether a goal is still reachable from the last
 * state, whether the run may terminate there, and whether an infinite run violates a liveness property.
 *
 * replay.ts uses these checks to evaluate a counterexample. Each returns evidence for a violation. A state is exempt if
 * the property does not require its goal there. A step is cut off if it would exceed a bound of the model.
 */

import { pluralise } from "../../base/numbers.ts";
import { createUndecidedError } from "../../errors.ts";
import { toDisplayedEvent } from "../define/display.ts";
import { explainMissingGoal, isExempt, isGoal, isTriggered } from "../define/evaluate.ts";
import { type Event, stripOutcome } from "../define/event.ts";
import { toEventKey } from "../define/event-order.ts";
import { type Evidence, listFollowUpSections } from "../define/evidence.ts";
import { type Ending, type Eventual, findStarvedEvent, type Possible } from "../define/liveness.ts";
import { isSameComponentValue, isSameState, listCutOffs, type System, toStateKey } from "../define/system.ts";
import type { Value } from "../values/value.ts";
import { describeEvent } from "./describe.ts";
import { suggestFairness } from "./fairness-advice.ts";
import { describeGoalState } from "./goal-state.ts";
import { createStateView, listEnabledSteps, type RunPath, type StateVector } from "./interpret.ts";
import { TerminalStateDetector } from "./terminal-states.ts";

/** The default state limit, which takes a few seconds to reach. */
const DEFAULT_MAX_STATES = 100_000;

/**
 * Returns evidence if no run leads to the goal, to an exempt state, or to a step that is cut off. Throws SYN025 if more
 * than `maxStates` states are reachable and none of those examined is a goal.
 */
export function checkGoalReachable<State>(
  system: System<State>,
  property: Possible<State>,
  from: StateVector,
  maxStates = DEFAULT_MAX_STATES,
): Evidence | undefined {
  // Skip the purity checks on reducers. Searches already perform them, and they would double the time taken here.
  const trusting = system.fresh("trusting");
  const seen = new Map([[toStateKey(system, from), from]]);
  // This is a breadth-first search, since the loop also visits the entries that are added to the Map meanwhile.
  for (const values of seen.values()) {
    const state = createStateView(system, values);
    if (isGoal(property, state) || isExempt(property, state)) return undefined;
    if (listCutOffs(trusting, values).length > 0) return undefined;
    if (seen.size > maxStates)
      throw createUndecidedError(
        `no goal was found in ${pluralise(maxStates, "state")}, and there are more`,
        "Search further with --max-states.",
      );
    for (const { after } of listEnabledSteps(trusting, values)) seen.set(toStateKey(system, after), after);
  }
  const last = createStateView(system, [...seen.values()].at(-1) ?? from);
  return createDeadEndEvidence(property, createStateView(system, from), seen.size - 1, {
    missing: explainMissingGoal(property, last)?.message ?? "",
    repeating: describeRepeatingStep(system, from),
  });
}

/**
 * Builds the evidence for a state from which the goal is unreachable. `reachableCount` is the number of states
 * reachable from it. If that count is exact, `all` gives what is missing in the last of them, and a step that changes
 * nothing.
 */
export function createDeadEndEvidence<State>(
  property: Possible<State>,
  state: State,
  reachableCount: number,
  all?: { readonly missing: string; readonly repeating: string | undefined },
): Evidence {
  const { message: missing = "", details: goalDetails } = explainMissingGoal(property, state) ?? {};
  const isCounted = all !== undefined;
  const { missing: last = "", repeating = "no step is enabled" } = all ?? {};
  const details = {
    goal: property.name,
    following: reachableCount,
    isCounted,
    ...goalDetails,
  };
  if (reachableCount === 0)
    return { message: appendReason(`${repeating}, and the goal is not reached`, missing), details };
  const beyond = [
    `${isCounted ? "" : "more than "}${pluralise(reachableCount, "more state")} reachable`,
    ...(last === "" || last === missing ? [] : [`in ${reachableCount === 1 ? "it" : "the last of them"} ${last}`]),
  ];
  const problem = appendReason("the goal is unreachable from this state", missing);
  return { message: `${problem} (${beyond.join("; ")})`, details };
}

/** Returns evidence if a state is a deadlock rather than a valid terminal state. */
export function checkDeadlock<State>(
  system: System<State>,
  property: Ending<State>,
  values: StateVector,
): Evidence | undefined {
  const state = createStateView(system, values);
  if (isGoal(property, state) || !new TerminalStateDetector(system).isTerminal(values)) return undefined;
  if (listCutOffs(system, values).length > 0) return undefined;
  const repeating = describeRepeatingStep(system, values);
  const standstill = `no step can change anything any more${repeating === undefined ? "" : ` (${repeating})`}`;
  const problem = listEnabledSteps(system, values).length === 0 ? "no step is enabled" : standstill;
  const { message = "", details } = explainMissingGoal(property, state) ?? {};
  return { message: appendReason(problem, message), details: { ...details } };
}

const appendReason = (problem: string, missing: string): string =>
  missing === "" ? problem : `${problem}: ${missing}`;

/** The maximum number of never-taken events to list. */
const MAX_LISTED_EVENTS = 4;

/** Returns evidence that a run violates a liveness property, or a string explaining why it does not. */
export function checkLiveness<State>(
  system: System<State>,
  property: Eventual<State>,
  { states, steps, loop }: RunPath,
): Evidence | string {
  if (loop === undefined) return "it is not an infinite run";
  const end = states.at(-1) ?? [];
  // Which connections have ended matters only to resets, so a loop without any can repeat whatever they are.
  const hasReset = steps.slice(loop).some(({ event }) => event.kind === "reset");
  const isRestored = (value: Value, at: number) =>
    isSameComponentValue(system.components[at], value, end[at]) ||
    (!hasReset && system.components[at]?.internal === "connections");
  if (!states[loop]?.every(isRestored)) return "its last state is not the one in which the loop begins";
  const isMet = (values: StateVector) => {
    const state = createStateView(system, values);
    return isGoal(property, state) || isExempt(property, state);
  };
  const unmet = states.slice(loop).findLast((values) => !isMet(values));
  if (unmet === undefined) return `the goal ${property.isPersistent ? "stays true" : "is reached infinitely often"}`;
  // A persistent goal is violated by any unmet state in the loop. Any other goal must be unmet in the whole loop, and
  // still be owed: never met at all or, with `from`, triggered again since it was last met.
  if (!property.isPersistent) {
    const lastMet = states.findLastIndex(isMet);
    if (lastMet >= loop) return "the goal is reached infinitely often";
    const isOwed =
      property.from === undefined
        ? lastMet < 0
        : states.slice(lastMet + 1).some((values) => isTriggered(property, createStateView(system, values)));
    if (!isOwed) return "the liveness property is satisfied";
  }
  // The goal is missed, but the loop is a counterexample only if it is fair.
  const { starved, untaken } = examineLoop(system, states.slice(loop), steps.slice(loop));
  if (starved !== undefined) return `${describeEvent(starved)} must eventually happen`;
  // The run is a violation. The rest builds its evidence.
  const missing = explainMissingGoal(property, createStateView(system, unmet));
  const untakenTexts = untaken.map((event) => describeEvent(toDisplayedEvent(event, system.show)));
  const more = untakenTexts.length > MAX_LISTED_EVENTS ? `; and ${untakenTexts.length - MAX_LISTED_EVENTS} more` : "";
  const listed = untaken.slice(0, MAX_LISTED_EVENTS);
  const suggestion = suggestFairness(system, { values: end, untaken: listed, isMet });
  const advice = suggestion === undefined ? "" : `. ${suggestion}`;
  const listedTexts = untakenTexts.slice(0, MAX_LISTED_EVENTS).join("; ");
  const neverDone = `. Always enabled, but never taken: ${listedTexts}${more}${advice}`;
  const reason = missing === undefined ? "" : `: ${missing.message}`;
  const ending = describeRunEnd(
    steps.length - loop,
    untakenTexts.length,
    describeRepeatingStep(system, end),
    property.isPersistent,
  );
  const when = unmet === end ? "in the end" : `after step ${states.lastIndexOf(unmet)}`;
  const state = describeGoalState(system, property, unmet, when);
  // `continuation` is the field of the evidence for the sections that a report prints after the trace.
  const continuation = [...listFollowUpSections(missing?.details), ...(state.lines.length > 0 ? [state] : [])];
  return {
    message: `${ending}${reason}${untakenTexts.length === 0 ? "" : neverDone}`,
    details: { goal: property.name, neverDone: untakenTexts, ...missing?.details, continuation },
  };
}

/**
 * Compares what a loop enables with what it takes. `starved` is an event that fairness requires but the loop never
 * takes. `untaken` are all the events that are enabled throughout and never taken, whether they are fair or not.
 */
function examineLoop(system: System<unknown>, states: RunPath["states"], steps: RunPath["steps"]) {
  // Events are identified by their keys.
  const enabled = states.map((values) => collectEnabledEvents(system, values));
  const progressSteps = steps.filter((_, at) => !isSameState(system, states[at] ?? [], states[at + 1] ?? []));
  // An option or a call that changes nothing could be taken at any point of the loop, so it counts as taken.
  const isOptional = (event: Event) => event.chose !== undefined || "answer" in event;
  const stuttering = states.flatMap((values) =>
    listEnabledSteps(system, values).filter(
      ({ event, after }) => isOptional(event) && isSameState(system, after, values),
    ),
  );
  const taken = new Set([...progressSteps, ...stuttering].map(({ event }) => toEventKey(stripOutcome(event))));
  const untaken = [...(enabled[0] ?? [])]
    .filter(([text]) => !taken.has(text) && enabled.every((events) => events.has(text)))
    .map(([, event]) => event);
  const fairness = enabled.map(
    (events) => new Map([...events].map(([text, event]) => [text, system.fairness?.(event)] as const)),
  );
  const starvedText = findStarvedEvent(fairness, taken);
  if (starvedText === undefined) return { starved: undefined, untaken };
  return { starved: enabled.find((events) => events.has(starvedText))?.get(starvedText), untaken };
}

/** Returns the events of non-stuttering steps and of steps cut off by a bound, by their keys. */
function collectEnabledEvents(system: System<unknown>, values: StateVector): ReadonlyMap<string, Event> {
  const steps = listEnabledSteps(system, values).filter(({ after }) => !isSameState(system, after, values));
  const events = [...steps, ...listCutOffs(system, values)].map(({ event }) => stripOutcome(event));
  return new Map(events.map((event) => [toEventKey(event), event]));
}

/**
 * Names a step that is enabled but changes nothing, such as a failed attempt to take a lock. It prefers a choice or a
 * timeout, since repeating one of those satisfies fairness, and so explains why the run may stay here.
 */
function describeRepeatingStep(system: System<unknown>, values: StateVector): string | undefined {
  const events = listEnabledSteps(system, values).flatMap(({ event, after }) =>
    isSameState(system, after, values) ? event : [],
  );
  const event = events.find(({ chose, kind }) => chose !== undefined || kind === "timeout") ?? events[0];
  return event && `${describeEvent(toDisplayedEvent(event, system.show))} can repeat forever without a change`;
}

/** Describes how a run ends, given the length of its loop and the number of events that are never taken. */
function describeRunEnd(
  loopLength: number,
  neverDone: number,
  repeating: string | undefined,
  isPersistent = false,
): string {
  // A run may well have reached a persistent goal, and lost it.
  const [inLoop, atEnd] = isPersistent ? ["does not stay true", "is false"] : ["is never reached", "is not reached"];
  if (loopLength > 0) return `this loop repeats forever, and the goal ${inLoop}`;
  if (repeating !== undefined) return `${repeating}, and the goal ${atEnd}`;
  const last = neverDone === 0 ? "no step is enabled" : "no further step is guaranteed to happen";
  return `${last}, and the goal ${atEnd}`;
}
