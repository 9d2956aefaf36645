/**
 * Lists the smaller clusters in which the shrinker looks for the failure of a configuration with fixed parameters.
 *
 * Numeric parameters depend on each other: even a correct protocol fails with a lower quorum, or with fewer replicas
 * for the same number of faults. So they are only lowered together, to the values of the defaults or of a configuration
 * that is meant to pass. A boolean parameter may still require more nodes, which only the declaration of a planted bug
 * would reveal. That is why `--save` keeps the original run.
 */

import { sortBy } from "../../base/lists.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import type { Configuration } from "../../modelling/define/configuration.ts";
import type { Checkable, Model } from "../../modelling/define/model.ts";
import { type ParameterValues, resolveParameters } from "../../modelling/define/parameters.ts";
import { dedupeByValue, sameValue } from "../../modelling/values/value.ts";
import { listAddresses } from "../walk/interned-event.ts";

export const countNodes = ({ system }: Checkable): number => listAddresses(system).length;

/**
 * Builds the smaller clusters, the smallest first. Boolean and string parameters keep their values, since they select
 * the protocol, and so do the parameters in `pinned`. A planted bug gets no smaller clusters, because it is expected to
 * fail only with its own parameters.
 */
export function buildSmallerClusters(model: Model, original: Checkable, pinned: readonly string[]): Checkable[] {
  if (original.draws !== undefined || original.expect !== undefined) return [];
  const mayBecome = ([name, value]: [string, number]) =>
    value === original.parameters[name] || (value < Number(original.parameters[name]) && !pinned.includes(name));
  const lower = listPassingSizes(model).filter((sizes) => Object.entries(sizes).every(mayBecome));
  const clusters = dedupeByValue(lower)
    .filter((sizes) => Object.entries(sizes).some(([name, value]) => value !== original.parameters[name]))
    .flatMap((sizes) => tryBuildInstance(model, original, sizes) ?? [])
    .filter((cluster) => countNodes(cluster) < countNodes(original) && !isPlantedBug(model, cluster));
  return sortBy(clusters, countNodes);
}

/** Returns a parameter whose default removes nodes. Only the user knows whether the other values suit it. */
export function findSmallerDefault(model: Model, original: Checkable): ParameterValues | undefined {
  const defaults = Object.entries(collectNumericValues(model, {})).filter(
    ([name, value]) => value < Number(original.parameters[name]),
  );
  const settings = defaults.map(([name, value]) => ({ [name]: value }));
  return settings.find(
    (setting) => countNodes(tryBuildInstance(model, original, setting) ?? original) < countNodes(original),
  );
}

/**
 * Returns the numeric parameter values of each configuration that is meant to pass, and the defaults unless they are
 * meant to fail.
 */
function listPassingSizes(model: Model): Record<string, number>[] {
  const { configurations } = model;
  const doDefaultsFail = configurations.some(({ expect, set = {} }) => expect && Object.keys(set).length === 0);
  const passing = configurations.filter(({ expect, draw }) => expect === undefined && draw === undefined);
  const settings = passing.map(({ set }) => set);
  // Setting nothing gives the defaults.
  if (!doDefaultsFail) settings.push({});
  return settings.map((set) => collectNumericValues(model, set));
}

/**
 * Returns whether a cluster has the parameters of a planted bug. It would fail even after a fix, and its trace would be
 * expected to fail.
 */
const isPlantedBug = (model: Model, { parameters }: Checkable): boolean =>
  model.configurations.some(
    ({ expect, set }) => expect !== undefined && sameValue(resolveValues(model, set), parameters),
  );

const resolveValues = ({ modelName, parameters }: Model, set: Configuration["set"] = {}): ParameterValues =>
  resolveParameters(modelName, parameters, set as ParameterValues);

function collectNumericValues(model: Model, set: Configuration["set"]): Record<string, number> {
  const values = Object.entries(resolveValues(model, set));
  return Object.fromEntries(values.flatMap(([name, value]) => (typeof value === "number" ? [[name, value]] : [])));
}

/**
 * Builds the model with changed parameters, or returns undefined if it rejects them. That error must not hide the
 * failure that is being shrunk.
 */
const tryBuildInstance = (
  model: Model,
  { name, parameters }: Checkable,
  changes: ParameterValues,
): Checkable | undefined => tryOrUndefined(() => ({ ...model({ ...parameters, ...changes }), name }));
