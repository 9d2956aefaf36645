/** The result of a search. It adds the statistics of the search to what every result has (verdict/result.ts). */

import { listNames } from "../../base/lists.ts";
import type { CommonResult } from "../../verdict/result.ts";
import type { SearchStatistics } from "../engine/limits.ts";
import type { ReductionResult } from "../engine/reduce/reduction.ts";
import type { ExpansionStatistics } from "../engine/state-space.ts";
import type { CoveredStep } from "../engine/step-coverage.ts";

/**
 * - `held`: the whole bounded state space was explored, every property holds, and every witness was reached. If the
 *   result has `stages` or `startsFrom`, that space contains only the runs that continue from there.
 * - `violated`: a counterexample was found.
 * - `inconclusive`: the search hit a limit, the check was vacuous, or a property was left undecided.
 */
export type CheckVerdict = "held" | "violated" | "inconclusive";

/** Returns the names of the `recovers` properties that are undecided because they were only sampled. */
export function listSampled({ properties }: Pick<CommonResult, "properties">): string[] {
  return listNames(properties.filter(({ isSampled, status }) => isSampled && status === "unknown"));
}

/** Returns whether a longer search could have decided more. */
export function isUnfinished(result: CheckResult): boolean {
  return result.inconclusive?.kind === "limit" || listSampled(result).length > 0;
}

export interface EngineFigures extends ExpansionStatistics {
  /** The number of successors actually built. The other steps changed nothing, or repeated another step. */
  readonly built: number;
  /** The number of 32-bit words per state. */
  readonly words: number;
  /** How many times all states were repacked because ids needed more bits. */
  readonly relayouts: number;
  /** The number of threads of the search itself, which is always 1. */
  readonly threads: number;
  /** The number of levels of the decision diagrams. It is absent after an explicit search. */
  readonly levels?: number;
}

/** Returns whether the decision diagrams gave the answer, rather than the explicit search. */
export function isFromDiagrams(engine: EngineFigures): engine is EngineFigures & { readonly levels: number } {
  return engine.levels !== undefined;
}

/** The time spent on parts of the search, in seconds. */
export interface SearchTimings {
  readonly relayouts: number;
  /** The slowest property, if its evaluation time is worth reporting. */
  readonly slowest?: SlowProperty;
  /** The evaluation time of all invariants, step properties and witnesses, if `slowest` is set. */
  readonly properties?: number;
  /** After a slow search, the part of the state that took the most values. */
  readonly largest?: Growth;
  /** The time in which decision diagrams reached a verdict, if the explicit search then continued for its figures. */
  readonly diagrams?: number;
}

export interface SlowProperty {
  readonly property: string;
  readonly seconds: number;
  /** Of the parts of the state that the property reads, the one with the most values. */
  readonly reads?: { readonly name: string; readonly values: number };
}

export interface BoundResult {
  readonly name: string;
  /** The value of the bound, or "undeclared" if a node reports the bound but the system does not list it. */
  readonly limit: number | string;
  readonly reached: boolean;
  /** Set if the bound has cut off a timer or a message with a deadline, so that no node got past that deadline. */
  readonly stopsTime?: true;
  /** For a restart budget that cannot strike every node, the roles that can crash. */
  readonly roles?: readonly string[];
}

/** The result of a stage other than the last. */
export interface StageResult extends Pick<SearchStatistics, "distinct" | "generated" | "terminal"> {
  /** The witness that the stage reached. */
  readonly reach: string;
  /** The total number of steps from the initial state. */
  readonly steps: number;
}

/** A part of the state that took many distinct values. */
export interface Growth {
  /** The name of a node, inbox or variable. */
  readonly component: string;
  readonly field?: string;
  /** What was counted: distinct values or, for a collection, distinct lengths. */
  readonly took: "values" | "lengths";
  readonly count: number;
  /** For an inbox, the most common message type. */
  readonly message?: string;
  /** Suggestions for shrinking the state space. Each is one sentence with no trailing full stop. */
  readonly advice: readonly string[];
}

/** The extent of the random runs that accompanied a search. They are those of a simulation with this seed. */
export interface AccompanyingRuns {
  readonly seed: number;
  readonly runs: number;
  readonly steps: number;
  /** The simulated runs among them. This field and the next are as in the result of a simulation. */
  readonly inPlace?: { readonly runs: number; readonly steps: number; readonly unconfirmed?: readonly string[] };
  readonly hasStoppedTrials?: true;
}

/** The limit on the timeouts, actions and faults of a search, in a shard that a release before 0.12.0 has written. */
export interface StoredExternalLimit {
  /** The trace whose events the runs had, if any, and the number of other events that they could have. */
  readonly trace?: string;
  readonly searched: number;
  readonly level: number | null;
}

/** An option that may let a search finish. */
export type Remedy = "reduce";

/** The result of `check`. The counts are totals over all stages, and include only representatives if it was reduced. */
export interface CheckResult extends CommonResult, SearchStatistics {
  readonly method: "search";
  readonly verdict: CheckVerdict;
  /** If the search hit a limit, the part of the state that took many values. The state space may be infinite. */
  readonly growth?: Growth;
  /** The guided runs beside the search, if there were any and the search did not finish. */
  readonly guided?: AccompanyingRuns;
  /** If the search hit a limit, the options that may let it finish. */
  readonly remedies?: readonly Remedy[];
  /** Only a stored result has this. */
  readonly external?: StoredExternalLimit;
  readonly reduction?: ReductionResult;
  /** Explains why `reduce` was ignored. */
  readonly notReduced?: string;
  /** The name of the property that made the search ignore `reduce`, if a property did. */
  readonly notReducedFor?: string;
  /** Every stage except the last. Their states are included in the totals. */
  readonly stages: readonly StageResult[];
  readonly bounds: readonly BoundResult[];
  /**
   * Step coverage by phase, which is empty for staged searches and for systems without nodes. This field and the next
   * two are missing from results produced by earlier versions.
   */
  readonly covered?: readonly CoveredStep[];
  /** The actions that were enabled in some state, and those that never were, whether or not they are declared idle. */
  readonly enabled?: readonly string[];
  readonly neverEnabled?: readonly string[];
  readonly engine: EngineFigures;
  /** The timings behind the report's remarks on a slow search. They are unrelated to the delays of messages. */
  readonly delays: SearchTimings;
}

/** The statistics of a search in progress. A long search periodically adds the part of the state that is growing. */
export interface SearchProgress extends SearchStatistics {
  readonly growth?: Growth;
  /** Set if the verdict is known, and the explicit search goes on only for its statistics. */
  readonly awaitsStatistics?: true;
  /** The guided runs so far. If they have found a violation, the search is looking for a shorter trace. */
  readonly guided?: Pick<AccompanyingRuns, "runs" | "steps"> & {
    readonly hasFound: boolean;
    /** The message of an exception in one of them. The search is then looking for an earlier failure. */
    readonly thrown?: string;
  };
}
