// Failing random runs of seeded bugs must shrink to the minimal length or close to it.

import { describe, test } from "vitest";
import { bugs, expectNearlyMinimal } from "./seeded-bugs.ts";

const SAMPLE = ["skip-prepare", "reports-nothing", "half-is-enough", "noop-over-a-vote"];

describe("a failing random run", () => {
  test.each(bugs.filter(({ name }) => SAMPLE.some((each) => name.endsWith(`/${each}`))))(
    "of $name shrinks to a near-minimal length",
    (bug) => expectNearlyMinimal(bug, [1]),
  );
});
