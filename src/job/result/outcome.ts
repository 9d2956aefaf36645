/**
 * The *outcome of a configuration* is what reports receive: the result of a search or of random runs together with the
 * files that were written for its failures, or else an error.
 */

import type { ExceptionRun } from "../../modelling/trace/exception.ts";
import type { Shrunk } from "../../random/shrink/shrink.ts";
import type { RunFailure, SimulationResult } from "../../random/simulate/results/result.ts";
import type { CheckResult } from "../../search/analysis/result.ts";
import type { Counterexample } from "../../verdict/result.ts";
import type { ReplayOutcome } from "../saved/outcome.ts";
import type { FailureExplanation } from "./explanation.ts";

export type ConfigurationResult = CheckResult | ReportedSimulation;

export interface ErrorData {
  /** The error code, such as `SYN010`. Unexpected errors have the code `SYN999`. */
  readonly code: string;
  readonly message: string;
  readonly hint?: string | undefined;
  /** Lines with the evidence, such as two results that should have been equal. */
  readonly details?: readonly string[];
  /** The warnings about deferred work, which may be the cause. */
  readonly warnings?: readonly string[];
  /** The source location of an exception in model code, such as `models/log.ts:12:9`. */
  readonly thrownAt?: string | undefined;
  /** The location of the exception's innermost frame, if that is in a package. */
  readonly thrownInPackage?: string | undefined;
  /** The property that threw the exception, if any. */
  readonly property?: string | undefined;
  /** The initial state of the run that led to the exception, if the model has several. */
  readonly start?: string | undefined;
  /** The number of steps before the exception. */
  readonly steps?: number | undefined;
  /** The path of the trace that leads to the exception. */
  readonly trace?: string | undefined;
}

/** A configuration, such as `basic-paxos/duel`. */
export interface OutcomeBase {
  /** The name of the model, including its configuration. */
  readonly name: string;
  /** The descriptions of the model and of the configuration. */
  readonly about?: readonly [model: string, configuration: string] | undefined;
  /** The command that checks only this configuration. */
  readonly command?: string | undefined;
  /** Set if `synod check` has made its declared runs instead of a search. */
  readonly isSimulated?: boolean;
}

/** A result and the files saved for its failures. The maps are keyed by property name. */
export interface CompletedOutcome<Of extends ConfigurationResult = ConfigurationResult> extends OutcomeBase {
  readonly result: Of;
  /** The paths of the trace files. */
  readonly traces: ReadonlyMap<string, string>;
  /** The commands that replay the traces. */
  readonly replays: ReadonlyMap<string, string>;
  /** The paths of the traces that `--save` has kept as regression tests. */
  readonly kept?: ReadonlyMap<string, string>;
  /** The paths of the HTML pages, for failures that are shown in full. */
  readonly pictures?: ReadonlyMap<string, string>;
  /** The explanations, for failures that are shown in full. */
  readonly explanations?: ReadonlyMap<string, FailureExplanation> | undefined;
}

export interface SearchOutcome extends CompletedOutcome<CheckResult> {
  /** The saved failures that no longer fail or can no longer be replayed to the end. */
  readonly gone: readonly ReplayOutcome[];
}

/** What `synod simulate` made of a failing run by shrinking it. */
export interface ShrunkFailure {
  readonly counterexample: Counterexample;
  /** Whether a search proved that no shorter run violates the property. */
  readonly isShortest: boolean;
  readonly stoppedBy?: Shrunk["stoppedBy"] | undefined;
  readonly isOutOfWork?: true | undefined;
  /** The option that set the time limit, if that was reached. */
  readonly timeOption?: string;
  /** The first error in a run that the shrinker tried. Such a run is skipped, unless it never ends. */
  readonly error?: string | undefined;
  readonly explanation?: FailureExplanation | undefined;
  /** The paths of the trace and its page, and the command that replays it. */
  readonly trace?: string | undefined;
  readonly picture?: string | undefined;
  readonly replay?: string | undefined;
}

/** A failure of `synod simulate`. Its `counterexample` is always the original run. */
export interface SimulationFailure extends RunFailure {
  readonly shrunk?: ShrunkFailure;
}

export interface ReportedSimulation extends SimulationResult {
  readonly failures: readonly SimulationFailure[];
}

export interface SimulationOutcome extends CompletedOutcome<ReportedSimulation> {
  /** Every saved failure that was replayed. */
  readonly retried: readonly ReplayOutcome[];
}

/** A result, together with the saved failures that were replayed. */
export type EngineOutcome =
  | Pick<SearchOutcome, "result" | "gone" | "about" | "explanations" | "pictures">
  | Pick<SimulationOutcome, "result" | "retried" | "about" | "explanations" | "pictures">;

/** A configuration whose check was aborted by an error. */
export interface ErrorOutcome extends OutcomeBase {
  readonly error: ErrorData;
  /** The run that led to the error, if model code threw it. */
  readonly exception?: ReportedException;
}

export type Outcome = SearchOutcome | ErrorOutcome;

export interface ReportedException extends ExceptionRun {
  /** The folder that source locations are relative to. */
  readonly folder: string;
  /** The command that replays the trace, if it was saved. */
  readonly replay?: string | undefined;
  /** The path of the run as it was found, if a shrunk one was saved next to it. */
  readonly original?: string | undefined;
  /** The path of the trace, if `--save` has kept it as a regression test. */
  readonly kept?: string | undefined;
  /** The path of the HTML page, if it was saved. */
  readonly picture?: string | undefined;
  /** The code that the run has executed. */
  readonly explanation?: FailureExplanation | undefined;
}
