/** Compares a run that ends in an exception with a git revision. */
import type { Checkable } from "../../../define/model.ts";
import { outcomesOf } from "../../../report/correction.ts";
import { subjectOf } from "../../../trace/exception.ts";
import type { Values } from "../../../trace/interpret.ts";
import { replay } from "../../../trace/replay.ts";
import { reproduces } from "../../../trace/reproduces.ts";
import { throwing, thrownIn } from "../../../trace/throwing.ts";
import { sameValue } from "../../../values/value.ts";
import type { FailedRun } from "./covered-run.ts";
import { OLDER_FAILURE } from "./obstacle.ts";

/**
 * Returns the numbers of the steps that behave differently in the revision, from the last to the first. Throws if the
 * run ends in an exception there too.
 */
export function stepsBehindException(model: Checkable, sound: Checkable, trace: FailedRun): number[] {
  const { model: watched, property } = subjectOf(sound, trace);
  if (reproduces(watched.system, [property], trace)) throw new Error(OLDER_FAILURE);
  const [system, earlier] = [throwing(model.system), throwing(sound.system)];
  if (system.components.length !== earlier.components.length) return [];
  const { states, steps } = replay(system, trace.initial, trace.steps);
  // Two exceptions count as the same outcome, since the state before them was wrong already.
  const areAlike = (one: Values, other: Values) => sameValue(one, other) || Boolean(thrownIn(one) && thrownIn(other));
  const differing = steps.flatMap(({ event }, at) => {
    const [before, after] = states.slice(at, at + 2) as [Values, Values];
    return outcomesOf(earlier, before, event).some((each) => areAlike(each.after, after)) ? [] : [at + 1];
  });
  return differing.toReversed();
}
