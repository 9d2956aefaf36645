/**
 * Combines the findings of threads or shards into one result and derives the verdict. Each thread or shard runs until
 * its own first failure. Rounds after the earliest failure are discarded, so the result is the same as if a single
 * thread had executed all runs in order.
 *
 * A failure is *decisive* if it stops the simulation. The result keeps tentative warnings in `doubts`.
 */

import { dedupe, dedupeBy, exclude, listNames, sortBy } from "../../../base/lists.ts";
import type { LimitKind } from "../../../base/long-work.ts";
import { sum } from "../../../base/numbers.ts";
import { omitUndefined } from "../../../base/records.ts";
import { attachDefinedAt } from "../../../base/site.ts";
import { formatWarningLabel, getWarningKey, type Warning } from "../../../base/warning.ts";
import {
  addResultWarnings,
  type ResultWarnings,
  toResultWarnings,
} from "../../../modelling/define/accepted-warnings.ts";
import type { DrawsResult } from "../../../modelling/define/draws.ts";
import { pickParameterFields } from "../../../modelling/define/instances.ts";
import type { StoppedTimer } from "../../../modelling/define/system.ts";
import { createTriggeredFact, mergeSeenFacts } from "../../../modelling/define/tentative-warnings.ts";
import { listUncheckedProperties } from "../../../modelling/define/unchecked.ts";
import { NEVER_EVALUATED } from "../../../search/analysis/conclusion.ts";
import { examineCompanions, warnAboutUntriggered, warnIfAllEmpty } from "../../../search/analysis/unexercised.ts";
import type { Inconclusive, PropertyResult, VerdictBasis } from "../../../verdict/result.ts";
import { describeMissedSteps, divideMissedSteps } from "../../../verdict/steps.ts";
import { divideLikelyMistakes, exemptFatalWarnings, hasAlternatives } from "../../../verdict/vacuity.ts";
import { isRefuted } from "../draws/refuted-warnings.ts";
import { ROUND_LENGTH } from "../runner.ts";
import { addDrawTallies } from "./draw-tally.ts";
import { mergeFindings, type PropertyFindings, type RunFindings } from "./findings.ts";
import { type InventoryItem, mergeInventories, type SimulationInventory } from "./inventory.ts";
import {
  getStatusAfterRuns,
  type RunFailure,
  type SimulatedRuns,
  type SimulationResult,
  sumSimulatedRuns,
} from "./result.ts";

export interface RoundTotals {
  /** The 0-based index of the round, counted across all shards. */
  readonly round: number;
  readonly runs: number;
  readonly steps: number;
  /** The number of runs cut off at the depth limit. */
  readonly cut: number;
  readonly simulated: SimulatedRuns;
}

type CopiedResultField =
  "parameters" | "changed" | "needs" | "seed" | "strategy" | "shard" | "depth" | "failures" | "engine";

/** The result fields that are not aggregated. `failures` contains the failures of all parts. */
interface SimulationOutline
  extends InventoryItem,
    SimulationInventory,
    Pick<SimulationResult, CopiedResultField | "seconds" | "memory"> {
  readonly warned: ResultWarnings;
  /** What the job's verdict needs to know about the model. Its skips are those of the inventory. */
  readonly basis: Omit<VerdictBasis, "skips"> | undefined;
  readonly hasStoppedProbes: boolean;
  readonly withoutSimulator?: string | undefined;
  readonly expected?: string | undefined;
  readonly startsFrom?: string | undefined;
  readonly unordered?: readonly string[] | undefined;
  readonly assumedViews?: readonly string[] | undefined;
  readonly faked?: SimulationResult["faked"] | undefined;
  readonly draws?: DrawsResult | undefined;
  readonly definition?: string | undefined;
  readonly refuted: readonly string[];
  readonly stoppedBy: LimitKind | undefined;
  /** Returns the timers that only the timeout budget may have kept from firing. */
  readonly stoppedTimers: () => readonly StoppedTimer[];
}

/** Builds the result and the verdict from the completed rounds. */
export function buildSimulationResult(
  outline: SimulationOutline,
  totals: readonly RoundTotals[],
  findings: RunFindings,
): SimulationResult {
  const { name, expected, seed, strategy, shard, depth, seconds, skips, leavesOut = [] } = outline;
  const { startsFrom, withoutSimulator, draws, unordered, assumedViews, faked } = outline;
  const sums = aggregate(outline, totals, findings);
  const { runs, steps, cut, failures, properties, witnesses, rounds, furthest } = sums;
  const { part, doubts = [], seen: stateFacts = [] } = outline.basis ?? {};

  // Collect the coverage facts that can settle tentative warnings: which liveness properties were triggered, and which
  // companions were reached. Only a liveness property has `goalTimes`, and only if no failure has cut it short.
  const triggered = properties.filter(({ goalTimes, saysNothing }) => goalTimes && saysNothing === undefined);
  const companions = examineCompanions(witnesses, outline.basis?.companions);
  const seen = mergeSeenFacts([...stateFacts, ...companions.seen, ...triggered.map(createTriggeredFact)]);

  // A fatal warning, such as a property that was never triggered, makes the result vacuous. It is exempted if the facts
  // settle it, or if it may wait for another configuration of the model to do so.
  const mayWait = hasAlternatives(part) && expected === undefined;
  const fatal = exemptFatalWarnings(
    [...warnAboutUntriggered(properties), ...warnIfAllEmpty(properties), ...companions.doubts],
    seen,
    mayWait,
  );
  const neverEnabled = rounds.actions.filter(({ round }) => round === undefined);
  const idle = listNames(neverEnabled.filter(({ isIdle }) => isIdle));
  const { own, left } = divideMissedSteps(exclude(listNames(neverEnabled), idle), outline.basis);
  const inconclusive = findInconclusiveReason(outline, sums, own, fatal.excused);
  const isViolated = failures.length > 0;
  const hasPassed = inconclusive === undefined && !isViolated;
  const conclusiveVerdict = isViolated ? "violated" : "no-failure";
  const unchecked = listUncheckedProperties(skips, [...properties, ...witnesses]);
  // The actions that the configuration expects never to be enabled, but that were.
  const notIdle = rounds.actions.filter(({ isIdle, round }) => isIdle && round !== undefined);
  const result: Omit<SimulationResult, "definedAt"> = {
    name,
    method: "runs",
    ...pickParameterFields(outline),
    ...omitUndefined({ expected, startsFrom, inconclusive, withoutSimulator, draws, unordered, assumedViews, faked }),
    verdict: inconclusive === undefined ? conclusiveVerdict : "inconclusive",
    asExpected: inconclusive === undefined && (expected !== undefined || !isViolated),
    seed,
    strategy,
    shard,
    runs,
    steps,
    ...(rounds.inPlace && { inPlace: sumSimulatedRuns(rounds.inPlace) }),
    ...(outline.hasStoppedProbes && { hasStoppedTrials: true }),
    depth,
    cut,
    ...(furthest.length > 0 && { furthest: Object.fromEntries(furthest) }),
    failures,
    properties,
    witnesses,
    ...(leavesOut.length > 0 && { leavesOut }),
    ...(outline.assumptions && { assumptions: outline.assumptions }),
    ...(unchecked.length > 0 && { unchecked }),
    basis: {
      ...outline.basis,
      skips,
      // After a failure the facts are not needed. They would also depend on how far other shards had got by then.
      seen: isViolated ? [] : seen,
      doubts: [...doubts, ...fatal.doubts],
      ranSteps: listNames(exclude(rounds.actions, neverEnabled)),
      leftSteps: hasPassed ? describeMissedSteps(left, outline.stoppedTimers) : undefined,
    },
    ...outline.warned,
    rounds,
    engine: outline.engine,
    seconds,
    memory: outline.memory,
    ...(hasPassed && idle.length > 0 && { idle }),
    notIdle: listNames(notIdle),
    rate: steps / Math.max(seconds, 1e-6),
  };
  return attachDefinedAt(result, outline.definedAt);
}

/** Aggregates the findings up to the first failure that stops the simulation. */
function aggregate(outline: SimulationOutline, totals: readonly RoundTotals[], findings: RunFindings) {
  const { expected, stoppedBy, definition, refuted } = outline;
  const inOrder = sortBy(outline.failures, ({ run }) => run);
  const decisiveFailure = selectDecisiveFailures(expected, inOrder).at(0);
  // The last run (1-based) and the last round (0-based) that count.
  const lastRun = decisiveFailure?.run ?? Number.POSITIVE_INFINITY;
  const lastRound = Math.ceil(lastRun / ROUND_LENGTH) - 1;
  const findEarliest = (field: "reached" | "enabled", name: string, last: number) => {
    const earliest = findings[field].get(name);
    return earliest !== undefined && earliest <= last ? earliest : undefined;
  };

  const getProperty = ({ counterexample }: RunFailure) => counterexample.property;
  const failures = dedupeBy(
    inOrder.filter(({ run }) => run <= lastRun),
    getProperty,
  );
  const extent = { failures, runs: sum(totals.map(({ runs }) => runs)) };
  const properties = outline.properties.map((property): PropertyResult => {
    const { name, kind, about, source, role, isOutOfReach, emptyReason, isRecovery, down, definedAt } = property;
    const violated = failures.map(getProperty).includes(name);
    const found = findings.properties.get(name) ?? { evaluations: 0, saysNothing: NEVER_DRAWN };
    const { evaluations, examined, saysNothing, undecidedRun } = found;
    const times = violated || decisiveFailure ? undefined : found.goalTimes;
    // After a failure, the findings of some parts may include runs that do not count. The details below are then left
    // out.
    const isComplete = !decisiveFailure && !violated && extent.runs > 0;
    const isEmpty = isComplete && found.isEmpty;
    const undecided = findUndecidedReason(property, found);
    const details = omitUndefined({ saysNothing, examined, undecided, undecidedRun });
    const known = { name, ...(isComplete && details) };
    const status = getStatusAfterRuns(known, extent);
    const tracked = {
      evaluations,
      ...(isEmpty && { isEmpty }),
      ...omitUndefined({ isOutOfReach, emptyReason, role, isRecovery, down }),
      ...(times && { goalTimes: { met: times.met, open: times.open } }),
    };
    return attachDefinedAt(
      { ...known, kind: kind as PropertyResult["kind"], about, source, status, ...tracked },
      definedAt,
    );
  });
  const witnesses = outline.witnesses.map(({ name, about, definedAt }) => {
    const run = findEarliest("reached", name, lastRun);
    const times = outline.draws && !decisiveFailure && { runs: findings.timesReached.get(name) ?? 0 };
    return attachDefinedAt({ name, about, reached: run !== undefined, ...omitUndefined({ run }), ...times }, definedAt);
  });
  const actions = outline.actions.map(({ name, isIdle }) => {
    const round = findEarliest("enabled", name, lastRound);
    return { name, isIdle, ...omitUndefined({ round }) };
  });
  const counted = sortBy(
    totals.filter(({ round }) => round <= lastRound),
    ({ round }) => round,
  );
  const listPerRound = (field: "runs" | "steps" | "cut") => counted.map((round) => round[field]);
  const inPlace = counted.map((round) => round.simulated);
  const rounds = {
    steps: listPerRound("steps"),
    cut: listPerRound("cut"),
    ...(sumSimulatedRuns(inPlace).runs > 0 && { inPlace }),
    actions,
    ...omitUndefined({ definition, stoppedBy }),
    ...(refuted.length > 0 && { refuted: refuted.toSorted() }),
  };
  const counts = { runs: sum(listPerRound("runs")), steps: sum(rounds.steps), cut: sum(rounds.cut) };
  const furthest = decisiveFailure ? [] : sortBy(findings.furthest, ([key]) => key);
  return { ...counts, failures, properties, witnesses, rounds, furthest };
}

/**
 * Returns why a property is undecided, if it is. As a safeguard against a bug in the checker, that includes a property
 * that runs claim to have checked although it was never evaluated.
 */
function findUndecidedReason(
  { kind, isRecovery }: SimulationInventory["properties"][number],
  { evaluations, examined, isEmpty, undecided }: PropertyFindings,
): string | undefined {
  const needsEvaluation = (kind === "always" || kind === "eventually") && !isRecovery && !isEmpty;
  const hasCheckedRuns = (examined?.runs ?? 0) > 0;
  const isOverlooked = needsEvaluation && hasCheckedRuns && evaluations === 0;
  return isOverlooked ? NEVER_EVALUATED : undecided;
}

const NEVER_DRAWN = "no random run had this property";

/** Returns the failures that stop a simulation: those of the expected property, or all if none is expected. */
export function selectDecisiveFailures(
  expected: string | undefined,
  failures: readonly RunFailure[],
): readonly RunFailure[] {
  return failures.filter(({ counterexample }) => expected === undefined || counterexample.property === expected);
}

/**
 * Returns why the result is inconclusive, if it is. A decisive failure is conclusive even if a limit was reached. Any
 * other verdict requires all runs to finish. `actions` are the steps that they should have run, but have not.
 */
function findInconclusiveReason(
  { expected, stoppedTimers }: SimulationOutline,
  { runs, failures, properties, witnesses, rounds }: ReturnType<typeof aggregate>,
  actions: readonly string[],
  exempted: readonly string[],
): Inconclusive | undefined {
  if (selectDecisiveFailures(expected, failures).length > 0) return undefined;
  if (rounds.stoppedBy !== undefined) return { kind: "limit", limit: rounds.stoppedBy };
  if (runs === 0) return { kind: "empty" };
  if (expected !== undefined) return { kind: "missed", property: expected };
  const cutOff = listNames(properties.filter(({ undecided }) => undecided !== undefined));
  if (cutOff.length > 0) return { kind: "cut off", properties: cutOff, witnesses: [], actions: [] };
  const vacuous = [...properties.filter(({ saysNothing }) => saysNothing !== undefined), ...warnIfAllEmpty(properties)];
  const unreached = witnesses.filter(({ reached }) => !reached);
  const unmet = exclude(listNames([...unreached, ...vacuous]), exempted);
  if (unmet.length + actions.length === 0) return undefined;
  return { kind: "vacuous", witnesses: unmet, ...describeMissedSteps(actions, stoppedTimers) };
}

const getMissedSteps = ({ inconclusive, basis }: SimulationResult) =>
  inconclusive?.kind === "vacuous" ? inconclusive : basis?.leftSteps;

/**
 * The warning `long-wait` says that every run ended while waiting for a goal. Returns whether a shard disproves it, by
 * having runs of that property without that warning.
 */
function refutesLongWait(part: SimulationResult, warning: Warning): boolean {
  const { runs, properties, namedWarnings = [], acceptedWarnings = [] } = part;
  const label = formatWarningLabel(warning);
  const hasProperty = properties.some(({ name, goalTimes }) => goalTimes && label === `long-wait: ${name}`);
  return (
    runs > 0 &&
    hasProperty &&
    ![...namedWarnings, ...acceptedWarnings].some((each) => formatWarningLabel(each) === label)
  );
}

/** Merges the warnings of shards. Each stands unless the runs of some shard refute it. */
function mergeShardWarnings(parts: readonly SimulationResult[], refuted: readonly string[]): ResultWarnings {
  const inOrder = sortBy(parts, ({ shard }) => shard.part);
  const keepStanding = <Named extends Warning>(all: readonly Named[]) =>
    dedupeBy(all, getWarningKey).filter(
      (each) => !isRefuted(each, refuted) && !parts.some((part) => refutesLongWait(part, each)),
    );
  return toResultWarnings(
    keepStanding(inOrder.flatMap(({ namedWarnings = [] }) => namedWarnings)),
    keepStanding(inOrder.flatMap(({ acceptedWarnings = [] }) => acceptedWarnings)),
  );
}

/**
 * Settles the tentative warnings of the shards with the facts of all shards. The fatal ones are left out, because they
 * are derived again from the merged properties.
 */
function mergeTentativeWarnings(parts: readonly SimulationResult[], refuted: readonly string[]) {
  const basis = { ...parts[0]?.basis, seen: mergeSeenFacts(parts.flatMap(({ basis }) => basis?.seen ?? [])) };
  const suspects = parts
    .filter(({ shard, draws }) => shard.part === 1 || draws !== undefined)
    .flatMap(({ basis }) => basis?.doubts ?? [])
    .filter(({ isFatal, warning }) => !isFatal && !isRefuted(warning, refuted));
  const { warnings, doubts } = divideLikelyMistakes(suspects, basis, !hasAlternatives(basis.part));
  return { basis: { ...basis, doubts }, warnings };
}

/**
 * Merges the results of different shards for the same model and seed. Saved failures, whose run number is 0, are
 * excluded.
 */
export function mergeShardResults(parts: readonly [SimulationResult, ...SimulationResult[]]): SimulationResult {
  const [first, ...others] = parts;
  if (others.length === 0) return first;
  // A result has its source locations as values, but an outline needs functions that return them.
  const makeSiteLazy = <Each extends Pick<SimulationResult, "definedAt">>(each: Each) => ({
    ...each,
    definedAt: () => each.definedAt,
  });
  const inventories = parts.map((part) => ({
    properties: part.properties.map(makeSiteLazy),
    witnesses: part.witnesses.map(makeSiteLazy),
    actions: part.rounds.actions,
    skips: part.basis?.skips ?? part.unchecked ?? [],
    leavesOut: part.runs > 0 ? (part.leavesOut ?? []) : undefined,
    assumptions: part.assumptions,
  }));
  const refuted = dedupe(parts.flatMap(({ rounds }) => rounds.refuted ?? []));
  const { basis, warnings } = mergeTentativeWarnings(parts, refuted);
  const outline = {
    ...makeSiteLazy(first),
    shard: { part: 1, of: 1 },
    basis,
    failures: parts.flatMap(({ failures }) => failures.filter(({ run }) => run > 0)),
    ...mergeInventories(inventories),
    draws: first.draws && parts.flatMap(({ draws }) => draws ?? []).reduce(addDrawTallies),
    definition: first.rounds.definition,
    stoppedBy: parts.flatMap(({ rounds }) => rounds.stoppedBy ?? [])[0],
    stoppedTimers: () => parts.flatMap((part) => getMissedSteps(part)?.stoppedTimers ?? []),
    refuted,
    warned: addResultWarnings(mergeShardWarnings(parts, refuted), warnings, basis.acceptWarnings),
    withoutSimulator: parts.flatMap(({ withoutSimulator }) => withoutSimulator ?? [])[0],
    hasStoppedProbes: parts.some(({ hasStoppedTrials }) => hasStoppedTrials),
    engine: { threads: Math.max(...parts.map(({ engine }) => engine.threads)) },
    seconds: sum(parts.map(({ seconds }) => seconds)),
    memory: Math.max(...parts.map(({ memory }) => memory)),
  };
  return buildSimulationResult(outline, parts.flatMap(toRoundTotals), mergeFindings(parts.map(toFindings)));
}

/** Reconstructs the totals of a shard's rounds from its result. Shards take rounds in turn. */
function toRoundTotals({ shard, runs, rounds }: SimulationResult): RoundTotals[] {
  return rounds.steps.map((steps, nth) => ({
    round: shard.part - 1 + nth * shard.of,
    steps,
    simulated: rounds.inPlace?.[nth] ?? sumSimulatedRuns([]),
    // Only the last round can be incomplete.
    runs: Math.max(0, Math.min(ROUND_LENGTH, runs - nth * ROUND_LENGTH)),
    cut: rounds.cut[nth] ?? 0,
  }));
}

/**
 * Reconstructs a shard's findings from its result. A property is vacuous only if it is so in every shard, so a shard
 * without runs leaves the decision to the others.
 */
function toFindings({ runs, properties, witnesses, rounds, furthest = {} }: SimulationResult): RunFindings {
  const examined = runs === 0 ? [] : properties.filter(({ saysNothing }) => saysNothing !== NEVER_DRAWN);
  return {
    properties: new Map(examined.map((each) => [each.name, each])),
    reached: new Map(witnesses.map(({ name, run }) => [name, run])),
    timesReached: new Map(witnesses.map(({ name, runs }) => [name, runs])),
    enabled: new Map(rounds.actions.map(({ name, round }) => [name, round])),
    furthest: new Map(Object.entries(furthest)),
  };
}
