/**
 * Prevents false passes: it changes "held" to "unknown" for a property that a complete search has examined less than it
 * seems to have. One cause is a bound that *stops time*: it cuts off a timer or a message with a deadline, so that no
 * run gets past that deadline. This file also lists the bounds for the result.
 */
import { exclude, findByName, includesName } from "../../base/lists.ts";
import { NEVER_WAITED } from "../../modelling/define/fault-free-tally.ts";
import type { Property } from "../../modelling/define/property.ts";
import type { SeenValuesLookup, System } from "../../modelling/define/system.ts";
import type { PropertyResult } from "../../verdict/result.ts";
import type { PropertyEvaluator } from "../engine/evaluation/evaluator.ts";
import type { BoundResult } from "./result.ts";
import { reviseResult } from "./revise-result.ts";

/** The limit of a bound that a node reports, but that the system does not list. */
export const UNDECLARED = "undeclared";

/** Returns the declared bounds, and any others that were reached. */
export function listBoundResults(system: System<unknown>, listSeenValues: SeenValuesLookup): BoundResult[] {
  const declared = system.bounds.map(({ name, limit, reached, roles }) => ({
    name,
    limit,
    reached: reached(listSeenValues),
    ...(roles && { roles }),
  }));
  const others = [...(system.reported?.() ?? [])].filter((name) => !includesName(declared, name));
  const all = [...declared, ...others.sort().map((name) => ({ name, limit: UNDECLARED, reached: true }))];
  return all.map((bound) => (system.stoppingTime?.().has(bound.name) ? { ...bound, stopsTime: true } : bound));
}

/** Returns the bounds that have stopped time, although neither the system nor a property lists them in `upTo`. */
export function listUnacceptedTimeStops(
  { stoppingTime, assumptions }: System<unknown>,
  property: object | undefined,
): string[] {
  const accepted = [...(assumptions?.upTo ?? []), ...((property && Reflect.get(property, "upTo")) ?? [])];
  return exclude([...(stoppingTime?.() ?? [])], accepted).sort();
}

export const GIVE_UP_ADVICE = "let the node give up instead, as with `enabled` on a timer";

/** Says that some bounds have stopped time, and what the user can do about it. */
export const describeTimeStops = (bounds: readonly string[]): string =>
  `the bound ${bounds.join(" and ")} cuts off a step that has a deadline, which can stop time for all nodes; ${GIVE_UP_ADVICE}, or check only the runs until then with time: { upTo: ${JSON.stringify(bounds)} }`;

/**
 * Leaves a property undecided if time stopped in runs that might have violated it. A
 * `recovers` property is also undecided if its fault-free runs were cut off or never needed.
 */
export function withdrawFalsePasses<State>(
  results: readonly PropertyResult[],
  properties: readonly Property<State>[],
  system: System<State>,
  evaluator: PropertyEvaluator<State>,
): PropertyResult[] {
  return results.map((result) => {
    if (result.status === "violated") return result;
    const tracked = evaluator.properties.find(({ property }) => property.name === result.name);
    // For `recovers`: why a fault-free run was cut off, and whether any began in a state where the goal was false.
    const { undecided, hasWaited } = tracked?.continuations ?? {};
    if (undecided !== undefined) return reviseResult(result, { status: "unknown", undecided });
    if (result.status !== "held") return result;
    const timeStoppedAt = listUnacceptedTimeStops(system, findByName(properties, result.name));
    if (timeStoppedAt.length > 0) return reviseResult(result, { status: "unknown", timeStoppedAt });
    return result.isRecovery && !hasWaited
      ? reviseResult(result, { status: "unknown", saysNothing: NEVER_WAITED })
      : result;
  });
}
