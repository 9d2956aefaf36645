/**
 * Searches the runs within a scope. Level N has the runs with at most N external events besides those of the trace, so
 * each level contains the ones below it. A higher level can add a violation, but cannot take back a pass.
 */
import { reproduced } from "../../analysis/counterexample.ts";
import { type Findings, knowsViolationWithoutTrace, violatedIn } from "../../analysis/findings.ts";
import type { Counterexample, ExternalResult, PropertyResult } from "../../analysis/result.ts";
import { revised } from "../../analysis/revised.ts";
import type { Event } from "../../define/event.ts";
import { type Checkable, propertyNamed } from "../../define/model.ts";
import { SECOND } from "../../engine/costs.ts";
import type { Part } from "../../engine/reduce/reduction.ts";
import { eventText } from "../../trace/describe.ts";
import { ThrownAfter } from "../../trace/exception.ts";
import { retry } from "../../trace/saved.ts";
import { Allowance } from "../allowance.ts";
import { type CheckContext, type Goal, meets } from "../context.ts";
import { ExplicitRun } from "../explicit.ts";
import type { LastStage } from "../stages.ts";
import { Violations } from "../violations.ts";
import { Confinement } from "./confinement.ts";
import type { Scope } from "./scope.ts";

/** The work that the levels above the first get in all, unless the check has a time limit. */
const FOR_HIGHER_LEVELS = 10 * SECOND;
/** The levels of a small model cost almost nothing, and soon add nothing either. */
const HIGHEST_LEVEL = 8;

export interface Allowances {
  readonly first: Allowance;
  readonly higher: Allowance;
}

/** Returns the allowances of a check that was asked for. `time` is the limit that its user has set, if any. */
export function allowancesFor(time: number | undefined): Allowances {
  const first = Allowance.unlimited();
  return { first, higher: Number.isFinite(time) ? first : new Allowance(FOR_HIGHER_LEVELS) };
}

export interface ConfinedCheck<State> {
  readonly model: Checkable<State>;
  readonly scope: Scope;
  readonly goal: Goal;
  readonly allowances: Allowances;
  readonly context: CheckContext;
  search(part: Part<State>, stage: LastStage, context: CheckContext): Promise<Findings>;
}

interface Level {
  readonly number: number;
  readonly findings: Findings;
  readonly confinement: Confinement;
}

export async function searchLevels<State>(check: ConfinedCheck<State>): Promise<Findings> {
  const { model, scope, allowances } = check;
  const replayed = findingsOfReplay(check);
  if (replayed !== undefined) return replayed;
  let last = await searchLevel(check, scope.level ?? 0, allowances.first);
  let exhausted = last.findings.stoppedBy === undefined && !hasFailure(last.findings) ? last : undefined;
  const climbs = scope.level === undefined && missingFrom(model, scope).length === 0;
  while (climbs && last === exhausted && last.number < HIGHEST_LEVEL && !allowances.higher.isSpent) {
    last = await searchLevel(check, last.number + 1, allowances.higher);
    if (addsCoverage(last.findings, exhausted.findings)) exhausted = last;
  }
  const shown = hasFailure(last.findings) ? last : (exhausted ?? last);
  const findings = await inWholeModel(check, shown.findings);
  const neverEnabled = exhausted === shown ? scope.events.filter((event) => !shown.confinement.wasEnabled(event)) : [];
  const outcome = { level: exhausted?.number ?? null, searched: last.number, neverEnabled: textsOf(neverEnabled) };
  return { ...findings, covered: [], external: { ...describe(check), ...outcome } };
}

const hasFailure = (findings: Findings) => violatedIn(findings).length > 0 || knowsViolationWithoutTrace(findings);

/** Returns whether a level was exhausted, and has decided all that the level below it did. */
function addsCoverage(findings: Findings, below: Findings): boolean {
  const isKept = ({ status }: PropertyResult, at: number) =>
    status !== "held" || findings.properties[at]?.status === status;
  return findings.stoppedBy === undefined && !hasFailure(findings) && below.properties.every(isKept);
}

async function searchLevel<State>(check: ConfinedCheck<State>, number: number, allowance: Allowance): Promise<Level> {
  const { model, scope, context } = check;
  const confinement = new Confinement(scope.events, number);
  const part = { system: confinement.confine(model.system.fresh()), properties: model.properties };
  const inWholeRun = (found: Counterexample) =>
    reproduced(model.system.fresh(), propertyNamed(model, found.property), found);
  const pause: CheckContext["pause"] = (search, more) => context.pause(search, { ...more, level: number });
  const findings = await check
    .search(part, { inWholeRun }, { ...context, allowance, pause })
    .catch((thrown: unknown) => {
      // The whole model may have a shorter run to the exception.
      if (thrown instanceof ThrownAfter)
        throw new ThrownAfter(thrown.thrown, { ...thrown.after, mayHaveDetours: true });
      throw thrown;
    });
  // The allowance is for looking, and must not cost the trace of a violation that has been found.
  if (allowance.isSpent && violatedIn(findings).length === 0 && knowsViolationWithoutTrace(findings))
    return await searchLevel(check, number, Allowance.unlimited());
  return { number, findings, confinement };
}

/** Shrinks the counterexamples in the whole model, in which a shorter one may have other external events. */
async function inWholeModel<State>({ model, context }: ConfinedCheck<State>, findings: Findings): Promise<Findings> {
  const properties = findings.properties.map((each) =>
    each.status === "violated" ? revised(each, { isShortest: false }) : each,
  );
  return await new Violations(model, context, undefined).addedTo({ ...findings, properties });
}

/** If the trace itself still fails, returns that violation without searching. */
function findingsOfReplay<State>(check: ConfinedCheck<State>): Findings | undefined {
  const { model, scope, goal, context } = check;
  const { near } = scope;
  if (near === undefined || !meets(goal, [near.property])) return undefined;
  const retried = retry(model, { path: near.path ?? "", trace: near });
  if (retried.outcome !== "fails") return undefined;
  const { outcome: _, path: __, ...run } = retried;
  const counterexample = { ...run, ...(near.path !== undefined && { saved: near.path }) };
  const unstarted = new ExplicitRun(model, goal, context);
  unstarted.stop("interrupted");
  const findings = unstarted.findings();
  const properties = findings.properties.map((each) =>
    each.name === near.property ? revised(each, { status: "violated", counterexample, isShortest: false }) : each,
  );
  const outcome = { level: null, searched: 0, neverEnabled: [], isReplay: true } as const;
  return { ...findings, properties, covered: [], external: { ...describe(check), ...outcome } };
}

function describe<State>({
  model,
  scope,
}: ConfinedCheck<State>): Omit<ExternalResult, "level" | "searched" | "neverEnabled"> {
  const { near, events } = scope;
  return {
    near: near !== undefined,
    ...(near?.path !== undefined && { trace: near.path }),
    ...(near !== undefined && near.verdict !== "step threw" && { property: near.property }),
    events: events.map(eventText),
    missing: textsOf(missingFrom(model, scope)),
  };
}

function missingFrom<State>({ system }: Checkable<State>, { events }: Scope): Event[] {
  return events.filter((event) => system.hasExternalEvent?.(event) === false);
}

const textsOf = (events: readonly Event[]): string[] => [...new Set(events.map(eventText))];
