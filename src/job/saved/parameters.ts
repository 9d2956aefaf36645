/** Relates the parameters of a saved trace to those that its model has today, which may have been added or renamed. */

import { includesName } from "../../base/lists.ts";
import { filterKeys } from "../../base/records.ts";
import { type Configuration, stripConfiguration } from "../../modelling/define/configuration.ts";
import { canDraw } from "../../modelling/define/draws.ts";
import { getFixedParameters } from "../../modelling/define/instances.ts";
import type { Checkable, Model } from "../../modelling/define/model.ts";
import { type ParameterValue, type ParameterValues, resolveParameters } from "../../modelling/define/parameters.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";
import { canonicalText } from "../../modelling/values/value.ts";
import { guessRenamedParameters } from "./renamed.ts";

/**
 * Returns whether a trace belongs to a model: the names match, and so do all the parameters that they have in common. A
 * parameter that the model draws at random matches if the trace's value could be drawn.
 */
export function matchesModel(
  { model: name, parameters }: Trace,
  model: Pick<Checkable, "name" | "parameters" | "draws">,
): boolean {
  const isSame = ([key, value]: [string, ParameterValue]) =>
    !Object.hasOwn(parameters, key) || canonicalText(parameters[key]) === canonicalText(value);
  return (
    stripConfiguration(name) === stripConfiguration(model.name) &&
    Object.entries(getFixedParameters(model).parameters).every(isSame) &&
    (model.draws === undefined || canDraw(model.draws, parameters))
  );
}

export interface CompletedTrace {
  /** The trace, with a value for each of today's parameters. */
  readonly trace: Trace;
  /** Whether one of those values may be wrong, because a parameter seems to have been renamed. */
  readonly isInDoubt: boolean;
}

/**
 * Gives a trace a value for each parameter of the model. A parameter that is newer than the trace gets its default, so
 * that a planted bug does not stand in for the real one.
 */
export function completeParameters(model: Model, trace: Trace): CompletedTrace {
  const defaults = resolveModelParameters(model);
  const renamed = guessRenamedParameters(trace.parameters, defaults);
  const guessed = { ...trace, parameters: { ...defaults, ...renamed, ...trace.parameters } };
  // A wrong guess could turn on a bug, so it is used only if a configuration has these values.
  const isConfirmed = findConfigurations(model, guessed).length > 0;
  if (isConfirmed || Object.entries(renamed).every(([name, value]) => defaults[name] === value))
    return { trace: guessed, isInDoubt: false };
  return { trace: { ...trace, parameters: { ...defaults, ...trace.parameters } }, isInDoubt: true };
}

/** Returns the configurations that have the parameters of a trace, and draw none. */
function findConfigurations(model: Model, trace: Trace): Configuration[] {
  return model.configurations.filter(({ set, draw }) => {
    if (draw !== undefined) return false;
    const parameters = { ...resolveModelParameters(model), ...set } as Checkable["parameters"];
    return matchesModel(trace, { name: model.modelName, parameters });
  });
}

/** Returns whether a trace has the values that the user has set. */
export function agreesWith(set: ParameterValues, model: Model, { parameters }: Trace): boolean {
  const wanted = resolveModelParameters(model, set);
  return Object.keys(set).every((name) => parameters[name] === wanted[name]);
}

/**
 * Builds a model with the parameters of a trace. If they are those of a planted bug (a configuration that is meant to
 * fail), the model expects a violation, unless it is the user's `set` that turns the bug on.
 */
export function buildForTrace(model: Model, trace: Trace, set: ParameterValues): Checkable {
  const { parameters, property } = trace;
  const built = model(keepKnownParameters(model, parameters));
  // Ignore the configurations that set a parameter which the user sets too.
  const [expect] = findConfigurations(model, trace)
    .filter((each) => Object.keys(set).every((name) => each.set?.[name] === undefined))
    .flatMap((each) => each.expect ?? []);
  if (expect === undefined) return built;
  return { ...built, expect: includesName(built.properties, property) ? { violates: property } : expect };
}

/** Returns a value for each parameter of a model: the given one, or else its default. */
export const resolveModelParameters = ({ modelName, parameters }: Model, set: Configuration["set"] = {}) =>
  resolveParameters(modelName, parameters, set as ParameterValues);

/** Drops the values for which a model has no parameter. */
export const keepKnownParameters = ({ parameters }: Model, values: ParameterValues): ParameterValues =>
  filterKeys(values, (name) => Object.hasOwn(parameters, name));
