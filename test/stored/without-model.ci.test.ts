// A trace outlives its model: `explain` shows all that it stores, and `check` does not claim to have replayed it.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { readTrace } from "../../src/modelling/trace/trace-file.ts";
import { executablePath, Screen, textOn } from "../report/browser/browser.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const parent = temporaryFolder("without-model");
const stored = join(import.meta.dirname, "traces");
const LOCK = join(import.meta.dirname, "../fixtures/lock.ts");

/** A trace of a bundled model that has since been removed. */
const REMOVED = "multi-paxos.jsonl";
const names = readdirSync(stored, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".json"));

/** Creates a project with one saved failure, traces/saved.json. `fields` replace those of the stored trace. */
function createProject(name: string, fields: object = {}) {
  const folder = mkdtempSync(join(parent, "project-"));
  const path = join(folder, "traces/saved.json");
  mkdirSync(join(folder, "traces"));
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(join(stored, name), "utf8")), ...fields }));
  const explain = (...args: string[]) => run(folder, ["explain", "traces/saved.json", ...args]);
  return { folder, explain, trace: readTrace(path) };
}

const removeSpaces = (text: string) => text.replace(/\s/g, "");

function readPageData(html: string) {
  const [, json = ""] = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(html) ?? [];
  return JSON.parse(json);
}

describe.each([REMOVED, ...names])("%s", (name) => {
  const { explain, trace } = createProject(name, name === REMOVED ? {} : { model: "gone" });
  const numbers = trace.steps.map((_, index) => index + 1);

  async function showAs(format: string): Promise<string> {
    const { code, stdout, stderr } = await explain("--format", format);
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining("shown as it was saved") });
    return stdout;
  }

  test("is shown whole as text", async () => {
    const text = await showAs("text");
    for (const number of numbers) expect(text).toMatch(new RegExp(`^\\W+${number}  `, "m"));
    const changes = trace.steps.flatMap(({ changed = [] }) => changed);
    for (const part of [...changes, trace.evidence.message]) expect(removeSpaces(text)).toContain(removeSpaces(part));
  });

  test("is shown whole as Mermaid", async () => {
    const diagram = await showAs("mermaid");
    for (const number of numbers) expect(diagram).toContain(`: ${number} `);
    expect(diagram).toMatch(new RegExp(`: ${trace.property}.+when it was saved`));
  });

  test("is shown whole as HTML", async () => {
    expect(readPageData(await showAs("html")).run).toMatchObject({
      property: trace.property,
      evidence: [{ text: `${trace.evidence.message} (when it was saved)` }],
      steps: trace.steps.map(({ event, changed = [] }) => ({ kind: event.kind, changes: changed })),
    });
  });
});

test.skipIf(executablePath === undefined)("a browser shows its steps and its violation", async () => {
  const { explain, trace } = createProject(REMOVED);
  const screen = await Screen.start();
  onTestFinished(() => screen.close());
  const { page, complaints } = await screen.open((await explain("--format", "html")).stdout);
  await page.keyboard.press("ArrowUp");
  const text = await textOn(page);
  for (const part of ["prepare", trace.evidence.message, "shown as saved"]) expect(text).toContain(part);
  expect(await page.locator("[role=option] .number").allInnerTexts()).toContain(String(trace.steps.length));
  expect(complaints).toEqual([]);
});

test.each(["shiviz", "itf"])("%s needs the states, and so the model", async (format) => {
  const { code, stdout, stderr } = await createProject(REMOVED).explain("--format", format);
  expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
  expect(removeSpaces(stderr)).toContain(removeSpaces("can be shown as text, html or mermaid"));
});

test("a model counts as gone only if its file is gone, or no longer has it", async () => {
  const { folder, explain } = createProject(REMOVED, { file: "mine.ts" });
  expect([(await explain()).code, (await explain("mine.ts")).code]).toEqual([0, 0]);
  writeFileSync(join(folder, "mine.ts"), `export * from ${JSON.stringify(LOCK)};`);
  expect(await explain()).toMatchObject({ code: 2, stderr: expect.stringContaining("Pass that file") });
  expect((await explain("mine.ts")).code).toBe(0);
});

test.each([
  ["a misspelt file", ["mien.ts"]],
  ["a file that fails to load", ["mine.ts"]],
  ["--set", ["--set", "servers=5"]],
])("%s is an error, although the trace is shown", async (_, args) => {
  const { folder, explain } = createProject(REMOVED, args[0] === "mine.ts" ? { file: "mine.ts" } : {});
  writeFileSync(join(folder, "mine.ts"), 'throw new Error("broken");');
  expect(await explain(...args)).toMatchObject({ code: 2, stdout: expect.stringContaining("when it was saved") });
});

test("a check neither announces it as replayed, nor gives it a tick", async () => {
  const { folder } = createProject(REMOVED);
  const manifest = { type: "module", synod: { models: "./model.ts" } };
  writeFileSync(join(folder, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(folder, "model.ts"), `export * from ${JSON.stringify(LOCK)};`);
  const { code, text, progress } = await run(folder, ["check", "--reporter", "text,html"]);
  expect(code).toBe(3);
  expect(progress).toMatch(/saved\.json +no verdict/);
  expect(text).toContain("[trace-without-model:");
  expect(text).toMatch(/^\? multi-paxos /m);
  expect(text).not.toMatch(/✓ (multi-paxos|traces)/);
  const { check } = readPageData(readFileSync(join(folder, "reports/check.html"), "utf8"));
  expect(check.configurations).toContainEqual(
    expect.objectContaining({ name: expect.stringMatching(/^multi-paxos/), status: "open" }),
  );
});
