/** Finds a parameter value that gives a model a property which it otherwise lacks. */

import { includesName } from "../base/lists.ts";
import { tryOrUndefined } from "../base/try-or-undefined.ts";
import type { Checkable } from "../modelling/define/model.ts";
import type { Parameters, ParameterValue, ParameterValues } from "../modelling/define/parameters.ts";

/** Changes one parameter at a time. Returns the first change after which the model has the property. */
export function findSettingThatAdds(
  property: string,
  parameters: Parameters,
  buildWith: (change: ParameterValues) => Checkable,
): ParameterValues | undefined {
  const current = buildWith({}).parameters;
  const changes = Object.entries(parameters).flatMap(([name, { accepts }]) =>
    listAlternatives(current[name], accepts).map((value) => ({ [name]: value })),
  );
  // The model may reject a value, or its combination with the others.
  return changes.find((change) => tryOrUndefined(() => includesName(buildWith(change).properties, property)));
}

/** Returns the neighbours of a number, or the values that a choice or a flag lists as accepted. */
const listAlternatives = (value: ParameterValue | undefined, accepts: string): ParameterValue[] =>
  typeof value === "number" ? [value + 1, value - 1] : accepts.split(", ");
