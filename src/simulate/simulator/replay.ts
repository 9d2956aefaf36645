/** Repeats a simulated run on the checked walk. */

import type { Event } from "../../define/event.ts";
import { sameValue, type Value } from "../../values/value.ts";
import { applied } from "../../walk/step.ts";
import type { Walk } from "../../walk/walk.ts";
import type { CheckedWalk } from "../checking/checked-walk.ts";
import type { History } from "./live-system.ts";

/**
 * Takes the steps of a history for as long as `goesOn` allows, and skips those without an effect. A limit waits until
 * that is done, so that it cannot lose a failure.
 */
export function replayOn<State>(
  checked: CheckedWalk<State>,
  history: History,
  goesOn = (_taken: number) => true,
): void {
  let isOver = false;
  checked.start(history.initial);
  for (const [at, event] of history.events.entries()) {
    if (checked.end !== undefined || !goesOn(at)) break;
    const place = placeOf(checked.walk, event, history.survivors.get(at));
    if (place !== undefined) checked.take(...place);
    if (checked.end !== "left") continue;
    checked.end = undefined;
    isOver = true;
  }
  if (isOver) checked.end ??= "left";
}

/** Several outcomes of a crash may have the same event. They differ in the state that they leave. */
function placeOf<State>(walk: Walk<State>, event: Event, survivor: Value) {
  if (event.kind !== "restart" || survivor === undefined) return walk.placeOf({ event, choice: 0 });
  const node = walk.system.components.findIndex(({ name }) => name === event.node);
  for (let choice = 0; ; choice++) {
    const place = walk.placeOf({ event, choice });
    if (place === undefined || sameValue(applied(place[2], walk.cells)[node]!.value, survivor)) return place;
  }
}
