/** The JSON reporter. It writes all results as one document; traces are stored in separate files. */

import { summariseError } from "../errors.ts";
import { findFailure, getOriginalTrace, type ReportedFailure } from "../job/result/failure.ts";
import type { ReplayOutcome } from "../job/saved/outcome.ts";
import type { Evidence } from "../modelling/define/evidence.ts";
import type { PropertySkip } from "../modelling/define/unchecked.ts";
import { decodeJson, replaceForJson, replaceWithTags } from "../modelling/trace/encoding.ts";
import { formatStoredJson } from "../modelling/trace/stored-json.ts";
import type { Shrunk } from "../random/shrink/shrink.ts";
import { type SimulationResult, summariseGoalTimes } from "../random/simulate/results/result.ts";
import type { CheckResult } from "../search/analysis/result.ts";
import type { LedgerEntry } from "../verdict/ledger.ts";
import type { Counterexample, PropertyResult, RunCounts } from "../verdict/result.ts";
import { getTentativeWarnings } from "../verdict/vacuity.ts";
import type { ReplayedTraceView } from "./parts/failure.ts";
import {
  type AnyOutcome,
  buildLedger,
  type CommandRun,
  formatCallSite,
  getOverallVerdict,
  getResultStatus,
  isCompleted,
  listGoneFailures,
  listResults,
  type Report,
  type Setting,
  separateSimulations,
  TOOL,
} from "./run.ts";

const REPORT_VERSION = 1;

/** Prints the document if JSON is the only reporter, and writes it to a file otherwise. */
export function createJsonReport(run: CommandRun, { isAlone }: Setting): Report {
  const { command = "check", exitCode, seconds, left, simulateOnly = [], error } = run;
  const { outcomes, simulations } = separateSimulations(run);
  const text = formatJsonDocument({
    command,
    verdict: getOverallVerdict(exitCode, run),
    isRestricted: listResults(outcomes).some((result) => getResultStatus(result) === "partial") || undefined,
    exitCode,
    seconds,
    error,
    models: outcomes.map(toResultJson),
    simulations: simulations?.map(toResultJson),
    [command === "check" ? "notChecked" : "notSimulated"]: left,
    simulateOnly: simulateOnly.length > 0 ? simulateOnly : undefined,
    unexecutedChanges: run.unexecutedChanges,
  });
  return isAlone ? { print: text } : { files: { [`${command}.json`]: text } };
}

/**
 * Serialises a document, omitting undefined fields. As in traces, a bigint, Infinity, a Map, a Set or bytes become an
 * object whose key names the type.
 */
export function formatJsonDocument(contents: object): string {
  const document = { reportVersion: REPORT_VERSION, tool: TOOL, ...contents };
  return formatStoredJson("the JSON report", () => JSON.stringify(document, replaceWithTags));
}

/**
 * Copies the fields that the schema documents. JSON cannot represent NaN, the value of a figure that was not measured.
 */
function pickFields<From extends object>(from: From, names: readonly (keyof From)[]): object {
  return Object.fromEntries(names.flatMap((name) => (Number.isNaN(from[name]) ? [] : [[name, from[name]]])));
}

/** Converts the outcome of one configuration to its entry in the document. */
function toResultJson(outcome: AnyOutcome): object {
  if (!isCompleted(outcome)) return { name: outcome.name, verdict: "error", asExpected: false, error: outcome.error };
  const { result, failures } = outcome;
  // The saved failures that no longer fail, or can no longer be replayed to the end.
  const gone = listGoneFailures(outcome);
  return {
    ...pickFields(result, ["name", "parameters", "verdict", "inconclusive", "expected", "asExpected", "startsFrom"]),
    ...(result.method === "search" ? toSearchJson(result, failures) : toSimulationJson(result, failures)),
    assumptions: result.assumptions,
    ...pickFields(result, ["leavesOut", "unchecked", "unordered", "assumedViews", "faked", "idle", "notIdle"]),
    warnings: result.warnings.length > 0 ? result.warnings : undefined,
    ...pickFields(result, ["namedWarnings", "acceptedWarnings", "engine", "memory"]),
    records: buildLedger(outcome).records.map(toLedgerEntryJson),
    savedFailures: gone.length > 0 ? gone.map(toReplayOutcomeJson) : undefined,
  };
}

function toSearchJson(result: CheckResult, failures: readonly ReportedFailure[]): object {
  const { properties, witnesses, stages, seconds, rate } = result;
  return {
    ...pickFields(result, ["replayOf", "growth", "remedies", "guided", "distinct", "exactDistinct", "zones"]),
    ...pickFields(result, ["generated", "depth", "frontier", "terminal", "reduction", "notReduced", "external"]),
    properties: properties.map((each) => ({ ...toPropertyJson(each, failures), status: each.status })),
    witnesses: witnesses.map((each) => pickFields(each, ["name", "about", "reached", "steps"])),
    stages: stages.length > 0 ? stages : undefined,
    bounds: result.bounds,
    timings: { seconds, statesPerSecond: Math.round(rate) },
  };
}

function toSimulationJson(result: SimulationResult, failures: readonly ReportedFailure[]): object {
  const { properties, witnesses, seconds, rate } = result;
  return {
    ...pickFields(result, ["seed", "strategy", "shard", "runs", "steps", "inPlace", "withoutSimulator"]),
    ...pickFields(result, ["hasStoppedTrials", "near", "depth", "cut", "furthest", "draws", "coverage"]),
    failures: result.failures.map(({ counterexample, run, strategy }) => {
      const { property } = counterexample;
      const failure = findFailure(failures, property);
      const found = toRunJson(counterexample, failure && getOriginalTrace(failure));
      return { property, run, strategy, ...found, shrunk: failure && toShrunkJson(failure) };
    }),
    properties: properties.map((each) => ({ ...toPropertyJson(each, failures), violated: each.status === "violated" })),
    witnesses: witnesses.map((each) => pickFields(each, ["name", "about", "run", "runs"])),
    timings: { seconds, stepsPerSecond: Math.round(rate) },
  };
}

function toPropertyJson(property: PropertyResult, failures: readonly ReportedFailure[]): object {
  const { name, counterexample, undecidedRun, goalTimes } = property;
  const trace = findFailure(failures, name)?.files?.trace;
  return {
    ...pickFields(property, ["name", "kind", "about", "source", "evaluations", "isShortest", "restsOn", "isEmpty"]),
    ...pickFields(property, ["isOutOfReach", "hasNoEnds", "mayEndAt", "isRefinement", "isRecovery", "isSampled"]),
    ...pickFields(property, ["down", "exemptsRecovering", "undecided", "timeStoppedAt", "saysNothing", "cutOff"]),
    ...(counterexample && { saved: counterexample.saved, ...toRunJson(counterexample, trace) }),
    undecidedRun: undecidedRun && toRunJson(undecidedRun, trace),
    goalTimes: goalTimes && { ...summariseGoalTimes(goalTimes), open: goalTimes.open },
  };
}

/** Converts the result of replaying a saved failure, without the fields that only the verdict needs. */
function toReplayOutcomeJson(replayed: ReplayOutcome): object {
  const { path, property, outcome } = replayed;
  const lost = outcome === "lost" && pickFields(replayed, ["reason", "undecided", "missing"]);
  return { path, property, outcome, ...lost, near: outcome === "fixed" ? replayed.near : undefined };
}

/** Converts a ledger entry, which records how thoroughly one property or witness was checked. */
function toLedgerEntryJson(entry: LedgerEntry): object {
  const { name, of, status, runs, sampledRuns, reason, detail } = entry as LedgerEntry &
    Partial<RunCounts & PropertySkip>;
  const warnings = getTentativeWarnings(entry).map(({ warning }) => warning.message);
  return { name, of, status, runs, sampledRuns, reason, detail: warnings.length > 0 ? warnings.join("; ") : detail };
}

function toRunJson({ parameters, start, steps, loop, evidence }: Counterexample, trace: string | undefined): object {
  return { parameters, start, steps: steps.length, loop, evidence: toSerialisableEvidence(evidence), trace };
}

function toShrunkJson({ run, shrinking, files }: ReportedFailure): object | undefined {
  return (
    shrinking && { ...toRunJson(run, files?.trace), ...pickFields(shrinking, ["isShortest", "stoppedBy", "error"]) }
  );
}

/**
 * Formats the document of `synod replay` or `synod shrink`. `shrunk` and `trace` (the path of the shrunk trace) are
 * given if shrinking was attempted and the trace still fails.
 */
export function formatReplayJson(
  command: "replay" | "shrink",
  exitCode: number,
  replayed: ReplayedTraceView,
  folder: string,
  shrunk?: Shrunk,
  trace?: string,
): string {
  const { evidence, steps } = replayed;
  const failureVerdict = exitCode === 2 ? "error" : "violated";
  return formatJsonDocument({
    command,
    verdict: evidence === undefined ? "held" : failureVerdict,
    exitCode,
    ...pickFields(replayed, ["model", "parameters", "property", "start", "loop", "retimed"]),
    evidence: evidence && toSerialisableEvidence(evidence),
    steps: steps.map((step) => ({
      ...pickFields(step, ["event", "at", "changes", "recorded", "throws", "request"]),
      calledAt: formatCallSite(step.calledAt, folder),
    })),
    ...(shrunk && {
      ...pickFields(shrunk, ["before", "isShortest", "stoppedBy"]),
      trace,
      tries: shrunk.tries,
      timings: { seconds: shrunk.seconds },
    }),
  });
}

/** Makes evidence serialisable. Details that JSON cannot represent are replaced with an explanation. */
export function toSerialisableEvidence({ message, details }: Evidence): Evidence {
  try {
    return { message, details: decodeJson(JSON.parse(JSON.stringify(details, replaceForJson))) as Evidence["details"] };
  } catch (failure) {
    return { message, details: { omitted: `cannot be written as JSON: ${summariseError(failure)}` } };
  }
}
