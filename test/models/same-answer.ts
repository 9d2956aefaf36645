/** Compares the answers of the two engines on one configuration of a model. */
import { type CheckResult, check, type Model } from "synod";
import { expect } from "vitest";
import { isLiveness } from "../../src/define/property.ts";
import { summaryOf } from "../differential/diagrams.ts";

/** A violation ends the two searches at different points, so only its length is comparable. */
function answerOf(result: CheckResult) {
  if (result.verdict !== "violated") return summaryOf(result);
  const expected = result.properties.find(({ name }) => name === result.expected);
  return { asExpected: result.asExpected, steps: expected?.counterexample?.steps.length };
}

/** `searched` is the result of an explicit search that the caller has already made, and that need not be repeated. */
export async function expectSameAnswer(
  configured: () => ReturnType<Model["configured"]>,
  searched?: CheckResult,
): Promise<void> {
  const withoutLiveness = () => {
    const model = configured();
    const properties = model.properties.filter((each) => !isLiveness(each));
    const { expect: _, ...sound } = model;
    return { ...(properties.some(({ name }) => name === model.expect?.violates) ? model : sound), properties };
  };
  const isComparable = searched !== undefined && !configured().properties.some(isLiveness);
  const explicit = isComparable ? searched : await check(withoutLiveness(), { engine: "explicit" });
  expect(answerOf(await check(withoutLiveness(), { engine: "diagrams" }))).toEqual(answerOf(explicit));
}
