/**
 * Compares a run that ends in an exception with an earlier git revision of the model: does the run throw there too, and
 * which of its steps behave differently? comparing-process.ts calls this, and handles violations itself.
 */

import { findMissingInSystem } from "../../../job/saved/renamed.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import type { System } from "../../../modelling/define/system.ts";
import { createCatchingSystem, findException, mayHappen } from "../../../modelling/trace/catching-system.ts";
import { resolveTraceSubject } from "../../../modelling/trace/exception.ts";
import { getInitialValues, listStepsForEvent, type StateVector } from "../../../modelling/trace/interpret.ts";
import { getReplaySystem } from "../../../modelling/trace/real-objects.ts";
import { type Replay, replay } from "../../../modelling/trace/replay.ts";
import { reproduces } from "../../../modelling/trace/reproduces.ts";
import { sameValue } from "../../../modelling/values/value.ts";
import { listStepOutcomes } from "../../../report/correction.ts";
import { haveSameComponents } from "../../../report/explanation.ts";
import { OLDER_FAILURE } from "./comparison-errors.ts";
import type { FailedRun } from "./covered-run.ts";

/** What becomes of the run in the revision. */
export type FateInRevision = "does not throw" | "is not possible";

/**
 * Returns what becomes of the run in the revision, and the numbers of the steps that differ there, from the last to
 * the first. Throws if the run has an exception there too, or if the two cannot be compared.
 */
export function compareException(model: Checkable, revisionModel: Checkable, trace: FailedRun) {
  // In these systems, a step that throws leads to a state that holds the exception.
  const system = createCatchingSystem(getReplaySystem(trace, model.system));
  const earlier = createCatchingSystem(getReplaySystem(trace, revisionModel.system));
  if (!haveSameComponents(system, earlier)) throw new Error("it has different nodes or variables");
  const fate = computeFate(earlier, trace);
  // The trace is also replayed like a violation, of the artificial property "nothing throws".
  const { model: watched, property } = resolveTraceSubject(revisionModel, trace);
  if (fate === "throws" || reproduces(watched.system, [property], trace)) throw new Error(OLDER_FAILURE);
  const missing = fate === "is not possible" ? findMissingInSystem(revisionModel.system, trace) : undefined;
  if (missing !== undefined) throw new Error(`it lacks ${missing}`);

  return { fate, differing: listChangedSteps(earlier, replay(system, trace.initial, trace.steps)) };
}

/** Returns the numbers of the steps whose outcome differs in any way in the revision, from the last to the first. */
export function listChangedSteps(earlier: System<unknown>, { states, steps }: Replay): number[] {
  // Two exceptions count as the same outcome, since the state before them was wrong already.
  const areAlike = (one: StateVector, other: StateVector) =>
    sameValue(one, other) || Boolean(findException(one) && findException(other));
  const differing = steps.flatMap(({ event }, at) => {
    const [before, after] = states.slice(at, at + 2) as [StateVector, StateVector];
    return listStepOutcomes(earlier, before, event).some((each) => areAlike(each.after, after)) ? [] : [at + 1];
  });
  return differing.toReversed();
}

/**
 * Replays a run in the revision's system. The step that throws today may have no outcome there, because the revision
 * ignores its event. If that event can happen at all, this counts as "does not throw".
 */
export function computeFate(
  system: System<unknown>,
  { initial, steps, verdict }: FailedRun,
): FateInRevision | "throws" {
  let state = getInitialValues(system, initial);
  for (const [at, { event, choice }] of steps.entries()) {
    const after = listStepsForEvent(system, state, event)[choice]?.after;
    const throwsToday = verdict === "step threw" && at === steps.length - 1;
    if (after === undefined)
      return throwsToday && mayHappen(system, state, event) ? "does not throw" : "is not possible";
    if (findException(after) !== undefined) return "throws";
    state = after;
  }
  return "does not throw";
}
