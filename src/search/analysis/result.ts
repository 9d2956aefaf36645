/**
 * The result of a check, as plain data. Every report is generated from it. The comments use these terms:
 *
 * - A *witness* is a `sometimes` property: a state that must be reachable. A check that misses one is *vacuous*.
 * - A *progress* property is a liveness or `possible` property.
 * - A *bound* is a limit that keeps the model finite. It *cuts off* the steps that would exceed it.
 * - A *staged* search runs in stages, each of which starts at a witness that the previous one has reached.
 * - A model *draws* parameters if its random runs use randomly chosen values for them.
 */

import type { Site } from "../../base/site.ts";
import type { ResultWarnings } from "../../modelling/define/accepted-warnings.ts";
import type { Evidence, PropertyRole } from "../../modelling/define/evidence.ts";
import type { ParameterAssignment } from "../../modelling/define/parameters.ts";
import type { StoppedTimer, TimingAssumptions } from "../../modelling/define/system.ts";
import type { UncheckedProperty } from "../../modelling/define/unchecked.ts";
import type { Replay } from "../../modelling/trace/replay.ts";
import type { VerdictBasis } from "../../verdict/ledger.ts";
import type { LimitKind, SearchStatistics } from "../engine/limits.ts";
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

/** The reason why a check is inconclusive. */
export type Inconclusive =
  /** `advice` is set if the search has taken longer than the model's own `searchLimit`. */
  | { readonly kind: "limit"; readonly limit: LimitKind; readonly advice?: string }
  /**
   * Some witness was never reached, some goal was always exempt or never triggered, or some action was never enabled.
   */
  | ({ readonly kind: "vacuous" } & VacuityDetails)
  /** A staged search cannot decide progress properties, or a `recovers` property was only sampled. */
  | ({ readonly kind: "unjudged"; readonly properties: readonly string[] } & VacuityDetails)
  /** A bound cuts off runs before they reach the goal of a progress property, or stops time. */
  | ({ readonly kind: "cut off"; readonly properties: readonly string[] } & VacuityDetails);

/** Both arrays are empty unless the check is vacuous. */
interface VacuityDetails {
  readonly witnesses: readonly string[];
  readonly actions: readonly string[];
  /** The timers among the actions that would have fired but for the timeout budget, if there are any. */
  readonly stoppedTimers?: readonly StoppedTimer[];
  /** Set if some run has used up the timeout budget, so that a higher one may enable the actions. */
  readonly isOutOfTimeouts?: true;
  /** The roles whose restart is among the actions because all of their fields are durable. */
  readonly durableRoles?: readonly string[];
  /** Set if the configurations of the model divide its actions among them. */
  readonly usesExercises?: true;
}

export interface Counterexample extends Omit<Replay, "states"> {
  readonly property: string;
  readonly evidence: Evidence;
  /** The index of the initial state that the trace starts from. */
  readonly initial: number;
  /** The path of the saved failure, if the counterexample came from a file rather than from the search. */
  readonly saved?: string;
  /** Set if it is not the run in that file, but was found by a search for the same bug. */
  readonly isFoundBySearch?: true;
  /** If the model draws parameters: the values of all parameters in this run, and those that are not the defaults. */
  readonly parameters?: ParameterAssignment["parameters"];
  readonly changed?: ParameterAssignment["changed"];
  readonly needs?: ParameterAssignment["needs"];
  /** Set if the model draws nothing, and `parameters` are those of a smaller cluster that shrinking has found. */
  readonly isLowered?: true;
}

/** The shallowest state in which a goal is still pending and a bound cuts off an event. */
export interface CutOffRun {
  readonly bounds: readonly string[];
  /** The number of steps from an initial state. */
  readonly steps: number;
  /** For `endsOnlyWhen`, the number of terminal states that are cut off in this way. */
  readonly ends?: number;
  /** For `eventuallyAlways`, true if the goal holds in that state. It could still be lost beyond the bound. */
  readonly goalHolds?: boolean;
}

export interface PropertyResult {
  // The definition of the property.
  readonly name: string;
  readonly kind: "always" | "step" | "possible" | "eventually" | "ending";
  readonly about: string;
  readonly source: string;
  readonly role?: PropertyRole;
  /** The call stack of the property's definition, innermost frame first. */
  readonly definedAt: readonly Site[];

  // The outcome.
  /** `unknown` if the property was left undecided. */
  readonly status: "held" | "violated" | "unknown";
  readonly counterexample?: Counterexample;
  /** Set if the counterexample is not known to be a shortest one. */
  readonly isShortest?: false;

  // What limits the meaning of "held".
  /** The timers and actions whose fairness a liveness property relies on. Message delivery is always assumed. */
  readonly restsOn?: readonly string[];
  /** Set for a per-member property whose array was empty in every state. */
  readonly isEmpty?: true;
  /** Set if the bounds are too small for the property to fail, so that holding says nothing. */
  readonly isOutOfReach?: true;
  /** Set for an `endsOnlyWhen` property if no state is terminal. */
  readonly hasNoEnds?: true;
  /** The bounds at which an `endsOnlyWhen` property lets a run end in any state. */
  readonly mayEndAt?: readonly string[];
  /** Set for a refinement, which says nothing about the liveness of its specification. */
  readonly isRefinement?: true;
  /** Set for a `recovers` property, which covers only one schedule from a state. */
  readonly isRecovery?: true;
  /** Set if a `recovers` property was tried from only some of the states that were searched for other properties. */
  readonly isSampled?: true;
  /** For a `recovers` property, describes the nodes that stayed down, if any. */
  readonly down?: string;
  /** Set if a `recovers` property exempts the states in which too many nodes are recovering. */
  readonly exemptsRecovering?: true;
  /** Set for an `eventuallyAlways` property, with the bounds that it accepts. */
  readonly persistence?: { readonly upTo: readonly string[] };

  // Why the property is undecided, or its pass is vacuous.
  /** Why a fault-free run has left the property undecided. */
  readonly undecided?: string;
  /** A run to the state from which that fault-free run began. `run` is its 1-based number in a simulation. */
  readonly undecidedRun?: Counterexample & { readonly run?: number };
  /** The bounds that left the property undecided by stopping time. */
  readonly timeStoppedAt?: readonly string[];
  /** Explains why the property would hold regardless of what the protocol does, which makes the check vacuous. */
  readonly saysNothing?: string;
  /** Set if a bound prevented a liveness property from being decided. */
  readonly cutOff?: CutOffRun;

  /** How many times the property was evaluated. In all other states, its result was already cached. */
  readonly evaluations: number;
}

/** Returns the names of the `recovers` properties that are undecided because they were only sampled. */
export function listSampled({ properties }: Pick<CheckResult, "properties">): string[] {
  return properties.filter(({ isSampled, status }) => isSampled && status === "unknown").map(({ name }) => name);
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

export interface WitnessResult extends Pick<PropertyResult, "name" | "about" | "definedAt"> {
  readonly reached: boolean;
  /** The length of a shortest run that reaches the witness. Decision diagrams and random runs may not know it. */
  readonly steps?: number;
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

/** The fields common to the results of model checking and of simulation. */
export interface CommonResult extends ParameterAssignment, ResultWarnings {
  readonly name: string;
  /** The call stack of the model's definition, innermost frame first. */
  readonly definedAt: readonly Site[];
  /** The property that was expected to be violated. */
  readonly expected?: string;
  /** Whether the expected violation was found or, if none was expected, whether nothing was violated. */
  readonly asExpected: boolean;
  /** What the model says that its bounds do not cover. With drawn parameters, it has said so in every draw. */
  readonly leavesOut?: readonly string[];
  /** The properties on which the verdict says nothing. They are not among `properties`. */
  readonly unchecked?: readonly UncheckedProperty[];
  /** The roles with object nodes. The verdict assumes that their views are complete. */
  readonly assumedViews?: readonly string[];
  /** The roles whose objects have a `fake`. The verdict covers no other times, and no other random numbers. */
  readonly faked?: { readonly clock: readonly string[]; readonly random: readonly string[] };
  /** What the verdict of a job needs to know about the model. It is not a stable part of the API. */
  readonly basis?: VerdictBasis;
  /** Actions that were enabled despite being declared idle. */
  readonly notIdle: readonly string[];
  readonly seconds: number;
  /** Throughput, in states or steps per second. */
  readonly rate: number;
  /** The memory used by the whole process at the end, in bytes. */
  readonly memory: number;
}

/** The result of `check`. The counts are totals over all stages, and include only representatives if it was reduced. */
export interface CheckResult extends CommonResult, SearchStatistics {
  readonly verdict: CheckVerdict;
  readonly inconclusive?: Inconclusive;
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
  readonly properties: readonly PropertyResult[];
  readonly witnesses: readonly WitnessResult[];
  /** Every stage except the last. Their states are included in the totals. */
  readonly stages: readonly StageResult[];
  /** Set if nothing was searched, and this is the result of replaying the saved failure with this path. */
  readonly replayOf?: string;
  /** The prepared state in which the search began, if any. */
  readonly startsFrom?: string;
  readonly bounds: readonly BoundResult[];
  /** For a system with time, the limits on drift, delays and pauses within which it was searched. */
  readonly assumptions?: TimingAssumptions;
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
