/**
 * Judges the violations that a property has created without returning any. A correct property may compute one and then
 * excuse it, so only one that the source code certainly discards makes the property vacuous.
 */
import { memoised } from "../base/memo.ts";
import type { Sites } from "../base/site.ts";
import { warning } from "../base/warning.ts";
import type { Named, Origins } from "../define/evidence.ts";
import { isDiscarded, returnsToForEach } from "../rewrite/value-flow.ts";

export const LOST_EVIDENCE = "it calls violation(…), but never returns the result";

/** A property that has not been violated, and where it has created violations. */
interface Evaluated {
  readonly property: Named;
  readonly withheld: Origins;
}

/** Random runs ask after every round, and an answer takes a parse. */
const discarded = new WeakMap<Sites, boolean>();

export function losesEvidence({ withheld }: Evaluated): boolean {
  return [...withheld.values()].some((sites) => memoised(discarded, sites, () => isDiscarded(sites())));
}

/** Returns a warning for each property that may lose its violations, unless that is certain. */
export function withheldWarnings(unviolated: readonly Evaluated[]): string[] {
  return unviolated
    .filter((each) => !losesEvidence(each))
    .flatMap(({ property, withheld }) => {
      const what = `property ${property.name}`;
      if (withheld.size > 0)
        return [
          warning(
            "unreturned-violation",
            [property.name],
            `${what} creates a violation that it does not return; create it only where it is returned`,
          ),
        ];
      // A violation that was created beforehand leaves no trace when it is discarded.
      const isIgnored = property.written !== undefined && returnsToForEach(property.written);
      return isIgnored
        ? [
            warning(
              "unreturned-violation",
              [property.name],
              `${what} returns a value to forEach, which ignores it; use a for loop`,
            ),
          ]
        : [];
    });
}
