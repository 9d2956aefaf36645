/** Compares the results of two computations of a step. */

import { sameValue, type Value } from "../values/value.ts";
import type { Effect } from "./system.ts";

/** Returns whether two arrays of effects are equal. Updates are compared by key. */
export function sameEffects(effects: readonly Effect[], others: readonly Effect[]): boolean {
  return sameValue(effects.map(dataOf), others.map(dataOf));
}

function dataOf({ event, writes, updates }: Effect): Value {
  return [event, writes, updates.map(([component, { key }]) => [component, key])];
}
