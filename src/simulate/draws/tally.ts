/** What the draws of a simulation have tried. Its size does not depend on their number. */
import type { Domain } from "../../define/draws.ts";
import type { ParameterValue } from "../../define/parameters.ts";

/** The combinations of parameter values that a simulation has drawn. */
export interface DrawsResult {
  /** The number of draws. A combination may be drawn more than once. */
  readonly count: number;
  /** For each drawn parameter, the number of runs with each of its values, which may be 0. */
  readonly parameters: readonly {
    readonly name: string;
    readonly values: readonly { readonly value: ParameterValue; readonly runs: number }[];
  }[];
}

/** Returns the tally of one draw, or an empty one. */
export function tallyOf({ values }: Domain, combination: Domain["first"] = {}, runs = 0): DrawsResult {
  const parameters = Object.entries(values).map(([name, list]) => ({
    name,
    values: [...new Set(list)].map((value) => ({ value, runs: value === combination[name] ? runs : 0 })),
  }));
  return { count: runs > 0 ? 1 : 0, parameters };
}

/** Adds two tallies of the same domain. */
export function addedTallies(one: DrawsResult, other: DrawsResult): DrawsResult {
  const parameters = one.parameters.map(({ name, values }, at) => ({
    name,
    values: values.map(({ value, runs }, nth) => ({ value, runs: runs + other.parameters[at]!.values[nth]!.runs })),
  }));
  return { count: one.count + other.count, parameters };
}
