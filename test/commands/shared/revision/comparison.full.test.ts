// The cause of a failure is found by comparing the model with a git revision.
import { readdirSync, readFileSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { gitProject } from "../../../support/git-project.ts";
import { broken, CHECK, expectPlainTrace, IMPORT, MODEL, RIGHT, stampsIn, WRONG } from "./broken-counter.ts";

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

test("a revision is said to fail too if an earlier trace fails there", async () => {
  const { write, commit, synod } = broken();
  expect((await synod(CHECK)).stdout).not.toContain("fails too");
  const hash = commit();
  write({ "next.js": "export const next = (n) => (n === 1 ? 9 : n + 1);\n" });
  const { stdout } = await synod(CHECK);
  expect(stdout).toContain(`compared with HEAD (${hash}):\n    now:     n: 1 → 9\n    at HEAD: n: 1 → 2\n`);
  expect(stdout).toContain("HEAD fails too (small in counter), so it may also be wrong");
});

test("an earlier trace counts even if it is overwritten after the revision has been loaded", async () => {
  const model = `
import { always, defineModel, integer, transitionSystem } from "synod";
${IMPORT}
const small = always("small", ({ n }) => n <= 3);
const up = (most) => ({ name: "up", reads: ["n"], next: ({ n }) => (n < most ? { n: next(n, most) } : undefined) });
export const counter = defineModel({
  name: "counter",
  about: "counts",
  parameters: { most: integer({ about: "the end", default: 1, min: 1, max: 3 }) },
  configurations: [{ name: "", about: "short" }, { name: "long", about: "long", set: { most: 3 } }],
  build: ({ most }) => ({ system: transitionSystem({ initial: { n: 0 }, actions: [up(most)] }), properties: [small] }),
});`;
  const { write, commit, synod } = gitProject({ "counter.js": model, "next.js": WRONG });
  commit();
  await synod(CHECK);
  // The first configuration throws, which loads the revision but looks at no trace.
  write({ "next.js": "export const next = (n, most) => (most === 1 ? n.a.b : n === 1 ? 9 : n + 1);\n" });
  const { stdout } = await synod([...CHECK, "--workers", "1"]);
  expect(stdout).toContain("HEAD fails too (small in counter/long)");
});

test("a lock file is named if it has changed, and not if it was only touched", async () => {
  const { folder, write, commit, synod } = gitProject({ "counter.js": MODEL, "next.js": WRONG, "yarn.lock": "1" });
  const hash = commit();
  utimesSync(join(folder, "yarn.lock"), 1, 1);
  expectPlainTrace(await synod([...CHECK, "--against", "HEAD"]), "HEAD: the same trace fails there too");
  write({ "yarn.lock": "2" });
  for (const args of [CHECK, [...CHECK, "--against", "HEAD"]]) {
    const ran = await synod(args);
    expectPlainTrace(ran);
    expect(ran.stdout).toContain(`yarn.lock has changed since HEAD (${hash}), so a dependency may be`);
  }
});

test("the command for after a fix exposes half a fix that the failing configuration is too small for", async () => {
  const model = `
import { always, defineModel, integer, transitionSystem, violation } from "synod";
${IMPORT}
const small = always("small", ({ n }) => (n > 5 ? violation("n is " + n) : undefined));
const up = (most) => ({ name: "up", reads: ["n"], next: ({ n }) => (n < most ? { n: next(n) } : undefined) });
export const counter = defineModel({
  name: "counter",
  about: "counts",
  parameters: { most: integer({ about: "the end", default: 3, min: 1, max: 5 }) },
  configurations: [{ name: "", about: "short" }, { name: "long", about: "long", set: { most: 5 } }],
  build: ({ most }) => ({ system: transitionSystem({ initial: { n: 0 }, actions: [up(most)] }), properties: [small] }),
});`;
  const { write, commit, synod } = gitProject({ "counter.js": model, "next.js": RIGHT });
  commit();
  write({ "next.js": WRONG });
  const { stdout } = await synod([...CHECK, "--reporter", "text,junit"]);
  expect(stdout).toContain("the other failure points to the same changed lines");
  expect(stdout).toContain("after a fix, run: synod check ./counter.js --bail\n");
  write({ "next.js": WRONG.replace("2", "4") });
  const replayed = await synod(["replay", "reports/traces/counter.small.json", "./counter.js"]);
  expect(replayed.stdout).toMatch(/to confirm the fix: synod check \.\/counter\.js --bail\n$/);
  expect((await synod([...CHECK, "--bail"])).code).toBe(1);
});
