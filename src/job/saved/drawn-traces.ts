/**
 * Relates a trace to the draws in which it was found. Shrinking lowers the drawn values to the least that the bug
 * needs, so the parameters of a trace say little about the configuration that has failed. The trace therefore records
 * in `drawn` which parameters were drawn, which were pinned with `--set`, and the `overrides` of `--draw`.
 */

import { exclude, findByName } from "../../base/lists.ts";
import { filterKeys, hasKeys, mapValues } from "../../base/records.ts";
import { isErrorOfKind } from "../../errors.ts";
import { type Configuration, stripConfiguration } from "../../modelling/define/configuration.ts";
import { buildDrawnModel, type Draw, expandDrawValues } from "../../modelling/define/draws.ts";
import type { Checkable, Model } from "../../modelling/define/model.ts";
import type { ParameterValues } from "../../modelling/define/parameters.ts";
import type { DrawnOrigin, Trace } from "../../modelling/trace/trace-file.ts";
import { keepKnownParameters, resolveModelParameters } from "./parameters.ts";
import { guessRenamedParameters } from "./renamed.ts";

/** Returns what the traces of a selected configuration record about its draws. `draw` is from the command line. */
export function createDrawnOrigin(model: Model, built: Checkable, draw: Draw): DrawnOrigin | undefined {
  const parameters = Object.keys(built.draws?.values ?? {});
  const declared = Object.keys(findConfigurationByName(model, built.name)?.draw ?? {});
  if (parameters.length + declared.length === 0) return undefined;
  const pinned = exclude(declared, parameters);
  return { parameters, ...(pinned.length > 0 && { pinned }), ...(hasKeys(draw) && { overrides: draw }) };
}

/**
 * Returns a model with the draws that the command which found a trace would make today, or undefined if it would draw
 * nothing. The other parameters are those of the trace, unless `set` has them.
 */
export function buildDrawingModelForTrace(model: Model, trace: Trace, set: ParameterValues): Checkable | undefined {
  if (stripConfiguration(trace.model) !== model.modelName) return undefined;
  const configuration = findTraceConfiguration(model, trace);
  const pinned = trace.drawn?.pinned ?? [];
  const isKnown = (name: string) => Object.hasOwn(model.parameters, name);
  const draw = filterKeys(resolveDraw(model, configuration, trace), (name) => isKnown(name) && !pinned.includes(name));
  const fixed = filterKeys(trace.parameters, (name) => isKnown(name) && !Object.hasOwn(draw, name));
  return tryBuildDrawingModel(model, { ...configuration, draw }, { ...fixed, ...set });
}

/**
 * Returns the values that a configuration draws. If the trace was found in it, two things are added: the trace's
 * `--draw`, and the parameters that were drawn then but are fixed now. Each of those is drawn from its one present
 * value, because the value in the trace has been lowered by shrinking.
 */
export function resolveDraw(model: Model, configuration: Configuration | undefined, trace: Trace): Draw {
  const { draw = {}, set } = configuration ?? {};
  if (stripConfiguration(trace.model) !== model.modelName || findTraceConfiguration(model, trace) !== configuration)
    return draw;
  const { parameters = [], overrides = {} } = trace.drawn ?? {};
  const onceDrawn = filterKeys(resolveModelParameters(model, set), (name) => parameters.includes(name));
  const present = mapValues(onceDrawn, (value) => [value]);
  return { ...present, ...draw, ...keepAcceptedValues(model, overrides) };
}

/**
 * Removes the values that the model no longer accepts from a draw. A parameter may have been narrowed since `--draw`
 * was given, which must not cancel the remaining draws.
 */
function keepAcceptedValues({ parameters }: Model, draw: Draw): Draw {
  const accepted = mapValues(parameters, (parameter, name) => {
    const given = Object.hasOwn(draw, name) ? expandDrawValues(name, draw[name]) : [];
    const isAccepted = (text: string) => text === String(parameter.default) || parameter.parse(text) !== undefined;
    return given.map(String).filter(isAccepted);
  });
  return filterKeys(accepted, (_, values) => values.length > 0);
}

/** Returns the model with the draws of a configuration, or undefined if `set` leaves nothing to draw. */
export function tryBuildDrawingModel(
  model: Model,
  configuration: Partial<Configuration>,
  set: ParameterValues,
): Checkable | undefined {
  if (Object.keys(configuration.draw ?? {}).every((name) => Object.hasOwn(set, name))) return undefined;
  try {
    return buildDrawnModel(model.modelName, model.parameters, configuration, set, model);
  } catch (thrown) {
    // `where` may exclude the values that are set, but a trace can still be examined with them.
    if (isErrorOfKind(thrown, "badParameter")) return undefined;
    throw thrown;
  }
}

/**
 * If a trace was found in the draws of a configuration, returns the values with which to replay it, however `draw` has
 * been edited since. A trace with another value for a parameter that was fixed, or that `set` fixes, is not its own.
 */
export function findReplayValues(
  model: Model,
  configuration: Configuration | undefined,
  set: ParameterValues,
  trace: Trace,
) {
  const isOfConfiguration = configuration
    ? findTraceConfiguration(model, trace) === configuration
    : trace.model === model.modelName;
  if (stripConfiguration(trace.model) !== model.modelName || !isOfConfiguration) return undefined;
  // If the trace does not record what was drawn, any parameter of a configuration that draws may have been.
  const drawn = trace.drawn?.parameters ?? (configuration?.draw ? Object.keys(trace.parameters) : []);
  if (drawn.length === 0) return undefined;
  const defaults = resolveModelParameters(model, { ...configuration?.set, ...set });
  const mayDiffer = (name: string) =>
    !Object.hasOwn(set, name) && (drawn.includes(name) || configuration?.draw?.[name] !== undefined);
  const recorded = keepKnownParameters(model, trace.parameters);
  if (Object.entries(recorded).some(([name, value]) => value !== defaults[name] && !mayDiffer(name))) return undefined;
  // Later values win: today's defaults, then guesses for renamed parameters, then what the trace has recorded.
  return { ...defaults, ...filterKeys(guessRenamedParameters(trace.parameters, defaults), mayDiffer), ...recorded };
}

const findConfigurationByName = ({ configurations }: Model, wholeName: string) =>
  findByName(configurations, wholeName.split("/")[1] ?? "");

/** Returns the configuration in which a trace was found. A renamed one is recognised by what it draws and sets. */
export function findTraceConfiguration(model: Model, trace: Trace): Configuration | undefined {
  const { parameters = [], overrides = {} } = trace.drawn ?? {};
  const declared = parameters.filter((name) => !Object.hasOwn(overrides, name));
  const fits = ({ draw = {}, set = {} }: Configuration) =>
    declared.some((name) => Object.hasOwn(draw, name)) &&
    Object.entries(set).every(([name, value]) => (trace.parameters[name] ?? value) === value);
  return findConfigurationByName(model, trace.model) ?? model.configurations.find(fits);
}
