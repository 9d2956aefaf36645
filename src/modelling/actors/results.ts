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
  /** The handlers that have run, but that no effect names: those that have changed nothing, or have run inline. */
  readonly alsoEnabled?: readonly string[] | undefined;
  /** What the reducer asked of its environment: choices, syncs and timers. */
  readonly requests?: EnvironmentRequests | undefined;
  /** For a delivery to a node with a disk, the update that only removes the message. A crash in `sync()` needs it. */
  readonly taking?: Effect["updates"];
  /** For a step that syncs, its outcome if no crash interrupts it. */
  readonly completed?: { readonly local: Value; readonly recorded: readonly Value[] } | undefined;
}

/** Builds a group from a function that computes the results of its events. */
export function createResultGroup(
  name: string,
  reads: readonly number[],
  computeResults: (values: readonly Value[], filter?: EventFilter) => readonly EventResult[],
): Group {
  // The engines ask for `alsoEnabled` right after `expand`, which would otherwise double their work for a new inbox.
  let lastValues: readonly Value[] | undefined;
  let lastFilter: EventFilter | undefined;
  let lastResults: readonly EventResult[] = [];
  return {
    name,
    reads,
    expand(values, filter) {
      lastResults = computeResults(values, filter);
      lastValues = values;
      lastFilter = filter;
      // Use a plain loop, because this runs for every new inbox.
      const effects: Effect[] = [];
      for (const { effect } of lastResults) if (effect !== undefined) effects.push(effect);
      return effects;
    },
    cutOffs: (values, filter) =>
      computeResults(values, filter).flatMap(({ event, bounds }) => bounds.map((bound) => ({ event, bound }))),
    alsoEnabled: (values, filter) =>
      collectAlsoEnabled(values === lastValues && filter === lastFilter ? lastResults : computeResults(values, filter)),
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
