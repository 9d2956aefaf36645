// Runs `synod torture` as docs/extras/replicated-log.md shows it.

import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { writeExamples } from "./guide-examples.ts";

const folder = temporaryFolder("docs", IN_REPOSITORY);

test("the log survives `synod torture`", async () => {
  await writeExamples(folder);
  const { text, code } = await run(folder, ["torture", "torture.ts"]);
  expect(text).toMatch(/✓ .* the history is linearizable\n.*✓ all .* lines are steps of replicated-log\n$/s);
  expect(code).toBe(0);
});
