// A comparison in an incomplete clone shows the right step, or none. The full suite has more kinds of clone.
import { expect, test } from "vitest";
import { causeIn } from "./broken-counter.ts";
import { afterAdvice, branched } from "./clones.ts";

test("a shallow clone says how to fetch a parent", async () => {
  const { base, clone } = branched();
  const stdout = await afterAdvice(clone("--depth=1"), "HEAD~1", "this shallow clone has no such commit");
  expect(stdout).toContain(causeIn(`HEAD~1 (${base})`));
});
