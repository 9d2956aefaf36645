/**
 * Selects the *candidate configurations* of mutation testing: the configurations that `synod check` does not cover, in
 * which a surviving mutant may still fail (larger-configurations.ts). The routine check covers the other targets
 * (baselines.ts).
 */

import { findByName } from "../../base/lists.ts";
import { hasKeys } from "../../base/records.ts";
import { findSoundValues, type Model } from "../../modelling/define/model.ts";
import { type ParameterValues, resolveParameters } from "../../modelling/define/parameters.ts";
import { canonicalText } from "../../modelling/values/value.ts";
import { ParameterUrn } from "../../random/simulate/draws/sequence.ts";
import { Random } from "../../random/walk/random.ts";
import { getTargetModel, type MutationTarget, type ProbedRun } from "./original.ts";
import type { ExportedModels } from "./program.ts";

export interface CandidateConfiguration {
  readonly target: MutationTarget;
  /** The command-line argument that selects it. */
  readonly selector: string;
  readonly isSearchable: boolean;
}

/** Returns the shortest argument that selects a configuration, given that its overrides follow with `--set`. */
function formatSelector(models: readonly Model[], model: Model, target: MutationTarget): string {
  const { file, configuration } = target;
  const { set = {}, stages } = findConfiguration(model, target) ?? {};
  // With `--set`, the name of a model alone stands for its default parameters. So an unnamed configuration that changes
  // nothing is implied, and can be left out.
  const isPlain = configuration === "" && !hasKeys(set) && stages === undefined;
  const isImplied = isPlain && hasKeys(target.set);
  const name = isImplied ? model.modelName : `${model.modelName}/${configuration}`;
  if (file === undefined) return name;
  // After a file, the model's name is needed only if the argument would be ambiguous without it.
  if (models.length > 1 || configuration === model.modelName) return `${file}/${name}`;
  return isImplied ? file : `${file}/${configuration || name}`;
}

/**
 * Returns the configurations that the author has written, then the routine ones with larger parameters, then some with
 * drawn parameters.
 */
export function listCandidates(models: ExportedModels, baselines: readonly ProbedRun[]): CandidateConfiguration[] {
  const getModel = (target: MutationTarget) => getTargetModel(models, target);
  const routine = baselines.filter(({ model }) => model.expect === undefined).map(({ target }) => target);
  const onePerModel = [...new Map(baselines.map(({ target }) => [`${target.entry} ${target.model}`, target])).values()];
  const targets = [
    ...onePerModel.flatMap((target) => listDeclaredTargets(getModel(target), target)),
    ...routine.flatMap((target) => raiseParameters(getModel(target), target, "together")),
    ...routine.flatMap((target) => raiseParameters(getModel(target), target, "separately")).slice(0, MAX_VARIATIONS),
    ...onePerModel.flatMap((target) => listDrawnTargets(getModel(target), target)),
  ];
  // Drop the targets that the routine check covers, and those that amount to the same values as an earlier one.
  const known = new Set(routine.map((target) => getTargetKey(getModel(target), target)));
  return targets.flatMap((target) => {
    const model = getModel(target);
    const key = getTargetKey(model, target);
    if (known.has(key)) return [];
    known.add(key);
    const selector = formatSelector(models[target.entry] ?? [], model, target);
    const isSearchable = !findConfiguration(model, target)?.simulateOnly;
    return [{ target, selector, isSearchable }];
  });
}

/** A model with many parameters has too many variations to try them one by one. */
const MAX_VARIATIONS = 12;

const findConfiguration = ({ configurations }: Model, target: MutationTarget) =>
  findByName(configurations, target.configuration);

function resolveValues(model: Model, target: MutationTarget): ParameterValues {
  const defaults = resolveParameters(model.modelName, model.parameters, {});
  return { ...defaults, ...findConfiguration(model, target)?.set, ...target.set } as ParameterValues;
}

const getTargetKey = (model: Model, target: MutationTarget): string =>
  canonicalText([
    target.entry,
    target.model,
    resolveValues(model, target),
    findConfiguration(model, target)?.stages ?? [],
  ]);

/** Returns all sound configurations, and those of planted bugs with the bug switched off. */
function listDeclaredTargets(model: Model, base: MutationTarget): MutationTarget[] {
  return model.configurations.flatMap(({ name: configuration, expect, draw }) => {
    if (draw !== undefined) return [];
    const target = { ...base, configuration, set: {} };
    if (expect === undefined) return [target];
    const set = findSoundValues(model.parameters, model.configurations, resolveValues(model, target));
    return set === undefined ? [] : [{ ...target, set }];
  });
}

const DRAWS = 4;

/**
 * Returns a few fixed sets of values for each sound configuration that draws its parameters, since steps can be
 * compared only within one system.
 */
function listDrawnTargets(model: Model, base: MutationTarget): MutationTarget[] {
  return model.configurations.flatMap(({ name: configuration, expect, draw }) => {
    if (draw === undefined || expect !== undefined) return [];
    try {
      const { draws } = model.configured(configuration);
      const urn = draws && new ParameterUrn(draws, new Random(1));
      return Array.from({ length: DRAWS }, () => ({ ...base, configuration, set: urn?.draw() ?? {} }));
    } catch {
      // Like any candidate in which the unchanged model fails, it proves nothing.
      return [];
    }
  });
}

/** Returns a configuration with its integer parameters increased by one. */
function raiseParameters(model: Model, target: MutationTarget, how: "together" | "separately"): MutationTarget[] {
  if (findConfiguration(model, target)?.stages !== undefined) return [];
  const larger = Object.entries(resolveValues(model, target)).flatMap(([name, value]) => {
    // `parse` returns undefined for a value that the parameter does not allow.
    const next = typeof value === "number" ? model.parameters[name]?.parse(String(value + 1)) : undefined;
    return next === undefined ? [] : [[name, next] as const];
  });
  if (how === "separately")
    return larger.map(([name, value]) => ({ ...target, set: { ...target.set, [name]: value } }));
  return [{ ...target, set: { ...target.set, ...Object.fromEntries(larger) } }];
}
