/** The data behind the page of a counterexample must end with that violation. */
import type { Checkable, CheckResult } from "synod";
import { expect } from "vitest";
import { replay } from "../../support/steps.ts";
import { drawn } from "../browser/runs.ts";

export function expectPicturesOfViolations(built: Checkable, { properties }: CheckResult): void {
  const found = properties.flatMap(({ counterexample }) => counterexample ?? []);
  expect(found.length).toBeGreaterThan(0);
  for (const { property, initial, steps, loop, evidence } of found) {
    const picture = drawn(built, replay(built.system, initial, steps, loop), property);
    expect(picture.verdict).toBe("violated");
    expect(picture.evidence.map(({ text }) => text).join("")).toBe(evidence.message);
    expect(picture.judgements.find((each) => each.name === property)?.marks.at(-1)).toBe("v");
    expect(picture.states).toHaveLength(steps.length + 1);
  }
}
