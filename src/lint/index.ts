/**
 * The linter, which finds likely mistakes in a model from its source and from the samples that an engine has kept. The
 * engines do not know its rules: src/check/ passes it the findings of a search, and supplies it to random runs.
 */
import { basename } from "node:path";
import { dedupe, dedupeBy, findByName, listNames } from "../base/lists.ts";
import { isOnlyLogged } from "../base/rewrite/logged-values.ts";
import { type AliasCall, type AssignedVariable, traceModel } from "../base/rewrite/module-variables.ts";
import { formatSite, type LazyCallStack } from "../base/site.ts";
import { createWarning, type Warning } from "../base/warning.ts";
import { DISCARDED_VIOLATION } from "../modelling/define/evidence.ts";
import { NEVER_WAITED } from "../modelling/define/fault-free-tally.ts";
import type { Ending } from "../modelling/define/liveness.ts";
import type { Checkable } from "../modelling/define/model.ts";
import { dedupeMistakes, type LikelyMistake } from "../modelling/define/tentative-warnings.ts";
import { areStoredSourcesWatched } from "../modelling/values/purity/ambient.ts";
import { SOURCES } from "../modelling/values/purity/sources.ts";
import type { CheckedWalk } from "../random/simulate/checking/checked-walk.ts";
import type { RunLinter } from "../random/simulate/recorder.ts";
import type { EngineFindings, SearchFindings } from "../search/analysis/findings.ts";
import { reviseResult } from "../search/analysis/revise-result.ts";
import type { PropertyEvaluator } from "../search/engine/evaluation/evaluator.ts";
import type { StateSpace } from "../search/engine/state-space.ts";
import type { PropertyResult } from "../verdict/result.ts";
import { discardsViolations, warnAboutWithheldViolations } from "./discarded-violations.ts";
import { markMisspelt } from "./misspelt-fields.ts";
import { warnAboutObjectIdentity } from "./object-identity.ts";
import { inspectProperties } from "./property-reads.ts";
import { examineSample, examineSearch, findAbsentFields, findIneffectiveProperties } from "./unexercised.ts";
import { warnAboutUnlistedProperties } from "./unlisted-properties.ts";

export { warnAboutPropertiesIn } from "./unlisted-properties.ts";
export { discardsViolations };

export const RUN_LINTER: RunLinter = { lintDefinition, lintRuns, discardsViolations };

/** Returns the warnings that need only the source of a model. */
export function lintDefinition(model: Checkable): Warning[] {
  return [...warnAboutUnlistedProperties(model), ...warnAboutModuleVariables(model)];
}

/** Adds the warnings to the findings of a search, and leaves the properties undecided that discard their violations. */
export function lintSearch<State>(
  { sample, ...findings }: EngineFindings<State>,
  definedAt?: LazyCallStack,
): SearchFindings {
  const { space, evaluator, bounded, isComplete, isPart } = sample;
  const properties = findings.properties.map((result) => {
    const tracked = evaluator.properties.find(({ property }) => property.name === result.name);
    if (result.status === "violated" || tracked === undefined || !discardsViolations(tracked)) return result;
    return reviseResult(result, { status: "unknown", saysNothing: DISCARDED_VIOLATION });
  });
  const hasSeenAll = isComplete && !isPart && properties.every(isUnrefuted);
  const suspects = [
    ...findings.warnings,
    ...collectWarnings(space, evaluator, hasSeenAll),
    ...(isComplete ? warnAboutUnknownBounds(space, bounded, properties) : []),
  ];
  return { ...findings, properties, ...examineSearch({ ...sample, hasSeenAll, definedAt }, suspects) };
}

/**
 * Returns whether a property has held, or is a `recovers` property whose goal was never false. The latter is undecided,
 * but need not fail the job.
 */
const isUnrefuted = ({ status, saysNothing }: PropertyResult): boolean =>
  status === "held" || saysNothing === NEVER_WAITED;

/** Returns the likely mistakes that some random runs and their audit have revealed. */
function lintRuns(checked: CheckedWalk<unknown>): LikelyMistake[] {
  const { audit, walk, evaluator, definedAt } = checked;
  if (audit === undefined) return [];
  const { system } = walk;
  const audited = audit.hasSampled ? audit.search : undefined;
  const ofAudit = audited && [
    ...collectWarnings(audited.space, audited.evaluator, false),
    ...(system.warnings?.(audit.listSeenValues, false) ?? []),
  ];
  // Where the model and its properties are defined. `markMisspelt` looks there for the names that warnings mention.
  const sites = [definedAt, ...evaluator.properties.map(({ property }) => property.definedAt)];
  const marked = markMisspelt(ofAudit ?? [], sites);
  if (!walk.hasStarted) return marked;
  const sampled = checked.collectSamples();
  const undecided = evaluator.properties.filter(({ isDecided }) => !isDecided);
  const mistakes = dedupeMistakes([
    ...marked,
    ...inspectProperties(sampled, { system, definedAt }).suspects,
    ...warnAboutWithheldViolations(undecided),
    ...undecided.flatMap(({ continuations }) => [...continuations.warnings.values()]),
  ]);
  const hasFailed = evaluator.properties.some(({ property, isDecided }) => isDecided && property.kind !== "sometimes");
  if (audited === undefined || checked.isSparse || hasFailed) return mistakes;
  return [...mistakes, ...examineSample({ ...audited, sampled, definedAt }, system)];
}

/**
 * Returns warnings about likely mistakes in a definition. After a partial search, only definite
 * mistakes are reported.
 */
function collectWarnings<State>(
  space: StateSpace<State>,
  evaluator: PropertyEvaluator<State>,
  hasSeenAll: boolean,
): readonly LikelyMistake[] {
  const undecided = evaluator.properties.filter(({ decidedAt }) => decidedAt < 0);
  return [
    ...(space.system.oversights ?? []),
    ...(space.system.warnings?.(space.listSeenValues, hasSeenAll) ?? []),
    ...findAbsentFields(space, hasSeenAll),
    ...evaluator.properties.flatMap(({ continuations }) => [...continuations.warnings.values()]),
    ...warnAboutWithheldViolations(undecided),
    ...warnAboutObjectIdentity(space, undecided),
    ...(hasSeenAll ? findIneffectiveProperties(space, evaluator) : []),
  ];
}

/**
 * Warns about each `upTo` bound of an undecided property that cuts off no run, since another bound was probably meant.
 */
function warnAboutUnknownBounds<State>(
  space: StateSpace<State>,
  properties: readonly Pick<Ending<State>, "name" | "upTo">[],
  results: readonly PropertyResult[],
): Warning[] {
  const { bounds, reported } = space.system;
  const declared = listNames(bounds.filter(({ isFault, isImplicit }) => !isFault && !isImplicit));
  const implicit = listNames(bounds.filter(({ isImplicit }) => isImplicit));
  const known = dedupe([...declared, ...(reported?.() ?? [])]);
  if (known.length === 0) return [];
  const isUnknown = (bound: string) => !known.includes(bound) && !implicit.includes(bound);
  const undecided = properties.filter(({ name }) => findByName(results, name)?.status === "unknown");
  return undecided.flatMap(({ name, upTo }) =>
    upTo
      .filter(isUnknown)
      .map((bound) =>
        createWarning(
          "unknown-bound",
          [bound, name],
          `\`upTo\` of ${name} names ${bound}, which never cuts off a run; these bounds can: ${known.join(", ")}`,
        ),
      ),
  );
}

const warningsByDefinition = new WeakMap<LazyCallStack, readonly Warning[]>();

/** Warns about data that a model keeps in a variable, where no check can see or restore it. */
function warnAboutModuleVariables({ definedAt, system, properties }: Checkable): Warning[] {
  // The call of `defineModel` leads to all of these parts, but a bare system has no such call.
  const definitions = definedAt ? [definedAt] : [system, ...properties].flatMap((part) => part.definedAt ?? []);
  return definitions.flatMap((each) =>
    warningsByDefinition.getOrInsertComputed(each, () => {
      const { assigned, aliasCalls } = traceModel(each);
      const unwatched = areStoredSourcesWatched() ? [] : dedupeBy(aliasCalls.filter(usesSource), ({ name }) => name);
      return [...assigned.map(createVariableWarning), ...unwatched.map(createStoredSourceWarning)];
    }),
  );
}

const usesSource = (call: AliasCall): boolean =>
  SOURCES.some(({ name }) => name === call.target) && !isOnlyLogged([call]);

function createStoredSourceWarning(call: AliasCall): Warning {
  const { file, name, target } = call;
  const sentence = `the model calls ${target} as ${name} at ${formatSite(call)}, whose other results are never checked; use a timer or \`choose\` instead, or let a command watch the call`;
  return createWarning("clock-or-random", [basename(file), `${target} ${name}`], sentence);
}

function createVariableWarning({ name, file, line, phase, isInClosure }: AssignedVariable): Warning {
  const variable = `the ${isInClosure ? "closure" : "module"} variable ${name} at ${formatSite({ file, line, column: 1 })}`;
  const sentence =
    phase === "step"
      ? `a function of the model changes ${variable}, which no state includes; move it into the state`
      : `a build may keep an earlier build's value of ${variable}; set it in every build, or declare it in \`build\``;
  return createWarning("module-variable", [basename(file), name], sentence);
}
