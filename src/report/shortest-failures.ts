/** Shows one trace for a property that several configurations of a model violate. */

import { plural } from "../base/numbers.ts";
import { accountOf, type Failure } from "./account.ts";
import { failureText } from "./parts/failure.ts";
import { present } from "./parts/layout.ts";
import type { Screen } from "./parts/trace-text.ts";
import type { Found } from "./run.ts";
import { alsoViolated } from "./text.ts";

const lengthOf = (failure: Failure) => (failure.shrunk ?? failure).counterexample.steps.length;
const propertyOf = ({ counterexample }: Failure) => counterexample.property;

/**
 * Renders the shortest trace of each property that is the main failure of an outcome, and names the other
 * configurations that violate it. The earlier outcome wins a tie.
 */
export function shortestFailureTexts(outcomes: readonly Found[], screen: Screen): string[] {
  const all = outcomes
    .flatMap((found) => accountOf(found.result).failures.map((failure, at) => ({ found, failure, isMain: at === 0 })))
    .sort((a, b) => lengthOf(a.failure) - lengthOf(b.failure));
  return all.flatMap(({ found, failure }) => {
    const alike = all.filter((each) => propertyOf(each.failure) === propertyOf(failure));
    if (alike[0]?.failure !== failure || !alike.some(({ isMain }) => isMain)) return [];
    const elsewhere = alike.slice(1).map((each) => `${each.found.name} (${plural(lengthOf(each.failure), "step")})`);
    const others = accountOf(found.result).failures.filter((each) => propertyOf(each) !== propertyOf(failure));
    const notes = present(
      ...others.map(alsoViolated),
      elsewhere.length > 0 && `${propertyOf(failure)} also fails in ${elsewhere.join(", ")}`,
    );
    return failureText(found, failure, screen, notes);
  });
}
