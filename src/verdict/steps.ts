/**
 * Decides whether the steps of a model have been exercised. A step has, if some configuration of the check has run its
 * handler, with or without an effect. Any other step makes the check vacuous, since a part of the model was not tested,
 * unless the model declares it `idle`.
 */

import { exclude } from "../base/lists.ts";
import type { StoppedTimer } from "../modelling/define/system.ts";
import type { Ledger } from "./ledger.ts";
import type { CommonResult, MissedSteps, VerdictBasis } from "./result.ts";

/**
 * Returns whether an action is declared idle. An action may end in its kind, in parentheses. The declaration `server:
 * vote` matches all kinds.
 */
export function isIdle(action: string, idle: readonly string[]): boolean {
  return idle.includes(action) || idle.includes(action.replace(/ \(\w+\)$/, ""));
}

/**
 * Divides the steps that a configuration has missed into its `own`, which make its result vacuous, and those that it
 * leaves to the other configurations.
 */
export function divideMissedSteps(actions: readonly string[], { part, exercises = [] }: Partial<VerdictBasis> = {}) {
  const own = part?.sharesSteps ? actions.filter((action) => exercises.includes(action)) : actions;
  return { own, left: exclude(actions, own) };
}

/** Adds likely causes to the steps that never ran. `listStoppedTimers` is called only if there is such a step. */
export function describeMissedSteps(
  actions: readonly string[],
  listStoppedTimers: () => readonly StoppedTimer[] = () => [],
): MissedSteps {
  const timers = actions.length === 0 ? [] : listStoppedTimers();
  const stopped = actions.flatMap((name) => {
    // The nodes of a role share the names of their timers.
    const alike = timers.filter((timer) => timer.name === name);
    return alike.length === 0 ? [] : [{ name, isTurnedOff: alike.every(({ isTurnedOff }) => isTurnedOff) }];
  });
  return {
    actions,
    ...(stopped.length > 0 && { stoppedTimers: stopped }),
    ...(timers.some(({ isTurnedOff }) => !isTurnedOff) && { isOutOfTimeouts: true }),
  };
}

type StepLedger = Pick<Ledger, "ranSteps" | "ranElsewhere" | "leftSteps" | "hasSeededBug">;

/** Returns the steps that a configuration has left to the others in vain. */
export function listUnexercisedSteps({ leftSteps }: StepLedger, ledgers: readonly StepLedger[]): string[] {
  // A planted bug says nothing about the protocol.
  const sound = ledgers.filter(({ hasSeededBug }) => !hasSeededBug);
  const ran = sound.flatMap(({ ranSteps = [], ranElsewhere = [] }) => [...ranSteps, ...ranElsewhere]);
  return exclude(leftSteps?.actions ?? [], ran);
}

/** Withdraws the pass of a result if none of the ledgers of its job has run a step that it has left to them. */
export function requireSteps<Result extends CommonResult>(result: Result, ledgers: readonly StepLedger[]): Result {
  const { leftSteps } = result.basis ?? {};
  const actions = listUnexercisedSteps({ leftSteps }, ledgers);
  if (actions.length === 0 || !result.asExpected) return result;
  const inconclusive = {
    kind: "vacuous",
    witnesses: [],
    ...describeMissedSteps(actions, () => leftSteps?.stoppedTimers ?? []),
    ...(leftSteps?.isOutOfTimeouts && { isOutOfTimeouts: true }),
  };
  return { ...result, verdict: "inconclusive", inconclusive, asExpected: false };
}
