/**
 * Counts how many runs each parameter value got, when a simulation draws parameters at random. The size of a tally does
 * not depend on the number of draws.
 *
 * A parameter may declare `needs`: the values that other parameters must have for it to have an effect. The field
 * `effective` lists the values with which such a parameter did have one.
 */

import { compareSortKeys, dedupe } from "../../../base/lists.ts";
import type { DrawDomain, DrawsResult } from "../../../modelling/define/draws.ts";
import { hasEffect } from "../../../modelling/define/needs.ts";
import type { ParameterAssignment, ParameterValue } from "../../../modelling/define/parameters.ts";

/** Returns the tally of one draw, or an empty one. `model` has the fixed values and the needs. */
export function createDrawTally(
  { values }: DrawDomain,
  combination: DrawDomain["first"] = {},
  runs = 0,
  model?: ParameterAssignment,
): DrawsResult {
  const parameters = Object.entries(values).map(([name, list]) => ({
    name,
    values: dedupe(list).map((value) => ({ value, runs: value === combination[name] ? runs : 0 })),
  }));
  const draw = { ...model, parameters: { ...model?.parameters, ...combination } };
  const effective = buildEffectiveField(draw.needs, (name) => (hasEffect(name, draw) ? [draw.parameters[name]!] : []));
  return { count: runs > 0 ? 1 : 0, parameters, ...effective };
}

/** Adds two tallies of the same domain. */
export function addDrawTallies(one: DrawsResult, other: DrawsResult): DrawsResult {
  const parameters = one.parameters.map(({ name, values }, at) => ({
    name,
    values: values.map(({ value, runs }, nth) => ({ value, runs: runs + other.parameters[at]!.values[nth]!.runs })),
  }));
  const effective = buildEffectiveField(one.effective ?? other.effective, (name) => {
    const values = new Set([one, other].flatMap((tally) => tally.effective?.[name] ?? []));
    return [...values].sort(compareSortKeys);
  });
  return { count: one.count + other.count, parameters, ...effective };
}

/**
 * Returns `{ effective }` with the values of each parameter that is a key of `byName`, to be spread into a tally. A
 * model without `needs` has no `byName`, and does not get the field.
 */
function buildEffectiveField(byName: object | undefined, listValues: (name: string) => ParameterValue[]) {
  return byName && { effective: Object.fromEntries(Object.keys(byName).map((name) => [name, listValues(name)])) };
}
