/** What a search and random runs both return, as plain data. The verdict and every report are derived from it. */

import type { LimitKind } from "../base/long-work.ts";
import type { Site } from "../base/site.ts";
import type { ResultWarnings, WarningAcceptances } from "../modelling/define/accepted-warnings.ts";
import type { Evidence, PropertyRole } from "../modelling/define/evidence.ts";
import type { StateAssumptions } from "../modelling/define/host.ts";
import type { JobPart } from "../modelling/define/job-part.ts";
import type { ParameterAssignment } from "../modelling/define/parameters.ts";
import type { StoppedTimer, TimingAssumptions } from "../modelling/define/system.ts";
import type { SeenFacts, TentativeWarning } from "../modelling/define/tentative-warnings.ts";
import type { PropertySkip, UncheckedProperty } from "../modelling/define/unchecked.ts";
import type { Replay } from "../modelling/trace/replay.ts";

/** The reason why a result is inconclusive. */
export type Inconclusive =
  /** It would have passed, but has a warning that could hide a violation. */
  | { readonly kind: "warning" }
  /** Random runs have not found the expected violation of this property. */
  | { readonly kind: "missed"; readonly property: string }
  /** The shard has no runs. */
  | { readonly kind: "empty" }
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
interface VacuityDetails extends MissedSteps {
  readonly witnesses: readonly string[];
}

/** The steps that never ran, with likely causes. */
export interface MissedSteps {
  readonly actions: readonly string[];
  /** The timers among the actions that would have fired but for the timeout budget, if there are any. */
  readonly stoppedTimers?: readonly StoppedTimer[];
  /** Set if some run has used up the timeout budget, so that a higher one may enable the actions. */
  readonly isOutOfTimeouts?: true;
}

/** A run that violates a property. If the model draws parameters, it has the values of all parameters in this run. */
export interface Counterexample extends Omit<Replay, "states">, Partial<ParameterAssignment> {
  readonly property: string;
  readonly evidence: Evidence;
  /** The index of the initial state that the trace starts from. */
  readonly initial: number;
  /** The path of the saved failure, if the counterexample came from a file rather than from the search. */
  readonly saved?: string;
  /** Set if it is not the run in that file, but was found by a search for the same bug. */
  readonly isFoundBySearch?: true;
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
  /** Random runs prove nothing, and so have `no-failure` where a search has `held`. */
  readonly status: "held" | "no-failure" | "violated" | "unknown";
  /** The violation that a search has found. Those of random runs are in the result's `failures`. */
  readonly counterexample?: Counterexample;
  /** Set if the counterexample is not known to be a shortest one. */
  readonly isShortest?: false;

  // What limits the meaning of "held".
  /** The timers and actions whose fairness a liveness property relies on. Message delivery is always assumed. */
  readonly restsOn?: readonly string[];
  /** Set for a per-member property whose array was empty in every state. */
  readonly isEmpty?: true;
  readonly emptyReason?: string;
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
  /** Why a fault-free run, or a limit of the property itself, has left it undecided. */
  readonly undecided?: string;
  /** A run to the state from which that fault-free run began. `run` is its 1-based number in a simulation. */
  readonly undecidedRun?: Counterexample & { readonly run?: number };
  /** The bounds that left the property undecided by stopping time. */
  readonly timeStoppedAt?: readonly string[];
  /** Explains why the property would hold regardless of what the protocol does, which makes the check vacuous. */
  readonly saysNothing?: string;
  /** Set if a bound prevented a progress property from being decided. */
  readonly cutOff?: CutOffRun;

  /** How many times the property was evaluated, in all threads. In all other states, its result was already cached. */
  readonly evaluations: number;
  /** How far random runs have examined it, unless a failure stopped them. */
  readonly examined?: PropertyExamination;
  /** Set for a liveness property that no random run violated, unless a failure stopped the runs. */
  readonly goalTimes?: GoalTimes;
}

/** The numbers of runs that have checked a property in every step, and of fast simulated runs that only sampled it. */
export interface RunCounts {
  readonly runs: number;
  readonly sampledRuns: number;
}

export interface PropertyExamination extends RunCounts {
  /** Set if the simulator has made a run in which it did not look for a violation. */
  readonly isAbandoned?: true;
}

/** How many steps it took to reach a liveness goal. Stored as a histogram, so it does not grow with the run count. */
export interface GoalTimes {
  /** The number of waits of each length. */
  readonly met: readonly (readonly [steps: number, waits: number])[];
  /** The number of waits still pending when their run ended. These are not included in `met`. */
  readonly open: number;
}

export interface WitnessResult extends Pick<PropertyResult, "name" | "about" | "definedAt"> {
  readonly reached: boolean;
  /** The length of a shortest run that reaches the witness. Decision diagrams and random runs may not know it. */
  readonly steps?: number;
  /** The first random run (1-based) that reached it. */
  readonly run?: number;
  /** With drawn parameters, the number of runs that reached it, unless a failure stopped them. */
  readonly runs?: number;
}

/** One of several parts into which a simulation is split. */
export interface Shard {
  /** The shard number, from 1 to `of`. */
  readonly part: number;
  readonly of: number;
}

/** What a result keeps of its model, so that the verdict can be reached where the model is not loaded. */
export interface VerdictBasis {
  readonly skips: readonly PropertySkip[];
  /** The place of the configuration in its job. It is undefined for a system that does not come from `defineModel`. */
  readonly part?: JobPart | undefined;
  readonly acceptWarnings?: WarningAcceptances | undefined;
  /** The witnesses that Synod has added to refinements. It is enough that one configuration reaches them. */
  readonly companions?: readonly string[] | undefined;
  /** The names under `idle` that no action has. They may explain a vacuous result. */
  readonly unknownIdle?: readonly string[] | undefined;
  /** The steps that the configuration must run itself. */
  readonly exercises?: readonly string[] | undefined;
  /** The steps that it has run, and those that it leaves to the other configurations (steps.ts). */
  readonly ranSteps?: readonly string[] | undefined;
  readonly leftSteps?: MissedSteps | undefined;
  /** The tentative warnings of this configuration, and the facts that it has seen (vacuity.ts). */
  readonly doubts?: readonly TentativeWarning[] | undefined;
  readonly seen?: readonly SeenFacts[] | undefined;
  /** The facts and the steps of the configurations that are not in the job (check/other-configurations.ts). */
  readonly seenElsewhere?: readonly SeenFacts[] | undefined;
  readonly ranElsewhere?: readonly string[] | undefined;
}

/** `CheckResult` and `SimulationResult` add to this how far the search or the runs have got. */
export interface CommonResult extends ParameterAssignment, ResultWarnings, StateAssumptions {
  readonly name: string;
  readonly method: "search" | "runs";
  readonly verdict: "held" | "no-failure" | "violated" | "inconclusive";
  readonly inconclusive?: Inconclusive;
  readonly properties: readonly PropertyResult[];
  readonly witnesses: readonly WitnessResult[];
  /** The prepared state in which the check began, if any. */
  readonly startsFrom?: string;
  /** Set if this is only the result of replaying the saved failure with this path. */
  readonly replayOf?: string;
  /** The part of the random runs that the result covers. */
  readonly shard?: Shard;
  /** The call stack of the model's definition, innermost frame first. */
  readonly definedAt: readonly Site[];
  /** The property that was expected to be violated. */
  readonly expected?: string;
  /** Whether the expected violation was found or, if none was expected, whether nothing was violated. */
  readonly asExpected: boolean;
  /** What the model says that its bounds do not cover. With drawn parameters, it has said so in every draw. */
  readonly leavesOut?: readonly string[];
  /** For a system with time, the limits on drift, delays and pauses. With drawn parameters, the highest of any draw. */
  readonly assumptions?: TimingAssumptions;
  /** The properties on which the verdict says nothing. They are not among `properties`. */
  readonly unchecked?: readonly UncheckedProperty[];
  /** What the verdict of a job needs to know about the model. It is not a stable part of the API. */
  readonly basis?: VerdictBasis;
  /** The actions that are declared idle, and never ran. */
  readonly idle?: readonly string[];
  /** Actions that were enabled despite being declared idle. */
  readonly notIdle: readonly string[];
  readonly seconds: number;
  /** Throughput, in states or steps per second. */
  readonly rate: number;
  /** The memory used by the whole process at the end, in bytes. */
  readonly memory: number;
}
