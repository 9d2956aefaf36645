/**
 * Applies the options of a check, namely `--property` and the limits, to the replay of saved failures.
 */

import { performance } from "node:perf_hooks";
import { includesName } from "../../base/lists.ts";
import { LoopAbandoned, runWithPolling } from "../../base/long-work.ts";
import { isStopRequested } from "../../base/thread-status.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { isEvaluating } from "../../modelling/define/evaluate.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";
import { createLimitCheck, type ResolvedLimits, resolveLimits } from "../../search/engine/limits.ts";
import type { SavedFailure } from "./load.ts";
import type { ReplayOutcome } from "./outcome.ts";
import { replayMatching } from "./replay.ts";
import { resolveProperty } from "./same-named.ts";

/**
 * Returns whether the selected `properties` include a saved failure, given the name that its property has now. An added
 * property keeps its name even while it is missing, so that a forgotten `--with` is reported.
 */
export function isSelected(trace: Trace, properties: readonly string[], presentName = trace.property): boolean {
  const name = trace.isOfAddedProperty ? trace.property : presentName;
  // A trace that ends in an exception is always selected.
  return properties.length === 0 || trace.verdict !== "violated" || properties.includes(name);
}

/** Keeps the outcomes of the selected failures. Any other one counts if it violates a property that is selected. */
export function keepSelected(
  outcomes: readonly ReplayOutcome[],
  saved: readonly SavedFailure[],
  properties: readonly string[],
): ReplayOutcome[] {
  const isRequested = ({ path, property }: ReplayOutcome) =>
    saved.some((each) => each.path === path && isSelected(each.trace, properties, property));
  return outcomes.filter((each) => each.outcome === "fails" || isRequested(each));
}

/** Gives a trace the present name of its property, if `--property` needs that before the replay. */
export function renameForSelection(build: () => Checkable, trace: Trace, properties: readonly string[]): Trace {
  if (properties.length === 0) return trace;
  // If the model cannot be built, the replay reports that.
  return tryOrUndefined(() => resolveProperty(build(), trace, properties)) ?? trace;
}

/** Returns whether the property of a saved failure is gone from `whole`, and its run violates one of `selected`. */
export function failsUnderNewName(whole: Checkable, selected: Checkable, saved: SavedFailure): boolean {
  if (includesName(whole.properties, saved.trace.property)) return false;
  return replayMatching(selected, [saved]).some(({ outcome }) => outcome === "fails");
}

/**
 * Runs `replay` within the limits. A `recovers` property makes a fault-free run, which may be long. If a limit ends
 * that run, its saved failure is undecided.
 */
export function replayWithin(limits: Partial<ResolvedLimits>, replay: () => ReplayOutcome[]): ReplayOutcome[] {
  const exceeded = createLimitCheck(performance.now(), resolveLimits(limits));
  // Long loops call `poll` now and then. It abandons only the evaluation of a property, never the replay of the steps.
  const poll = () => {
    if (isEvaluating() && (isStopRequested() || exceeded())) throw new LoopAbandoned();
  };
  return runWithPolling(poll, replay);
}
