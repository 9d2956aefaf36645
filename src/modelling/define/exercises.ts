/**
 * Implements the `exercises` option of a configuration. Any configuration may exercise a step (verdict/steps.ts), but
 * one that lists it must do so itself. The others then need not, even with parameters that the user has set.
 *
 * A configuration with `draws` picks some parameter values at random (draws.ts), and its actions may depend on them. So
 * this module also samples the combinations of those values.
 */

import { combineHash } from "../../base/hash.ts";
import { exclude } from "../../base/lists.ts";
import type { Configuration } from "./configuration.ts";
import { type DrawDomain, formatCombination, type ModelDraws, pickCombination } from "./draws.ts";
import { requireKnown } from "./names.ts";
import type { ParameterValues } from "./parameters.ts";
import type { System } from "./system.ts";

/**
 * Returns whether a plain `synod check` runs a configuration and expects it to pass. Only such a configuration can
 * relieve the others of an action.
 */
export const isRoutine = ({ full, simulateOnly, runs, expect }: Configuration) =>
  !full && !expect && (!simulateOnly || runs !== undefined);

/** Returns the actions that only other configurations must enable. */
export function listExercisedElsewhere(
  actions: readonly string[],
  ownActions: readonly string[],
  configurations: readonly Configuration[],
): string[] {
  const listed = configurations.filter(isRoutine).flatMap(({ exercises = [] }) => exercises);
  return actions.filter((action) => listed.includes(action) && !ownActions.includes(action));
}

/** Returns the actions that a build declares idle, without those that its configuration must exercise. */
export function listIdleActions(
  { idle = [], system }: { readonly idle?: readonly string[]; readonly system: System<unknown> },
  ownActions: readonly string[],
): string[] {
  return idle.flatMap((name) => {
    // A name also stands for the kinds of its action, which follow it in parentheses.
    const meant = system.actions.filter((action) => action === name || action.startsWith(`${name} (`));
    const remaining = exclude(meant, ownActions);
    return remaining.length === meant.length ? name : remaining;
  });
}

interface ExercisedModel {
  readonly name: string;
  readonly system: System<unknown>;
  readonly draws?: ModelDraws<ExercisedModel>;
}

/** The limits on the combinations that are sampled to find an action, and on those that are built. */
const LIMITS = { sampled: 100_000, built: 1000 };

/**
 * Validates the actions that a configuration lists, and attaches them to its model. Throws SYN006 if an
 * action exists neither in the model nor in any sampled draw.
 */
export function attachExercises<Built extends ExercisedModel>(
  built: Built,
  exercises: Configuration["exercises"],
): Built {
  if (exercises === undefined) return built;
  const known = new Set<string>();
  for (const { system } of generateInstances<ExercisedModel>(built)) {
    for (const action of system.actions) known.add(action);
    if (exercises.every((action) => known.has(action))) break;
  }
  for (const action of exercises) requireKnown(`${built.name} exercises`, action, [...known]);
  return { ...built, exercises };
}

/** Yields a model and then, if it draws parameters, the models for a sample of their distinct combinations. */
export function* generateInstances<Built extends { readonly draws?: ModelDraws<Built> }>(
  first: Built,
): Generator<Built> {
  yield first;
  const { draws } = first;
  if (draws === undefined) return;
  for (const combination of sampleCombinations(draws, LIMITS.built)) yield draws.build(combination);
}

/** Yields a sample of the distinct combinations that may be drawn. */
export function* sampleCombinations(domain: DrawDomain, limit: number): Generator<ParameterValues> {
  const total = Object.values(domain.values).reduce((product, list) => product * new Set(list).size, 1);
  const tried = new Set<string>();
  let yielded = 0;
  let picks = 0;
  // The picks come from a hash of the counters, so the sample is the same every time.
  for (let attempt = 0; attempt < LIMITS.sampled && yielded < limit && tried.size < total; attempt++) {
    const combination = pickCombination(
      domain.values,
      (list) => list[(combineHash(attempt, ++picks) >>> 0) % list.length],
    );
    const text = formatCombination(combination);
    if (tried.has(text)) continue;
    tried.add(text);
    if (!domain.allows(combination)) continue;
    yielded++;
    yield combination;
  }
}
