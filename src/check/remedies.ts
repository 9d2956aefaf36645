/** Decides whether the option `reduce` applies to a model, and so is a *remedy* that may let a long search finish. */

import { isEnding, isLiveness } from "../modelling/define/property.ts";
import type { System } from "../modelling/define/system.ts";
import type { CheckResult, Remedy } from "../search/analysis/result.ts";
import type { ReductionInput } from "../search/engine/reduce/reduction.ts";
import { findTranspositions } from "../search/engine/reduce/transpositions.ts";
import type { CheckOptions, Engine } from "./options.ts";

/** Returns the options that a search could be given in addition to its own. */
export function listRemedies<State>(part: ReductionInput<State>, { reduce }: CheckOptions): Remedy[] {
  const isReducible = findReasonNotToReduce(part, undefined) === undefined && hasSomethingToReduce(part.system);
  return !reduce && isReducible ? ["reduce"] : [];
}

/** Returns whether `reduce` could drop messages or use symmetry. */
function hasSomethingToReduce(system: System<unknown>): boolean {
  const mayDropMessages = system.components.some(({ inboxOf, isOrdered }) => inboxOf !== undefined && !isOrdered);
  return mayDropMessages || findTranspositions(system).permutations > 1;
}

/** Returns the reason, if any, why reduction cannot be used, such as a property that depends on runs it might omit. */
export function findReasonNotToReduce<State>(
  { system, properties }: ReductionInput<State>,
  engine: Engine | undefined,
): Pick<CheckResult, "notReduced" | "notReducedFor"> | undefined {
  if (engine === "diagrams") return { notReduced: "decision diagrams hold the full state space" };
  if (system.components.some(({ internal }) => internal !== undefined))
    return { notReduced: "the reductions do not cover time, unsynced writes, partitions or disconnections" };
  const found = properties.find((each) => isLiveness(each) || isEnding(each));
  if (found === undefined) return undefined;
  const reason = isLiveness(found) ? "is a liveness property" : "checks terminal states";
  return { notReduced: `${found.name} ${reason}`, notReducedFor: found.name };
}
