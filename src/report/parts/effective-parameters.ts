/**
 * Selects the parameters that reports for people show, by omitting those that have no effect. A parameter can need
 * certain values of others (its `needs`), and has no effect without them. A parameter is either fixed, or drawn at
 * random from a list of values for the random runs.
 */
import { filterKeys } from "../../base/records.ts";
import type { DrawsResult } from "../../modelling/define/draws.ts";
import { hasEffect } from "../../modelling/define/needs.ts";
import type { ParameterAssignment, ParameterValues } from "../../modelling/define/parameters.ts";

export interface ParameterChoices extends ParameterAssignment {
  readonly draws?: DrawsResult | undefined;
}

/**
 * Omits the fixed parameters that had no effect in any draw, and the drawn ones whose needs no run has met. The other
 * drawn parameters remain, so that a report can name their values that had no effect.
 */
export function selectEffectiveParameters(result: ParameterChoices): ParameterChoices {
  const { parameters, changed, draws } = result;
  const drawn = Object.fromEntries(
    (draws?.parameters ?? []).map(({ name, values }) => [
      name,
      values.flatMap(({ value, runs }) => (runs > 0 ? [value] : [])),
    ]),
  );
  const areNeedsMet = (name: string) => hasEffect(name, result, drawn);
  // `effective` lists the values that a parameter had in the draws that met its needs.
  const hadEffect = (name: string) => areNeedsMet(name) && draws?.effective?.[name]?.length !== 0;
  const filterEffective = (all: ParameterValues) => filterKeys(all, hadEffect);
  return {
    parameters: filterEffective(parameters),
    changed: changed && filterEffective(changed),
    draws: draws && { ...draws, parameters: draws.parameters.filter(({ name }) => areNeedsMet(name)) },
  };
}
