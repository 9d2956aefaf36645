// Warnings must survive the steps between an engine and the verdict.
import { expect, test } from "vitest";
import { triageWarnings } from "../../src/modelling/define/accepted-warnings.ts";
import { formatNoTraceWarning, knowsViolationWithoutTrace } from "../../src/search/analysis/findings.ts";
import type { PropertyResult } from "../../src/verdict/result.ts";

test("a violation without a trace is known in the findings of a search, and in its result", () => {
  const properties = [{ name: "agreement" } as PropertyResult];
  const warnings = [formatNoTraceWarning("agreement")];
  expect(knowsViolationWithoutTrace({ properties, warnings })).toBe(true);
  expect(knowsViolationWithoutTrace({ properties, ...triageWarnings(warnings, undefined) })).toBe(true);
  expect(knowsViolationWithoutTrace({ properties, warnings: [] })).toBe(false);
});

test("accepting a warning does not drop one of another kind with the same subject", () => {
  const warnings = ["timers [deferred-work: others]", "clocks [clock-or-random: others]"];
  expect(triageWarnings(warnings, { "deferred-work": "harmless" }).warnings).toEqual(["clocks"]);
});
