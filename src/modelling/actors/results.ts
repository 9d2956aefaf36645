/**
 * The result of one event at a node, and the conversion of such results to a `Group`. A step that reaches a bound is
 * cut off instead of taken.
 */
import type { Event } from "../define/event.ts";
import type { Effect, EventFilter, Group } from "../define/system.ts";
import type { Value } from "../values/value.ts";
import type { EnvironmentRequests } from "./environment.ts";

/** The result of an event. It has no effect if nothing changed or if a model bound cut the event off. */
export interface EventResult {
  readonly event: Event;
  readonly effect?: Effect | undefined;
  /** The names of the bounds that cut the event off. */
  readonly bounds: readonly string[];
  /** Set if the guard of a timer or an action is false. */
  readonly isDisabled?: boolean;
  /** Further actions that count as enabled, in addition to the effect's own action. */
  readonly alsoEnabled?: readonly string[];
  /** What the reducer asked of its environment: choices, syncs and timers. */
  readonly requests?: EnvironmentRequests | undefined;
  /** For a delivery to a node with a disk, the update that only removes the message. A crash in `sync()` needs it. */
  readonly taking?: Effect["updates"];
  /** For a step that syncs, its outcome if no crash interrupts it. */
  readonly completed?: { readonly local: Value; readonly recorded: readonly Value[] } | undefined;
}

/**
 * Builds a group from a function that computes the results of its events. Set `enablesMore` if the results may include
 * `alsoEnabled`. Collecting those takes an extra pass, which most groups can skip.
 */
export function createResultGroup(
  name: string,
  reads: readonly number[],
  computeResults: (values: readonly Value[], filter?: EventFilter) => readonly EventResult[],
  enablesMore = false,
): Group {
  return {
    name,
    reads,
    expand(values, filter) {
      // Use a plain loop, because this runs for every new inbox.
      const effects: Effect[] = [];
      for (const { effect } of computeResults(values, filter)) if (effect !== undefined) effects.push(effect);
      return effects;
    },
    cutOffs: (values, filter) =>
      computeResults(values, filter).flatMap(({ event, bounds }) => bounds.map((bound) => ({ event, bound }))),
    ...(enablesMore && { alsoEnabled: (values, filter) => collectAlsoEnabled(computeResults(values, filter)) }),
  };
}

/** Makes a result spend some of the budget in `component`, whose current value is `remaining`. */
export function spendBudget(result: EventResult, component: number, remaining: Value, amount = 1): EventResult {
  if (result.effect === undefined) return result;
  const { event, action, writes, updates, timers, syncs, resets, readsClock } = result.effect;
  const spend = [component, (remaining as number) - amount] as const;
  return {
    ...result,
    effect: { event, action, writes: [...writes, spend], updates, timers, syncs, resets, readsClock },
  };
}

function collectAlsoEnabled(results: readonly EventResult[]): string[] {
  const actions: string[] = [];
  for (const { alsoEnabled } of results) if (alsoEnabled !== undefined) actions.push(...alsoEnabled);
  return actions;
}
