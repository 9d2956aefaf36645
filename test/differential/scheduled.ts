/** Compares a check in which all methods take turns with the explicit search alone. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { check } from "synod";
import { METHODS, type MethodName } from "../../src/check/shares.ts";
import { withTurns } from "../check/forced-turns.ts";
import { summaryOf } from "./diagrams.ts";
import { about, type Plan } from "./subjects.ts";

const MAX_STATES = 2_000;

/** The last turn is repeated, so it goes to a method that can finish. */
export const patterns: fc.Arbitrary<MethodName[]> = fc
  .tuple(fc.array(fc.constantFrom(...METHODS), { maxLength: 6 }), fc.constantFrom("explicit", "diagrams"))
  .map(([first, last]) => [...first, last]);

export function scheduledAlike(plan: Plan, pattern: readonly MethodName[], statistics: boolean): Promise<void> {
  return about(plan, async ({ system, properties }) => {
    const model = () => ({ name: "random", parameters: {}, system: system(), properties: properties() });
    const alone = await check(model(), { maxStates: MAX_STATES });
    fc.pre(alone.inconclusive?.kind !== "limit");
    const inTurns = await withTurns(pattern, () => check(model(), { statistics }));
    assert.equal(inTurns.verdict, alone.verdict);
    if (alone.verdict !== "violated") assert.deepEqual(summaryOf(inTurns), summaryOf(alone));
    if (alone.verdict === "held") assert.deepEqual(inTurns.warnings.toSorted(), alone.warnings.toSorted());
    if (statistics) assert.deepEqual([inTurns.generated, inTurns.depth], [alone.generated, alone.depth]);
    for (const { name, status, counterexample, isShortest } of inTurns.properties) {
      // The engines list `possible` properties at different places.
      const expected = alone.properties.find((each) => each.name === name);
      if (status === "unknown" || expected?.status === "unknown") continue;
      assert.equal(status, expected?.status);
      if (isShortest !== false) assert.equal(counterexample?.steps.length, expected?.counterexample?.steps.length);
    }
  });
}
