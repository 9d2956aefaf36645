/**
 * Suggests fairness for a step that a liveness counterexample never takes. Fairness removes runs, so the wrong advice
 * hides a bug: a protocol that blocks would pass once the blocked node is bound to crash.
 *
 * An action is suggested only if its name does not look like a fault, and a small search shows that it leads to the
 * goal. whole-run.ts appends the advice to the message of the violation.
 */

import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import type { Event } from "../define/event.ts";
import { type System, toStateKey } from "../define/system.ts";
import { describeEvent } from "./describe.ts";
import { listEnabledSteps, type StateVector } from "./interpret.ts";

/**
 * Words that suggest that an action models a fault, which only its name shows. A false match only suppresses advice.
 */
const FAULT_PATTERNS = [
  /\b(crash|fail(?!over)|fault|kill|halt|stop|shut|reboot|restart|reset|destroy|pause|freez|stall|panic|power)/,
  /\b(die[sd]?|dead|death|down|offline|hangs?|breaks?|leaves?|quits?|exits?|gives? up)\b/,
  /\b(los[est]|drop|duplicat|corrupt|wipe|forget|partition|disconnect|isolat|cut|split|outage)/,
  /\b(nemesis|chaos|adversar|attack|byzantine)/,
];

function looksLikeFault(description: string): boolean {
  const words = description.replace(/(?<=[a-z])(?=[A-Z\d])|_/g, " ").toLowerCase();
  return FAULT_PATTERNS.some((pattern) => pattern.test(words));
}

/** The limit on each search for the goal. Shrinking asks for the evidence of many runs, so it must stay small. */
const MAX_STATES = 1000;

const RECOVERS_ADVICE = "To require progress only once faults have stopped and timers fire, use `recovers`";

/** The end of a run that violates a liveness property. */
interface LivenessStall {
  readonly values: StateVector;
  /** The events that stay enabled, but are never taken. */
  readonly untaken: readonly Event[];
  /** Returns whether a state satisfies the goal, or is exempt. */
  isMet(values: StateVector): boolean;
}

/** Returns a sentence about the events that are never taken, or undefined if there is nothing to advise. */
export function suggestFairness(system: System<unknown>, stall: LivenessStall): string | undefined {
  const candidates = stall.untaken.filter((event) => mayBecomeFair(system, event));
  const steps = selectHelpful(system, stall, candidates).map((event) => describeEvent(event));
  if (steps.length > 0) {
    const condition = `If the real system guarantees ${steps.join(" or ")}`;
    return `${condition}, mark it fair: true, which assumes that no run postpones it forever`;
  }
  const hasFaults = system.bounds.some(({ isFault }) => isFault);
  const hasIdleTimer = stall.untaken.some(({ kind }) => kind === "timeout");
  return hasIdleTimer || (hasFaults && candidates.length > 0) ? RECOVERS_ADVICE : undefined;
}

const mayBecomeFair = (system: System<unknown>, event: Event): boolean =>
  system.isUnfairByDefault?.(event) === true && !looksLikeFault(describeEvent(event));

/** Returns what a definition marks as fair: an action, whichever node takes it. */
const getActionName = (event: Event) => ("action" in event ? event.action : undefined);

/**
 * Returns the events whose action leads to the goal if it alone becomes fair. If no single action is sufficient, it
 * returns the events whose action is necessary.
 */
function selectHelpful(system: System<unknown>, stall: LivenessStall, candidates: readonly Event[]): Event[] {
  const helps = (isChosen: (event: Event) => boolean) =>
    leadsToGoal(system, stall, (event) => isChosen(event) && mayBecomeFair(system, event));
  // If making every action fair does not reach the goal, no selection of them does.
  if (candidates.length === 0 || !helps(() => true)) return [];
  const actions = [...new Set(candidates.map(getActionName))];
  const sufficient = actions.filter((action) => helps((event) => getActionName(event) === action));
  const isNecessary = (action: string | undefined) => !helps((event) => getActionName(event) !== action);
  const helpful = sufficient.length > 0 ? sufficient : actions.filter(isNecessary);
  return candidates.filter((event) => helpful.includes(getActionName(event)));
}

/** Returns whether the goal is found after a chosen step, by way of steps that are chosen or already fair. */
function leadsToGoal(system: System<unknown>, { values, isMet }: LivenessStall, isChosen: (event: Event) => boolean) {
  const trusting = trustingSystems.getOrInsertComputed(system, () => system.fresh("trusting"));
  // A step that throws lies beyond this run, so it is for the check to report, and not for the advice.
  const listSteps = (from: StateVector) => tryOrUndefined(() => listEnabledSteps(trusting, from)) ?? [];
  const pending = listSteps(values).filter(({ event }) => isChosen(event));
  const seen = new Set<string>();
  // The search is depth-first, since the goal may be many deliveries away.
  for (let step = pending.pop(); step !== undefined && seen.size < MAX_STATES; step = pending.pop()) {
    const { after } = step;
    const text = toStateKey(system, after);
    if (seen.has(text)) continue;
    seen.add(text);
    if (tryOrUndefined(() => isMet(after))) return true;
    const steps = listSteps(after);
    const fair = steps.filter(({ event }) => system.fairness?.(event) !== undefined);
    pending.push(...steps.filter(({ event }) => isChosen(event)), ...fair);
  }
  return false;
}

/** Caches an unaudited copy of each system. A search on the model's own system would add to its reached bounds. */
const trustingSystems = new WeakMap<System<unknown>, System<unknown>>();
