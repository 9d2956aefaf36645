/**
 * Detects mistakes in the property views passed to `over`: a view that returns undefined, and a property that reads a
 * field which the view provides under a similar name. Such a property compares against `undefined` and usually holds by
 * accident.
 */

import { createWarning } from "../../base/warning.ts";
import type { ViewedProperty } from "../../modelling/define/property.ts";
import { FACTS, type TentativeWarning } from "../../modelling/define/tentative-warnings.ts";
import { type CheckedStates, isAlwaysUndefined, type PropertyInspection } from "./empty-fields.ts";

/**
 * Returns a tentative warning for each mistake. Another configuration can cancel it by showing that the field exists.
 * Unless all states were checked, a field may be yet to appear, so only evident mistakes are reported.
 */
export function findViewMistakes<State>(
  name: string,
  viewed: ViewedProperty,
  checked: CheckedStates<State>,
  { reads: { views, misspelt, missing }, source }: PropertyInspection,
): TentativeWarning[] {
  const hasSeenAll = checked.listSeenValues !== undefined;
  const seemsUndefined = views.length > 0 && views.every((view) => view === undefined);
  // Without the seen values, `isAlwaysUndefined` is true only of a view that does not look at the state. Such a view
  // has probably forgotten to return. The empty path stands for the view itself.
  const isUnlikely = seemsUndefined && isAlwaysUndefined({ ...checked, listSeenValues: undefined }, viewed, []);
  if (isUnlikely || (seemsUndefined && hasSeenAll)) {
    const text = createWarning("undefined-view", [name], `the view of property ${name} returns undefined`);
    return [{ of: "property", name, warning: text, lacks: [{ facts: [FACTS.exists("")] }] }];
  }
  return misspelt.flatMap(([field, meant]): TentativeWarning[] => {
    const isMisspelt = source.hasInstead(field, meant);
    if (!hasSeenAll && !isMisspelt) return [];
    const sentence = `property ${name} reads ${field}, but its view has ${meant} instead`;
    const paths = [...missing].flatMap(([text, { path }]) => (path.at(-1) === field ? text : []));
    const lack = { facts: [...paths.map(FACTS.exists), FACTS.forbidden(field)], ...(isMisspelt && { isMisspelt }) };
    return [
      { of: "property", name, warning: createWarning("undefined-field", [name, field], sentence), lacks: [lack] },
    ];
  });
}
