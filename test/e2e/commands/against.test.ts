// The cause of a failure is found by comparing the model with a git revision.
import { readdirSync, readFileSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { broken, CHECK, expectPlainTrace, RIGHT, stampsIn } from "./broken-counter.ts";

test("check compares with HEAD in every report, and leaves the project and the temporary directory alone", async () => {
  const { folder, temporary, hash, cause, synod } = broken({ "next.js": `console.log("noi" + "se");\n${RIGHT}` });
  // A file that was only touched makes `git status` and `git diff` rewrite the index.
  utimesSync(join(folder, "package.json"), 1, 1);
  const before = stampsIn(folder);
  const { code, stdout, stderr } = await synod([...CHECK, "--reporter", "text,junit,github"]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: "" });
  expect(stdout).toContain(cause);
  expect(stdout).not.toContain("noise");
  for (const report of ["check.junit.xml", "check.summary.md", "traces/counter.small.html"])
    expect(readFileSync(join(folder, "reports", report), "utf8")).toContain(`HEAD (${hash})`);
  expect(stampsIn(folder)).toEqual(before);
  expect(readdirSync(temporary)).toEqual([]);
});

test("a revision that begins with a dash is not an option of git", async () => {
  const ran = await broken().synod([...CHECK, "--against=--path-format=x"]);
  expectPlainTrace(ran, "--path-format=x: the repository has no such commit");
});
