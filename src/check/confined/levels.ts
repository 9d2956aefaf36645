/**
 * Searches the runs within a scope. Level N has the runs with at most N external events besides those of the trace, so
 * each level contains the ones below it. A higher level can add a violation, but cannot take back a pass.
 */

import { hasLostTrace } from "../../analysis/conclusion.ts";
import { reproduced } from "../../analysis/counterexample.ts";
import { type Findings, knowsViolationWithoutTrace, violatedIn } from "../../analysis/findings.ts";
import type { Counterexample, ExternalResult, PropertyResult } from "../../analysis/result.ts";
import { revised } from "../../analysis/revised.ts";
import type { Event } from "../../define/event.ts";
import { type Checkable, propertyNamed } from "../../define/model.ts";
import { nodesByComponent } from "../../define/system.ts";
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

/** Each level has a fixed cost that no allowance counts. */
const HIGHEST_LEVEL = 100;

export interface ConfinedCheck<State> {
  readonly model: Checkable<State>;
  readonly scope: Scope;
  readonly goal: Goal;
  readonly context: CheckContext;
  search(part: Part<State>, stage: LastStage, context: CheckContext): Promise<Findings>;
}

interface Level {
  readonly number: number;
  readonly findings: Findings;
  readonly confinement: Confinement;
}

export async function searchLevels<State>(check: ConfinedCheck<State>): Promise<Findings> {
  const { scope } = check;
  const replayed = findingsOfReplay(check);
  if (replayed !== undefined) return replayed;
  const first = await searchLevel(check, scope.level ?? 0, scope.allowances.first);
  if (first.findings.stoppedBy !== undefined || hasFailure(first.findings)) return await conclude(check, first);
  let exhausted = first;
  while (mayClimb(check, exhausted)) {
    const next = await searchLevel(check, exhausted.number + 1, scope.allowances.higher);
    if (!addsCoverage(next.findings, exhausted.findings)) return await conclude(check, next, exhausted);
    exhausted = next;
  }
  return await conclude(check, exhausted, exhausted);
}

function mayClimb<State>({ model, scope }: ConfinedCheck<State>, { number, confinement }: Level): boolean {
  if (scope.level !== undefined || missingFrom(model, scope).length > 0) return false;
  return confinement.mayOmitRuns && number < HIGHEST_LEVEL && !scope.allowances.higher.isSpent;
}

/** Returns the findings of the last level if it has a failure, and otherwise those of the highest exhausted one. */
async function conclude<State>(check: ConfinedCheck<State>, last: Level, exhausted?: Level): Promise<Findings> {
  const shown = hasFailure(last.findings) ? last : (exhausted ?? last);
  const { confinement } = shown;
  const neverEnabled = shown === exhausted ? check.scope.events.filter((event) => !confinement.wasEnabled(event)) : [];
  const { stoppedBy } = last.findings;
  const external: ExternalResult = {
    ...describe(check),
    level: exhausted?.number ?? null,
    searched: last.number,
    ...(stoppedBy !== undefined && { stoppedBy }),
    ...(exhausted?.confinement.mayOmitRuns === false && { hasAllRuns: true }),
    neverEnabled: textsOf(neverEnabled),
  };
  const findings = await inWholeModel(check, shown.findings);
  // The lack of a violation says nothing if the trace is lost, or about a bug that is known to be there.
  const isOpen = ({ name, status }: PropertyResult) =>
    status === "held" && (hasLostTrace(external) || name === check.model.expect?.violates);
  const properties = findings.properties.map((each) => (isOpen(each) ? revised(each, { status: "unknown" }) : each));
  return { ...findings, properties, covered: [], external };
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

/**
 * Returns the external events of the trace that the model lacks, or else the first step that involves a node that it
 * lacks. A node that only exchanges messages has no external events, but the bug may still need it.
 */
function missingFrom<State>({ system }: Checkable<State>, { events, near }: Scope): Event[] {
  const missing = events.filter((event) => system.hasExternalEvent?.(event) === false);
  if (missing.length > 0) return missing;
  const nodes = new Set(nodesByComponent(system));
  const lacksNode = (event: Event) => "from" in event && !(nodes.has(event.from) && nodes.has(event.node));
  const step = near?.steps.find(({ event }) => lacksNode(event));
  return step === undefined ? [] : [step.event];
}

const textsOf = (events: readonly Event[]): string[] => [...new Set(events.map(eventText))];
