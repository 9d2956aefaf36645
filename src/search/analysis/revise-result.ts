/** Changes the result for a property after its search has ended. */
import type { PropertyResult } from "../../verdict/result.ts";

/** The fields that explain a result's outcome, and so may be wrong for a new one. */
const OUTCOME_DETAILS = [
  "cutOff",
  "undecided",
  "isEmpty",
  "restsOn",
  "saysNothing",
  "hasNoEnds",
  "timeStoppedAt",
  "isShortest",
];

/**
 * Copies a result with some changes, and without its `OUTCOME_DETAILS`. It copies property descriptors, because a
 * spread would call the slow getter of `definedAt`.
 */
export function reviseResult(result: PropertyResult, changes: Partial<PropertyResult>): PropertyResult {
  const fields = Object.getOwnPropertyDescriptors(result);
  for (const name of OUTCOME_DETAILS) Reflect.deleteProperty(fields, name);
  return Object.defineProperties({}, { ...fields, ...Object.getOwnPropertyDescriptors(changes) }) as PropertyResult;
}
