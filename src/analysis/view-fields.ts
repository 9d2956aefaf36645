/**
 * Detects mistakes in the views passed to `over`: a view that returns undefined, and a property that reads a field
 * which the view provides under a similar name. Such a property compares against `undefined` and usually holds by
 * accident.
 */

import { warning } from "../base/warning.ts";
import type { RecordedReads } from "./recorded-reads.ts";

/** Returns a warning for each mistake. */
export function mistakesInView(property: string, { views, misspelled }: RecordedReads): string[] {
  if (views.length > 0 && views.every((view) => view === undefined))
    return [warning("undefined-view", [property], `the view of property ${property} returns undefined`)];
  return misspelled.map(([field, meant]) =>
    warning(
      "undefined-field",
      [property, field],
      `property ${property} reads ${field}, but its view has ${meant} instead`,
    ),
  );
}
