/**
 * Repeats a run of the simulator on the checked walk. The simulator is fast but takes shortcuts, whereas the walk takes
 * the model's real steps and checks everything in each. Only the walk reports failures.
 */

import type { Event } from "../../../modelling/define/event.ts";
import { sameValue } from "../../../modelling/values/value.ts";
import { applyStep, type WalkStep } from "../../walk/step.ts";
import type { RandomWalk, StepPlace } from "../../walk/walk.ts";
import type { CheckedWalk } from "../checking/checked-walk.ts";
import { type LiveStepOutcome, listEventsInOrder, type SimulatorHistory } from "./history.ts";

export interface HistoryReplayHooks {
  /** Returns whether to take a step, given its position in the history. */
  readonly mayTake?: (step: WalkStep, at: number) => boolean;
  /** Called before each step is looked up, which is when the walk may discard what it has memoised. */
  readonly beforeStep?: () => void;
}

/**
 * Takes the steps of a history for as long as `mayTake` allows, and skips those without an effect. A time or memory
 * limit (the end "left") takes effect only afterwards, so that it cannot lose a failure.
 */
export function replayHistory<State>(
  checked: CheckedWalk<State>,
  history: SimulatorHistory,
  { mayTake, beforeStep }: HistoryReplayHooks = {},
): void {
  let isOver = false;
  checked.start(history.initial);
  for (const [at, event] of listEventsInOrder(history)) {
    if (checked.end !== undefined) break;
    beforeStep?.();
    const find = (wanted: Event) => findClosestStep(checked.walk, wanted, history.outcomes.get(at));
    // With `time`, every other restart of a timer gives it another event.
    const place = find(event) ?? (event.kind === "timeout" ? find({ ...event, turn: 1 }) : undefined);
    if (place === undefined) continue;
    if (mayTake?.(place[2], at) === false) break;
    checked.take(...place);
    if (checked.end === "left") {
      checked.end = undefined;
      isOver = true;
    }
  }
  if (isOver) checked.end ??= "left";
}

/**
 * Finds the walk's step for an event, as `[group, index, step]`. An event may have several outcomes, which `choice`
 * numbers. It then takes the one most like the simulator's.
 */
function findClosestStep<State>(walk: RandomWalk<State>, event: Event, outcome: LiveStepOutcome | undefined) {
  let best: StepPlace | undefined;
  let bestSimilarity = -1;
  for (let choice = 0; ; choice++) {
    const place = walk.findStep({ event, choice });
    if (place === undefined || outcome === undefined) return place ?? best;
    const similarity = computeSimilarity(walk, place[2], outcome);
    if (similarity > bestSimilarity) [best, bestSimilarity] = [place, similarity];
  }
}

/**
 * Counts the components and the sent messages that agree. Some components, such as inboxes, may never agree, since the
 * simulator does not keep them up to date.
 */
function computeSimilarity<State>(walk: RandomWalk<State>, step: WalkStep, { values, sent }: LiveStepOutcome): number {
  const components = applyStep(step, walk.cells).filter(({ value }, at) => sameValue(value, values[at]));
  const messages = step.sent.filter(({ event }) =>
    sent.some(({ to, message }) => event.kind === "deliver" && event.node === to && sameValue(event.message, message)),
  );
  return components.length + messages.length;
}
