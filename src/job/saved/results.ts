/**
 * Adds the saved failures that still fail to the result of a search or of random runs. It also builds the result for a
 * saved failure that is replayed on its own.
 */

import { findByName, listNames } from "../../base/lists.ts";
import { attachDefinedAt } from "../../base/site.ts";
import { pickParameterFields } from "../../modelling/define/instances.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import { selectDecisiveFailures } from "../../random/simulate/results/conclusion.ts";
import { getStatusAfterRuns, type RunFailure, type SimulationResult } from "../../random/simulate/results/result.ts";
import { hasExpectedViolation, isViolated } from "../../search/analysis/conclusion.ts";
import type { CheckResult } from "../../search/analysis/result.ts";
import type { CommonResult, Counterexample, Inconclusive, PropertyResult } from "../../verdict/result.ts";
import type { ReplayOutcome } from "./outcome.ts";

/**
 * Merges saved failures into a result. If a saved failure still reproduces, its property is violated even if the search
 * stopped at a limit without finding it.
 */
export function addToSearch(result: CheckResult, outcomes: readonly ReplayOutcome[]): CheckResult {
  const properties = result.properties.map((property): PropertyResult => {
    const counterexample = property.status === "violated" ? undefined : findShortestFailure(property.name, outcomes);
    return counterexample === undefined ? property : { ...property, status: "violated", counterexample };
  });
  const isUnchanged = properties.every((property, at) => property === result.properties[at]);
  if (isUnchanged) return withdrawIfUndecided(result, outcomes);
  // The verdict stays open while the property that a planted bug is expected to violate is still undecided.
  if (!isViolated(properties, result.expected)) return { ...result, properties };
  const { inconclusive: _, ...rest } = result;
  return { ...rest, properties, verdict: "violated", asExpected: hasExpectedViolation(properties, result.expected) };
}

/** Adds to the result any saved failures that still reproduce and that no random run found. */
export function addToRuns(result: SimulationResult, outcomes: readonly ReplayOutcome[]): SimulationResult {
  // A saved failure may violate a property that none of the draws had. Its outcome has `parameters` if it was replayed
  // in a model that was built for it.
  const names = new Set([
    ...listNames(result.properties),
    ...outcomes.filter((each) => "parameters" in each).map(({ property }) => property),
  ]);
  const added = [...names].flatMap((name): RunFailure[] => {
    const violated = result.failures.some((each) => each.counterexample.property === name);
    const counterexample = violated ? undefined : findShortestFailure(name, outcomes);
    return counterexample === undefined ? [] : [{ counterexample, run: 0, strategy: "saved" }];
  });
  if (added.length === 0) return withdrawIfUndecided(result, outcomes);
  const { inconclusive: _, ...rest } = result;
  const failures = [...result.failures, ...added];
  const extent = { failures, runs: result.runs };
  const properties = result.properties.map((each) => ({ ...each, status: getStatusAfterRuns(each, extent) }));
  const { expected } = result;
  if (selectDecisiveFailures(expected, failures).length === 0) return { ...result, failures, properties };
  return { ...rest, verdict: "violated", asExpected: expected !== undefined, failures, properties };
}

/** Withdraws a pass if the property of a saved failure has become undecided on its trace. */
function withdrawIfUndecided<Result extends CommonResult>(result: Result, outcomes: readonly ReplayOutcome[]): Result {
  const reasons = new Map<string, string>();
  for (const each of outcomes)
    if (each.outcome === "lost" && each.undecided !== undefined)
      reasons.set(each.property, `after the steps of ${each.path}, ${each.undecided}`);
  const isPass = result.asExpected && result.expected === undefined;
  if (reasons.size === 0 || !isPass) return result;
  const properties = result.properties.map((each) => {
    const undecided = reasons.get(each.name);
    return undecided === undefined ? each : { ...each, undecided, status: "unknown" };
  });
  const inconclusive: Inconclusive = { kind: "cut off", properties: [...reasons.keys()], witnesses: [], actions: [] };
  return { ...result, properties, inconclusive, verdict: "inconclusive", asExpected: false };
}

/**
 * Builds the result of replaying a saved failure without a search. One that can no longer be replayed is undecided, but
 * does not fail, because a fix usually makes one of its steps impossible.
 */
export function createReplayResult(
  model: Pick<Checkable, "name" | "parameters"> & Partial<Checkable>,
  replayed: ReplayOutcome,
  seconds: number,
): CheckResult {
  const { name, definedAt } = model;
  const { path, property, outcome } = replayed;
  const definition = findByName(model.properties ?? [], property);
  const { kind = "always", about = "", source = "" } = definition ?? {};
  const counterexample = findShortestFailure(property, [replayed]);
  const status = ({ fails: "violated", fixed: "held", lost: "unknown" } as const)[outcome];
  const described = { name: property, kind: kind as PropertyResult["kind"], about, source, evaluations: 0 };
  const expected = counterexample && model.expect?.violates;
  const result = {
    name,
    method: "search" as const,
    ...pickParameterFields(model),
    replayOf: path,
    verdict: status === "unknown" ? ("inconclusive" as const) : status,
    ...(expected !== undefined && { expected }),
    asExpected: counterexample === undefined || expected !== undefined,
    ...NOTHING_SEARCHED,
    properties: [
      attachDefinedAt({ ...described, status, ...(counterexample && { counterexample }) }, definition?.definedAt),
    ],
    warnings: [],
    basis: { skips: [], acceptWarnings: model.acceptWarnings },
    seconds,
    memory: process.memoryUsage.rss(),
  };
  return withdrawIfUndecided(attachDefinedAt(result, definedAt), [replayed]);
}

/** The statistics that a `CheckResult` must have, for one that comes from a replay alone. */
const NOTHING_SEARCHED = {
  ...{ distinct: 0, generated: 0, depth: 0, frontier: 0, terminal: 0, rate: 0 },
  ...{ witnesses: [], stages: [], bounds: [], notIdle: [], delays: { relayouts: 0 } },
  engine: { built: 0, blocks: 0, effects: 0, busiest: { group: "", blocks: 0 }, words: 0, relayouts: 0, threads: 1 },
};

/** Returns the shortest saved run that still violates a property. */
function findShortestFailure(name: string, outcomes: readonly ReplayOutcome[]): Counterexample | undefined {
  const [failing] = outcomes
    .filter((each) => each.outcome === "fails")
    .filter(({ property }) => property === name)
    .sort((a, b) => a.steps.length - b.steps.length);
  if (failing === undefined) return undefined;
  const { outcome: _, isOptional: __, path, ...run } = failing;
  return { ...run, saved: path };
}
