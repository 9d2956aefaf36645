/**
 * The course of a check with `near` or `external`: it replays the trace, and searches the levels. If these may rise or
 * have stopped time, it also tries the whole model. Whenever all runs have been searched, the verdict is that of an
 * ordinary check.
 */
import { hasLostTrace } from "../../analysis/conclusion.ts";
import type { Findings } from "../../analysis/findings.ts";
import type { Counterexample, ExternalResult } from "../../analysis/result.ts";
import { revised } from "../../analysis/revised.ts";
import { retry } from "../../trace/saved.ts";
import { throwing } from "../../trace/throwing.ts";
import { Allowance } from "../allowance.ts";
import { meets } from "../context.ts";
import { ExplicitRun } from "../explicit.ts";
import { Violations } from "../violations.ts";
import {
  type ConfinedCheck,
  type ConfinedFindings,
  hasFailure,
  hasStoppedTime,
  Levels,
  withoutPasses,
} from "./levels.ts";
import { describeScope, type NearRun } from "./scope.ts";
import { withWaiting } from "./waiting.ts";
import { BRIEF, sample, searchBriefly, withReached, withSignsOfLife } from "./whole-model.ts";

export async function checkConfined<State>(check: ConfinedCheck<State>): Promise<Findings> {
  const { scope, context } = check;
  const findings = findingsOfReplay(check) ?? (await search(check));
  const isSettled = hasFailure(findings) || findings.external.isWhole;
  if (isSettled || !scope.mustFinish || context.deadline() === undefined) return findings;
  return { ...withoutPasses(findings), stoppedBy: context.deadline() };
}

async function search<State>(check: ConfinedCheck<State>): Promise<ConfinedFindings> {
  const { level, near, allowances } = check.scope;
  const { runs } = allowances;
  if (runs !== undefined && level === undefined && check.mayUseRuns) return await searchWithRuns(check, runs);
  const findings = await settled(check, await new Levels(check).climb(allowances));
  if (isFinal(findings) || findings.stoppedBy !== undefined) return findings;
  const confirmsFix = near !== undefined && runs !== undefined;
  if (!confirmsFix) return findings.external.neverDue === undefined ? findings : await settledIfSmall(check, findings);
  // Even if every timer has been due, the bug may only have moved to a later tick.
  if (hasStoppedTime(findings)) return await withWholeModel(check, findings, runs, async () => findings);
  return await withWitnesses(check, findings);
}

async function searchWithRuns<State>(check: ConfinedCheck<State>, work: number): Promise<ConfinedFindings> {
  const levels = new Levels(check);
  const brief = new Allowance(BRIEF);
  const lowest = await settled(check, await levels.climb({ first: brief, higher: brief }));
  if (isFinal(lowest)) return lowest;
  return await withWholeModel(check, lowest, work, async () =>
    settled(check, await levels.climb(check.scope.allowances)),
  );
}

/** Searches a small model in full. A large one gets random runs, and then the remaining levels. */
async function withWholeModel<State>(
  check: ConfinedCheck<State>,
  lowest: ConfinedFindings,
  work: number,
  finishLevels: () => Promise<ConfinedFindings>,
): Promise<ConfinedFindings> {
  const { model, scope, context } = check;
  const early = await settledIfSmall(check, lowest);
  if (isFinal(early) || context.deadline() !== undefined) return early;
  if (!check.mayUseRuns) return await withWitnesses(check, early);
  const runs = await sample(check, work);
  const { failures, guided, warnings } = runs.outcome(Number.isFinite(work) ? "abandoned" : "limit");
  const violated = failures.map(({ property }) => property);
  if (meets(check.goal, violated)) {
    const found = await new Violations(model, context, undefined).addedTo(withoutPasses(early), failures);
    return { ...found, ...(guided && { guided }), external: { ...early.external, isBeyond: true } };
  }
  const findings = await finishLevels();
  const sampled = {
    ...withReached(findings, runs),
    warnings: [...findings.warnings, ...warnings],
    external: { ...findings.external, ...(guided && { runs: guided }) },
  };
  return (scope.allowances.signsOfLife ?? 0) > work ? await withWitnesses(check, sampled) : sampled;
}

/** Looks for the missing witnesses and actions, if the verdict depends on them. */
async function withWitnesses<State>(
  check: ConfinedCheck<State>,
  findings: ConfinedFindings,
): Promise<ConfinedFindings> {
  const { external, stoppedBy } = findings;
  if (isFinal(findings) || stoppedBy !== undefined || external.neverDue !== undefined) return findings;
  return { ...(await withSignsOfLife(check, findings)), external };
}

const isFinal = (findings: ConfinedFindings) =>
  hasFailure(findings) ||
  findings.external.isWhole ||
  findings.external.hasAllRuns ||
  findings.external.missing.length > 0;

/** A level that includes every run has at least as many states as the model, so an ordinary search is affordable. */
async function settled<State>(check: ConfinedCheck<State>, findings: ConfinedFindings): Promise<ConfinedFindings> {
  const { external } = findings;
  if (!external.hasAllRuns || hasLostTrace(external)) return findings;
  return ofWholeModel(await check.searchWhole(check.model.properties, Allowance.unlimited()), external);
}

/** No level includes every run of a model with a periodic timer, however few states it has. */
async function settledIfSmall<State>(check: ConfinedCheck<State>, findings: ConfinedFindings) {
  const { external } = findings;
  const work = hasStoppedTime(findings) ? Math.max(BRIEF, check.scope.allowances.whole ?? 0) : BRIEF;
  const whole = external.level === null ? undefined : await searchBriefly(check, work);
  return whole === undefined ? findings : ofWholeModel(whole, external);
}

function ofWholeModel(findings: Findings, { neverDue: _, ...external }: ExternalResult): ConfinedFindings {
  const isBeyond = hasFailure(findings) && !external.hasAllRuns;
  return { ...findings, external: { ...external, isWhole: true, ...(isBeyond && { isBeyond }) } };
}

/** If the trace itself still fails, returns that violation without searching. */
function findingsOfReplay<State>(check: ConfinedCheck<State>): ConfinedFindings | undefined {
  const { model, scope, goal, context } = check;
  const { near } = scope;
  if (near === undefined || !meets(goal, [near.property])) return undefined;
  const same = failureOf(check, near);
  const saved = same && { ...same, ...(near.path !== undefined && { saved: near.path }) };
  const counterexample = saved ?? failureAfterWaiting(check, near);
  if (counterexample === undefined) return undefined;
  const unstarted = new ExplicitRun(model, goal, context);
  unstarted.stop("interrupted");
  const findings = unstarted.findings();
  const properties = findings.properties.map((each) =>
    each.name === counterexample.property
      ? revised(each, { status: "violated", counterexample, isShortest: false })
      : each,
  );
  const outcome = { level: null, searched: 0, neverEnabled: [], isReplay: true } as const;
  return { ...findings, properties, covered: [], external: { ...describeScope(scope, model), ...outcome } };
}

function failureOf<State>({ model }: ConfinedCheck<State>, trace: NearRun): Counterexample | undefined {
  const retried = retry(model, { path: trace.path ?? "", trace });
  if (retried.outcome !== "fails") return undefined;
  const { outcome: _, path: __, ...run } = retried;
  return run;
}

function failureAfterWaiting<State>(check: ConfinedCheck<State>, near: NearRun): Counterexample | undefined {
  // With `throwing`, an exception is a step like any other, so only the replay reports it, with its trace.
  const steps = withWaiting(throwing(check.model.system.fresh()), near);
  return steps && steps.length > near.steps.length ? failureOf(check, { ...near, steps }) : undefined;
}
