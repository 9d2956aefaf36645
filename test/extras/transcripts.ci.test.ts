// Reruns the CLI transcripts of the extras. After an intended change, update them with `-u` and review the diff.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { rerun } from "../support/transcript.ts";

test("torture.md matches the CLI output", async () => {
  const path = join(import.meta.dirname, "log/torture/torture.md");
  await expect(await rerun(readFileSync(path, "utf8"))).toMatchFileSnapshot(path);
});

test("docs/extras/trace-validation.md matches the CLI output", async () => {
  const path = join(import.meta.dirname, "../../docs/extras/trace-validation.md");
  // follow/guide.ci.test.ts runs the section on histories.
  const [logs = "", histories = ""] = readFileSync(path, "utf8").split(/(?=^## Recorded histories$)/m);
  const actual = await rerun(logs.replaceAll("$ npx synod ", "$ synod "), import.meta.dirname);
  await expect(actual.replaceAll("$ synod ", "$ npx synod ") + histories).toMatchFileSnapshot(path);
});
