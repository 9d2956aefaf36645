/**
 * Compares and displays the effects (system.ts) from two computations of the same step, so that an audit can detect and
 * explain a function that is not deterministic.
 */

import { sameValue, type Value } from "../values/value.ts";
import type { Effect } from "./system.ts";

/** Returns whether two arrays of effects are equal. Updates are compared by key. */
export function areSameEffects(effects: readonly Effect[], others: readonly Effect[], isSame = sameValue): boolean {
  return isSame(effects.map(toComparable), others.map(toComparable));
}

/** Returns what effects write, by the names of the components, for a message that shows how two results differ. */
export function toDisplayedEffects(effects: readonly Effect[], names: readonly string[]): object {
  const shown = effects.map(({ writes, updates }) =>
    Object.fromEntries([
      ...writes.map(([component, value]) => [names[component], value]),
      // An update that overwrites a component without reading it has the key ["becomes", value].
      ...updates.map(([component, { key }]) =>
        Array.isArray(key) && key[0] === "becomes"
          ? [names[component], key[1]]
          : [`the update of ${names[component]}`, key],
      ),
    ]),
  );
  return shown.length === 1 ? shown[0] : { outcomes: shown };
}

function toComparable({ event, writes, updates }: Effect): Value {
  return [event, writes, updates.map(([component, { key }]) => [component, key])];
}
