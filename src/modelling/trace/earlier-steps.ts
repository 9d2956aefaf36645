/**
 * Adds references such as `(see step 3)` to the message of a violation. A property sees only a state, so its evidence
 * can name earlier events, but not their step numbers. This file looks the numbers up in the replayed run.
 */
import type { Evidence } from "../define/evidence.ts";
import { sameValue } from "../values/value.ts";
import type { ReplayedStep } from "./replay.ts";

/** Matches the references that `citeEarlierSteps` adds. */
export const STEP_REFERENCE = /\(see step \d+(?: and step \d+)*\)/g;

export const listCitedSteps = (message: string): number[] =>
  (message.match(STEP_REFERENCE)?.join().match(/\d+/g) ?? []).map(Number);

/**
 * Completes the message of evidence whose details have `recordedEarlier`. That is an array of objects, each with some
 * fields of a recorded event, and with the recording node as `by`. The message names the first step that matches each.
 */
export function citeEarlierSteps(evidence: Evidence, steps: readonly ReplayedStep[]): Evidence {
  const { recordedEarlier, ...details } = evidence.details;
  if (!Array.isArray(recordedEarlier)) return evidence;
  const numbers = recordedEarlier.map((wanted) => {
    const isMatch = (fields: object) =>
      Object.entries(wanted).every(([name, value]) => sameValue(Reflect.get(fields, name), value));
    const index = steps.findIndex(({ recorded }) =>
      recorded?.some(({ node, event }) => isMatch({ by: node, ...Object(event) })),
    );
    return index + 1;
  });
  // The number is 0 if no step matches. The last step is the violation itself, and needs no reference.
  const earlier = [...new Set(numbers)].filter((number) => number > 0 && number < steps.length);
  if (earlier.length === 0) return { message: evidence.message, details };
  const reference = ` (see ${earlier.map((number) => `step ${number}`).join(" and ")})`;
  // Insert the reference at the end of the first clause, since advice may follow it.
  return { message: evidence.message.replace(/; |$/, `${reference}$&`), details };
}
