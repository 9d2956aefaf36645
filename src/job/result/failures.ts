/** The failures of a result, in the order in which reports show them. */

import { findByName } from "../../base/lists.ts";
import type { RandomRunOrigin } from "../../modelling/trace/exception.ts";
import type { Counterexample } from "../../verdict/result.ts";
import type { ConfigurationResult, ShrunkFailure } from "./outcome.ts";

interface RankedFailure {
  readonly result: ConfigurationResult;
  readonly counterexample: Counterexample;
}

/**
 * Orders failures for a report: the expected one first, then guarantees, and auxiliary properties (lemmas) after all
 * others. Among equals, the shorter trace comes first.
 */
export function compareByInterest(one: RankedFailure, other: RankedFailure): number {
  return getRank(one) - getRank(other) || one.counterexample.steps.length - other.counterexample.steps.length;
}

const RANKS = { expected: 0, guarantee: 1, plain: 2, auxiliary: 3, withoutTrace: 4 };

function getRank({ result, counterexample: { property, steps } }: RankedFailure): number {
  if (property === result.expected) return RANKS.expected;
  const { kind, role } = findByName(result.properties, property) ?? {};
  // The goal is unreachable from the initial state, so there is nothing to see.
  if (kind === "possible" && steps.length === 0) return RANKS.withoutTrace;
  return role === "guarantee" || role === "auxiliary" ? RANKS[role] : RANKS.plain;
}

/** A counterexample, and the random run that found it. `random` is absent if it came from a search or a saved trace. */
export interface FoundFailure {
  readonly counterexample: Counterexample;
  readonly random?: RandomRunOrigin | undefined;
  readonly shrunk?: ShrunkFailure | undefined;
}

/** Returns the failures of a result, the most interesting first. */
export function listFailures(result: ConfigurationResult): FoundFailure[] {
  return collectFailures(result).sort((a, b) => compareByInterest({ result, ...a }, { result, ...b }));
}

function collectFailures(result: ConfigurationResult): FoundFailure[] {
  if (result.method === "search")
    return result.properties.flatMap(({ counterexample }) => (counterexample ? { counterexample } : []));
  return result.failures.map(({ counterexample, run, strategy, conditions, shrunk }) => {
    return {
      counterexample,
      shrunk,
      random: counterexample.saved === undefined ? { seed: result.seed, run, strategy, conditions } : undefined,
    };
  });
}
