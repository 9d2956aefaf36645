/** Compares the answers of the two engines on one configuration of a model. */
import { type CheckResult, check, type Model } from "synod";
import { expect } from "vitest";
import { summaryOf } from "../differential/diagrams.ts";

/** A violation ends the two searches at different points, so only its length is comparable. */
function answerOf(result: CheckResult) {
  if (result.verdict !== "violated") return summaryOf(result);
  const expected = result.properties.find(({ name }) => name === result.expected);
  // Neither engine promises a shortest lasso.
  const steps = expected?.kind === "eventually" ? undefined : expected?.counterexample?.steps.length;
  return { asExpected: result.asExpected, steps };
}

/** `searched` is the result of an explicit search that the caller has already made, and that need not be repeated. */
export async function expectSameAnswer(
  configured: () => ReturnType<Model["configured"]>,
  searched?: CheckResult,
): Promise<void> {
  const explicit = searched ?? (await check(configured(), { engine: "explicit" }));
  expect(answerOf(await check(configured(), { engine: "diagrams" }))).toEqual(answerOf(explicit));
}
