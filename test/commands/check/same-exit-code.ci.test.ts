// One check that the explicit search cannot finish. The full suite tries more, and every reporter.
import { test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { expectSameExitCode } from "./same-exit-code.ts";

const out = temporaryFolder("same-exit-code");

test("a text report and JSON have the same exit code under a memory limit", async () => {
  const check = { counters: 8, top: 8, flaw: "misspelt", at: 11, memory: "220M", isStrict: true } as const;
  const variants = [
    ["--reporter", "text", "--workers", "2"],
    ["--reporter", "json", "--workers", "1"],
  ];
  await expectSameExitCode(check, variants, out);
});
