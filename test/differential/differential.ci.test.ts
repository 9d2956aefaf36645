// On generated definitions, Synod must agree with a naive reference implementation, and its engines with each other.
import { test, vi } from "vitest";
import { fixedCaseNames, readFixedCase } from "./fixed-cases.ts";
import { comparisonOf } from "./kinds.ts";

// A few cases take seconds, and many times as long on a busy machine.
vi.setConfig({ testTimeout: 600_000 });

test.each(fixedCaseNames())("the fixed case %s", async (name) => {
  const fixedCase = readFixedCase(name);
  const failure = await comparisonOf(fixedCase.kind).run(fixedCase.arguments, {});
  if (failure !== null && "error" in failure) throw failure.error;
  // Not an assertion, because a case that is skipped has not caught a deliberate fault.
  if (failure !== null) throw new Error("the case no longer meets the precondition of its comparison");
});
