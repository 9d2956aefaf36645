/** Compares the answers of the two engines on one configuration of a model. */
import { type CheckResult, check, type Model } from "synod";
import { expect } from "vitest";
import { isLiveness } from "../../../src/define/property.ts";
import { summaryOf } from "../../differential/diagrams.ts";

/** A violation ends the two searches at different points, so only its length is comparable. */
function answerOf(result: CheckResult) {
  if (result.verdict !== "violated") return summaryOf(result);
  const expected = result.properties.find(({ name }) => name === result.expected);
  return { asExpected: result.asExpected, steps: expected?.counterexample?.steps.length };
}

export async function expectSameAnswer(configured: () => ReturnType<Model["configured"]>): Promise<void> {
  const withoutLiveness = () => {
    const model = configured();
    const properties = model.properties.filter((each) => !isLiveness(each));
    const { expect: _, ...sound } = model;
    return { ...(properties.some(({ name }) => name === model.expect?.violates) ? model : sound), properties };
  };
  const explicit = await check(withoutLiveness(), { engine: "explicit" });
  expect(answerOf(await check(withoutLiveness(), { engine: "diagrams" }))).toEqual(answerOf(explicit));
}
