/** The confined searches of `synod check`: the one that its options ask for, and those around saved failures. */
import { resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { hasLostTrace, isSafety } from "../analysis/conclusion.ts";
import { knowsViolationWithoutTrace } from "../analysis/findings.ts";
import type { CheckResult } from "../analysis/result.ts";
import { uncoveredBy } from "../analysis/stale-traces.ts";
import { lookingAt } from "../base/running.ts";
import { Allowance } from "../check/allowance.ts";
import { checkWithin } from "../check/check.ts";
import { requireDecided, type Scope, scopeFrom, scopeOf, withOtherDraws } from "../check/confined/scope.ts";
import type { CheckOptions } from "../check/options.ts";
import type { Checkable } from "../define/model.ts";
import { needsNoContinuation } from "../define/property.ts";
import { SECOND } from "../engine/costs.ts";
import type { Checked } from "../report/run.ts";
import type { SavedFailure, Surroundings } from "../trace/saved.ts";
import type { Chosen } from "./chosen.ts";
import { narrowed } from "./only-properties.ts";
import type { JobOptions } from "./options.ts";

/** Resolves `--near` and `--external`. Throws SYN002 and SYN006 if the search could not answer what is asked. */
export function requestedScope(
  options: JobOptions,
  folder: string,
  model: Checkable,
  chosen: Chosen,
): Scope | undefined {
  const scope = scopeFrom({ ...options, ...options.limits }, chosen.whole?.() ?? model, folder);
  const named = model.properties.filter(({ name }) => options.properties.includes(name));
  if (scope === undefined) return undefined;
  requireDecided(named, options);
  return withOtherDraws(scope, drawsOf(chosen, options.properties));
}

function drawsOf({ buildDraws }: Chosen, properties: readonly string[]): Checkable | undefined {
  const model = buildDraws?.();
  return model && properties.length > 0 ? narrowed(model, properties) : model;
}

/** The work for the surroundings of one saved failure, and for those of all saved failures of a configuration. */
const FOR_ONE = 4 * SECOND;
const FOR_ALL = 20 * SECOND;

type Answer = Pick<Checked, "result" | "gone">;

/**
 * Searches the runs near each saved failure that no longer fails, unless the answer already covers them. A violation
 * there becomes the result, and anything else is only noted. These searches together get the time limit once more,
 * because the check itself may have used all of it.
 */
export async function withSurroundings(
  answer: Answer,
  { name, build, buildDraws }: Chosen,
  saved: readonly SavedFailure[],
  options: CheckOptions,
): Promise<Answer> {
  const uncovered = uncoveredBy(answer.result, answer.gone);
  if (uncovered.length === 0 || answer.result.verdict === "violated") return answer;
  const model = build();
  const guarded = saved.flatMap(({ path, trace }) => {
    // The replay has found the name that the property has now.
    const property = uncovered.find((each) => each.path === path)?.property;
    if (property === undefined) return [];
    const present = { path, trace: { ...trace, property } };
    return canGuard(model, present) ? present : [];
  });
  const end = performance.now() / 1000 + (options.time ?? Number.POSITIVE_INFINITY);
  lookingAt(name, options.time);
  let { gone } = answer;
  for (const { path, trace } of guarded) {
    if (options.signal?.aborted) break;
    const work = Math.min(FOR_ONE, FOR_ALL / guarded.length);
    const allowance = new Allowance(work);
    const levels = scopeOf({ ...trace, path }, undefined, { first: allowance, higher: allowance });
    const scope = withOtherDraws(levels, buildDraws?.(), work / 2);
    const time = Math.max(0, end - performance.now() / 1000);
    const result = await checkWithin(model, { ...options, time }, scope);
    const hasFailed = result.verdict === "violated" || knowsViolationWithoutTrace(result);
    if (hasFailed) return { result, gone: gone.filter((each) => each.path !== path) };
    const near = surroundingsIn(result);
    gone = gone.map((each) => (each.path === path ? { ...each, near } : each));
  }
  return { result: answer.result, gone };
}

/** These searches do not look for witnesses beyond their levels, so one that is unreached casts no doubt. */
function surroundingsIn({ external, properties, inconclusive }: CheckResult): Surroundings {
  const isVacuous = external !== undefined && hasLostTrace(external);
  const isDead = external?.isWhole && inconclusive?.kind === "vacuous";
  const hasHeld = !isVacuous && !isDead && properties.filter(isSafety).every(({ status }) => status === "held");
  return { level: hasHeld ? (external?.level ?? null) : null, isVacuous };
}

/** The result of `--near` is the verdict on its trace, so a note that the trace is gone would only cast doubt on it. */
export function withoutSavedFailure({ result, gone }: Answer, trace: string, folder: string): Answer {
  return { result, gone: gone.filter(({ path }) => resolve(folder, path) !== resolve(folder, trace)) };
}

/** A confined search decides only safety. A run that was saved without a failure has no fix to confirm. */
function canGuard({ properties }: Checkable, { trace }: SavedFailure): boolean {
  if (trace.wasFine) return false;
  return (
    trace.verdict === "step threw" ||
    properties.some((each) => each.name === trace.property && needsNoContinuation(each))
  );
}
