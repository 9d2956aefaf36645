/**
 * Measures the similarity of events. When an edit of a run or of the model makes an event impossible, the most similar
 * enabled event takes its place (step-matcher.ts).
 */

import { type Event, listCutLinks, stripOutcome } from "../../modelling/define/event.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { canonicalText, type Value } from "../../modelling/values/value.ts";

/**
 * Returns a key shared by similar events. The key ignores message fields and outcomes, which change when an earlier
 * event is removed (a different epoch, the next free slot). It includes the arguments that identify an action.
 */
export function getSimilarityKey(event: Event): string {
  if (event.kind === "restart" && event.during !== undefined) {
    const { from, message, isHandled } = event.during;
    return `restart ${event.node} ${from} ${message.type} ${isHandled}`;
  }
  if ("message" in event) return `${event.kind} ${event.node} ${event.from} ${event.message.type}`;
  if (event.kind === "timeout") return `timeout ${event.node} ${event.timer}`;
  if (event.kind === "partition") return event.kind;
  return canonicalText(event.kind === "action" ? event : stripOutcome(event));
}

/** Returns how much two events of the same kind differ. */
export function computeEventDistance(one: Event, other: Event): number {
  // Each choice counts separately, so that an option with another serial number is closer than one of another kind.
  const choiceDistance = computeValueDistance({ ...one.chose }, { ...other.chose });
  if ("message" in one && "message" in other) return choiceDistance + computeValueDistance(one.message, other.message);
  if (one.kind === "partition" && other.kind === "partition") {
    const [these, those] = [new Set(listCutLinks(one).map(String)), new Set(listCutLinks(other).map(String))];
    return these.symmetricDifference(those).size;
  }
  if (one.kind !== "restart" || other.kind !== "restart") return choiceDistance;
  const diskDistance = computeValueDistance(one.sync, other.sync) + computeValueDistance(one.lost, other.lost);
  return choiceDistance + diskDistance + computeInterruptedDistance(one.within, other.within);
}

/** A crash in a step of another kind is a worse substitute than one in a similar step, whatever its fields. */
const DIFFERENT_STEP_DISTANCE = 1000;

function computeInterruptedDistance(one: Event | undefined, other: Event | undefined): number {
  if (one === undefined || other === undefined) return one === other ? 0 : DIFFERENT_STEP_DISTANCE;
  return getSimilarityKey(one) === getSimilarityKey(other)
    ? computeEventDistance(one, other)
    : 2 * DIFFERENT_STEP_DISTANCE;
}

/** The distance between unequal non-numeric values. It exceeds the distance between any two finite numbers. */
const DIFFERENT_VALUE_DISTANCE = 3;

function computeValueDistance(a: Value, b: Value): number {
  if (a === b) return 0;
  // The distance between finite numbers grows with their difference, but stays below that of other unequal values.
  if (typeof a === "number" && typeof b === "number" && Number.isFinite(a - b))
    return (DIFFERENT_VALUE_DISTANCE * Math.abs(a - b)) / (1 + Math.abs(a - b));
  if (isRecord(a) && isRecord(b)) {
    return [...new Set([...Object.keys(a), ...Object.keys(b)])].reduce(
      (sum, key) => sum + computeValueDistance(a[key], b[key]),
      0,
    );
  }
  return canonicalText(a) === canonicalText(b) ? 0 : DIFFERENT_VALUE_DISTANCE;
}
