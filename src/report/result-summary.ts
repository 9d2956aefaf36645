/**
 * Puts the result of one search or simulation into words that all reporters share: its verdict, and a mark and a remark
 * for each property. inconclusive.ts adds the reasons why a result is inconclusive.
 *
 * A result is vacuous if it found no violation, but missed a witness or never enabled an action.
 *
 * If a configuration has a planted bug, its result's `expected` names the property that must be violated. `asExpected`
 * means that this violation was found or, for any other configuration, that the check passed. `replayOf` is set if the
 * result is that of replaying a saved failure. `VerdictMark` defines the marks.
 */

import { listNames } from "../base/lists.ts";
import { addSeparators, formatCount, pluralise } from "../base/numbers.ts";
import { findFailure, listViolations } from "../job/result/failure.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import { countRunsMade, type SimulationResult, summariseGoalTimes } from "../random/simulate/results/result.ts";
import { type CheckResult, type Growth, isFromDiagrams } from "../search/analysis/result.ts";
import { describeEmpty } from "../search/analysis/unexercised.ts";
import { isLeftToMerge, UNEXERCISED } from "../verdict/ledger.ts";
import type { Counterexample, PropertyResult, WitnessResult } from "../verdict/result.ts";
import { describeCutOff, listTimeStops } from "./inconclusive.ts";
import { RESULT_MARKS } from "./page/check-page-data.ts";
import { compact, toPrintable } from "./parts/layout.ts";
import { formatRunLength } from "./parts/trace-text.ts";
import { formatTraceName } from "./random-runs.ts";
import { findSearchOrigin, getResultStatus } from "./run.ts";
import { listUnexercised } from "./unchecked.ts";

/** A property or a witness with its result. */
export interface PropertyVerdict {
  readonly status: PropertyResult["status"] | "unexercised" | "reached" | "unreached";
  readonly name: string;
  readonly about: string;
  readonly remark: string;
}

export const PROPERTY_MARKS = {
  held: "✓",
  "no-failure": "·",
  violated: "✗",
  unknown: "?",
  unexercised: "○",
  reached: "◆",
  unreached: "◇",
} as const;

/**
 * Returns a result's status and mark, its verdict in `words`, the verdict of each property and witness in `points`.
 * `missing` is a message that is set if an expected violation was not found.
 */
export function summariseResult(result: ConfigurationResult) {
  const missing = describeMissingViolation(result);
  const unexercised = listUnexercised(result).flatMap(({ of, name }) => (of === "observer" ? [] : name));
  const points = [
    ...result.properties.map((each) => createPropertyVerdict(each, result)),
    ...result.witnesses.map((each) => createWitnessVerdict(each, result)),
  ].map((verdict) => (unexercised.includes(verdict.name) ? createUnexercisedVerdict(verdict) : verdict));
  // A saved failure that cannot be replayed does not fail the check, but has not held either.
  const status = result.verdict === "inconclusive" ? "open" : getResultStatus(result);
  return { status, mark: RESULT_MARKS[status], words: formatVerdict(result, missing), points, missing };
}

const formatDownSuffix = ({ down }: PropertyResult): string => (down ? `, with ${toPrintable(down, 200)} down` : "");

/** Formats the number of states, with all of its digits. */
export function formatStates({ distinct, exactDistinct }: CheckResult): string {
  return exactDistinct === undefined ? pluralise(distinct, "state") : `${addSeparators(exactDistinct)} states`;
}

/** Formats the number of zones (states with a range of clock values). It is empty for a model without time. */
export const formatZones = ({ zones }: CheckResult): string => (zones === undefined ? "" : pluralise(zones, "zone"));

/** States the timing assumptions of a pass. Returns an empty string for any other result. */
export function formatAssumptions(result: ConfigurationResult): string {
  const hasPassed = result.verdict === "held" || result.verdict === "no-failure";
  if (!hasPassed || result.assumptions === undefined) return "";
  const { drift, delay, pause } = result.assumptions;
  const formatLimit = (what: string, limit: number | undefined) =>
    limit === undefined ? `${what} of any length` : `${what} up to ${limit}`;
  // Rounding removes the error of the multiplication.
  const percent = Number((100 * drift).toPrecision(12));
  const parts = [
    drift === 0 ? "no clock drift" : `clock drift up to ${percent} %`,
    formatLimit("message delays", delay),
    pause === 0 ? "no pauses" : formatLimit("pauses", pause),
  ];
  const recoveries = listNames(result.properties.filter(({ isRecovery }) => isRecovery));
  const stops = listTimeStops(result).join(" or ");
  const caveats = compact(
    stops && `; covers runs only until time stops at the bound ${stops}`,
    recoveries.length > 0 &&
      `; but once the faults stop, messages take no time in the check of ${recoveries.join(" and ")}`,
  );
  return `assumes ${parts.join(", ")}${toPrintable(caveats.join(""))}`;
}

/** Returns the suffix that limits a claim to the runs that were searched, such as ` from two-leaders-at-once`. */
export function formatScopeSuffix(result: ConfigurationResult): string {
  const origin = findSearchOrigin(result);
  const from = origin === undefined ? "" : ` from ${toPrintable(origin, 100)}`;
  if (result.method === "runs" || result.external === undefined) return from;
  const { trace, searched, level } = result.external;
  const near = trace === undefined ? "" : ` besides those of ${toPrintable(trace, 200)}`;
  return `${from} with at most ${formatCount(level ?? searched)} timeouts, actions and faults${near}`;
}

function formatVerdict(result: ConfigurationResult, missing: string | undefined): string {
  const { asExpected, expected, inconclusive, verdict } = result;
  const expectedName = toPrintable(expected ?? "", 40);
  if (asExpected && expected !== undefined) return `${expectedName} violated, as expected`;
  // Nothing was searched in a replay, so a warning can only be about its trace.
  if (result.replayOf !== undefined && result.warnings.length > 0) return "no longer tests anything";
  if (inconclusive?.kind === "warning") return "no verdict";
  if (result.method === "runs") return formatSimulationVerdict(result, expectedName, missing);
  if (asExpected && result.replayOf !== undefined) return verdict === "held" ? "no longer fails" : "cannot be replayed";
  if (asExpected) return `held${formatScopeSuffix(result)}`;
  if (verdict === "inconclusive") return inconclusive?.kind === "vacuous" ? "vacuous" : "inconclusive";
  return missing ?? "violated";
}

function formatSimulationVerdict(result: SimulationResult, expectedName: string, missing: string | undefined): string {
  const { inconclusive, verdict } = result;
  const start = result.startsFrom === undefined ? "" : ` from ${toPrintable(result.startsFrom, 100)}`;
  const near = result.near === undefined ? "" : ` near ${formatTraceName(result.near)}`;
  const runs = `in ${pluralise(countRunsMade(result), "run")}${start}${near}`;
  if (inconclusive === undefined) return verdict === "violated" ? "violated" : `no failure ${runs}`;
  if (inconclusive.kind === "missed") return `${missing} ${runs}`;
  if (inconclusive.kind === "vacuous") return `${isLeftToMerge(result) ? "" : "vacuous: "}no failure ${runs}`;
  if (inconclusive.kind === "empty") return "inconclusive: no run";
  return `inconclusive: ${result.failures.length > 0 ? `${expectedName} not violated` : "no failure"} ${runs}`;
}

/** Returns a message if the run completed without finding the expected violation. */
function describeMissingViolation(result: ConfigurationResult): string | undefined {
  const { expected, inconclusive, verdict } = result;
  const isFound = findFailure(listViolations(result), expected) !== undefined;
  if (expected === undefined || isFound || inconclusive?.kind === "limit") return undefined;
  const sentence = `${toPrintable(expected, 40)} was expected to be violated`;
  if (result.method === "runs") return `${sentence}, but was not`;
  return verdict === "held" ? `held${formatScopeSuffix(result)}, but ${sentence}` : sentence;
}

/** States what an `eventuallyAlways` or `endsOnlyWhen` property leaves unchecked because of `upTo`. */
function formatUpToCaveat({ persistence, mayEndAt }: PropertyResult, bounds: CheckResult["bounds"]): string {
  // `mayEndAt` has the `upTo` of an `endsOnlyWhen` property, and `persistence` that of an `eventuallyAlways` one.
  const upTo = mayEndAt ?? persistence?.upTo ?? [];
  const accepted = bounds.filter(({ name, reached }) => reached && upTo.includes(name));
  if (accepted.length === 0) return "";
  const names = toPrintable(listNames(accepted).join(" or "));
  return mayEndAt === undefined
    ? `Runs that reach the bound ${names} are exempt, even if they lose the goal again and again.`
    : `runs that end at the bound ${names} are exempt, even if they are stuck`;
}

function createUnexercisedVerdict({ name, about }: Pick<PropertyResult, "name" | "about">): PropertyVerdict {
  return { status: "unexercised", name, about, remark: UNEXERCISED };
}

/** Returns whether a property could not have failed, and so must not be marked as passed. */
function isVacuous(property: PropertyResult, { inconclusive, asExpected }: ConfigurationResult): boolean {
  const { name, status, saysNothing, isEmpty } = property;
  // `witnesses` also names the properties that make a result vacuous.
  const isNamed = inconclusive && "witnesses" in inconclusive && inconclusive.witnesses.includes(name);
  // A property without members is normal in a small configuration that passes.
  return saysNothing !== undefined || (status !== "violated" && (isNamed || (isEmpty === true && !asExpected)));
}

/** A search that has missed a witness or an action may also have missed the violation of any property. */
const isOfVacuousSearch = ({ status }: PropertyResult, { inconclusive }: ConfigurationResult): boolean =>
  status === "held" && inconclusive?.kind === "vacuous";

function createPropertyVerdict(property: PropertyResult, result: ConfigurationResult): PropertyVerdict {
  const { name, about } = property;
  const status = isVacuous(property, result) || isOfVacuousSearch(property, result) ? "unknown" : property.status;
  // `isOutOfReach` is set if the bounds are too small for the property to fail.
  if (property.isOutOfReach && !isVacuous(property, result) && ["held", "no-failure"].includes(property.status))
    return createUnexercisedVerdict(property);
  const remark = formatRemark(property, result);
  // The remark on a liveness property may already begin with its description.
  return { status, name, about: remark.startsWith(about) ? "" : about, remark };
}

/** Says how a property was violated, why it is undecided, or what limits its pass. */
function formatRemark(property: PropertyResult, result: ConfigurationResult): string {
  const { replayOf, inconclusive } = result;
  const { kind, status, counterexample, cutOff, saysNothing } = property;
  if (cutOff !== undefined) return describeCutOff(cutOff);
  if (status === "violated") return counterexample ? `violated ${formatRunLength(counterexample)}` : "violated";
  if (saysNothing !== undefined) return "vacuous";
  if (property.undecided !== undefined)
    return inconclusive?.kind === "cut off" ? "undecided" : `undecided: ${toPrintable(property.undecided)}`;
  if (inconclusive?.kind === "warning") return "no verdict";
  if (replayOf !== undefined) return status === "held" ? "in the saved run" : "unknown";
  if (property.timeStoppedAt !== undefined) return "not violated before time stops";
  if (status !== "unknown" && property.isEmpty) return `vacuous: ${describeEmpty(property)}`;
  if (status !== "unknown" && isVacuous(property, result)) return "vacuous";
  if (isOfVacuousSearch(property, result)) return "no verdict";
  if (result.method === "runs") return status === "unknown" ? "not violated so far" : formatRunsRemark(property);
  if (property.isSampled) {
    const runs = result.guided?.runs;
    return `sampled: not violated in the first states${runs ? ` or in ${pluralise(runs, "random run")}` : ""}`;
  }
  if (status === "held") return formatPassCaveat(property, result.bounds);
  return ["possible", "eventually"].includes(kind) ? "unknown: requires the full state space" : "not violated so far";
}

/** Says what a property that has held assumes or leaves unchecked. Returns an empty string if there is nothing. */
function formatPassCaveat(property: PropertyResult, bounds: CheckResult["bounds"]): string {
  // `restsOn` names the timers and actions whose fairness a liveness property relies on.
  const { about, kind, restsOn = [] } = property;
  if (property.hasNoEnds) return "no state is terminal, so it examined none";
  if (property.mayEndAt !== undefined) return formatUpToCaveat(property, bounds);
  if (property.isRecovery) {
    const exemption = property.exemptsRecovering ? "; states with too many recovering nodes are exempt" : "";
    return `tried one fault-free run from each state${formatDownSuffix(property)}${exemption}`;
  }
  if (property.isRefinement) return "safety only";
  // The description of a liveness property is the only place that states what its exemptions assume.
  const claim = kind === "eventually" ? compact(toPrintable(about), formatUpToCaveat(property, bounds)).join(" ") : "";
  if (restsOn.length === 0) return claim;
  const steps = restsOn.map((each) => toPrintable(each)).join(", ");
  const fairness = `assumes that ${steps} eventually ${restsOn.length === 1 ? "happens" : "happen"}`;
  return claim === "" ? fairness : `${claim} (${fairness})`;
}

/**
 * Says what random runs have seen of a property. For a liveness property, that is the number of steps until the goal
 * was reached. Waits still pending at the end of a run are counted separately.
 */
function formatRunsRemark(property: PropertyResult): string {
  const { goalTimes, isRecovery, evaluations } = property;
  if (isRecovery && evaluations > 0)
    return `tried one fault-free run from a sample of ${pluralise(evaluations, "state")}${formatDownSuffix(property)}`;
  const times = goalTimes && summariseGoalTimes(goalTimes);
  const parts = compact(
    times &&
      `goal reached after ${pluralise(times.median, "step")} (median), ${formatCount(times.nineOfTen)} (90%), ${formatCount(times.longest)} at most`,
    goalTimes && goalTimes.open > 0 && `${formatCount(goalTimes.open)} still pending when the run ended`,
  );
  return parts.join("; ");
}

function createWitnessVerdict(witness: WitnessResult, result: ConfigurationResult): PropertyVerdict {
  const { name, about, reached } = witness;
  return { status: reached ? "reached" : "unreached", name, about, remark: formatWitnessRemark(witness, result) };
}

function formatWitnessRemark({ reached, steps, run, runs }: WitnessResult, result: ConfigurationResult): string {
  const mayHaveStopped = result.inconclusive?.kind === "limit" || result.verdict === "violated";
  if (!reached) return mayHaveStopped ? "has not happened so far" : "never happened";
  // `inPlace` is set if the fast simulator made runs. A whole batch of those counts as one, so this is a lower bound.
  if (runs !== undefined) return `reached in ${"inPlace" in result ? "at least " : ""}${pluralise(runs, "run")}`;
  if (run !== undefined) return `reached in run ${formatCount(run)}`;
  return steps === undefined ? "reached" : `reached in ${pluralise(steps, "step")}`;
}

/** Names the part of the state that has the most distinct values, followed by suggestions for limiting it. */
export function describeGrowth(
  { component, field, took, count: values, message, advice }: Growth,
  label = "fastest growing part of the state",
): string[] {
  const what = field === undefined ? component : `${component}: ${field}`;
  const mostly = message === undefined ? "" : ` (mostly ${toPrintable(message, 60)} messages)`;
  return [
    `${label}: ${toPrintable(what)}, with ${formatCount(values)} different ${took}${mostly}`,
    ...advice.map((each, at) => `${at === 0 ? "suggestion:" : "or"} ${toPrintable(each, 160)}`),
  ];
}

/** Describes the sense in which a counterexample of a search is minimal. Returns an empty string if there is none. */
export function describeMinimality(
  result: ConfigurationResult,
  { property, steps, loop, saved }: Counterexample,
): string {
  if (result.method === "runs" || steps.length === 0 || saved !== undefined) return "";
  if (result.properties.some(({ name, isShortest }) => name === property && isShortest === false))
    return "a shorter trace may exist";
  if (loop !== undefined) return "";
  return result.stages.length === 0 ? "no shorter trace exists" : "no shorter trace exists from the last stage";
}

export function describeStages({ stages }: CheckResult): string {
  const landmarks = stages.map(({ reach, steps }) => `${toPrintable(reach)} after ${pluralise(steps, "step")}`);
  return landmarks.length === 0 ? "" : `via ${landmarks.join(", then ")}`;
}

/** Describes the reduction that was applied, or why none was. Returns an empty string without `--reduce`. */
export function describeReduction({ reduction, notReduced, notReducedFor, engine }: CheckResult): string {
  const isAvoidable = notReducedFor !== undefined && !isFromDiagrams(engine);
  const advice = isAvoidable ? " (select other properties with --property)" : "";
  if (notReduced !== undefined) return toPrintable(`not reduced: ${notReduced}${advice}`, 300);
  if (reduction === undefined) return "";
  const { messages, alike, leftOut, standsFor } = reduction;
  const parts = compact(
    messages.length > 0 && `messages that can no longer have an effect are dropped: ${messages.join(", ")}`,
    ...alike.map((nodes) => `${formatNodeList(nodes)} are symmetric`),
    leftOut && `the symmetry reduction reached its size limit, and left out ${leftOut.join(", ")}`,
    standsFor !== undefined && `equivalent to ${pluralise(standsFor, "state")}`,
  );
  return parts.map((part) => toPrintable(part, 300)).join("; ") || "there was nothing to reduce";
}

/** Formats the nodes of one role, such as `server 0, 1 and 2`. */
function formatNodeList([first = "", ...others]: readonly string[]): string {
  const numbers = others.map((name) => name.slice(name.lastIndexOf(" ") + 1));
  return [[first, ...numbers.slice(0, -1)].join(", "), ...numbers.slice(-1)].join(" and ");
}
