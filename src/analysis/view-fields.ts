/**
 * Detects mistakes in the views passed to `over`: a view that returns undefined, and a property that reads a field
 * which the view provides under a similar name. Such a property compares against `undefined` and usually holds by
 * accident.
 */

import { warning } from "../base/warning.ts";
import type { Viewed } from "../define/property.ts";
import { type Checked, isAlwaysUndefined } from "./empty-fields.ts";
import type { ModelSource } from "./misspelt-fields.ts";
import type { RecordedReads } from "./recorded-reads.ts";

/** Returns a warning for each mistake. Unless all states were checked, a field may be yet to appear. */
export function mistakesInView<State>(
  property: string,
  viewed: Viewed,
  { views, misspelled }: RecordedReads,
  checked: Checked<State>,
  source: ModelSource,
): string[] {
  const hasSeenAll = checked.valuesHad !== undefined;
  const seemsUndefined = views.length > 0 && views.every((view) => view === undefined);
  if (seemsUndefined && (hasSeenAll || isAlwaysUndefined(checked, viewed, [])))
    return [warning("undefined-view", [property], `the view of property ${property} returns undefined`)];
  const certain = misspelled.filter(([field, meant]) => hasSeenAll || source.hasInstead(field, meant));
  return certain.map(([field, meant]) =>
    warning(
      "undefined-field",
      [property, field],
      `property ${property} reads ${field}, but its view has ${meant} instead`,
    ),
  );
}
