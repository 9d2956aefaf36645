/** What the draws of a simulation have tried. Its size does not depend on their number. */
import type { Domain, DrawsResult } from "../../define/draws.ts";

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
