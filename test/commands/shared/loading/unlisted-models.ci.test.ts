// Models and properties that a project defines, but does not list.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { UNLISTED, USED, writeProject } from "../../../search/analysis/unlisted-forms.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const root = temporaryFolder("unlisted-models", IN_REPOSITORY);
const FIXTURE = JSON.stringify(join(import.meta.dirname, "../../../fixtures/counting.ts"));
const LISTED = `import { counting } from ${FIXTURE}; export default counting({ name: "" });`;
const CHAIN = `import { defineModel } from "synod";
throw new Error("an unlisted file must not run");
export const chain = defineModel({ name: "chain" });`;

function project(files: Readonly<Record<string, string>>, manifest: object = {}) {
  const folder = mkdtempSync(join(root, "project-"));
  const listing = JSON.stringify({ type: "module", synod: { models: "./models/listed.ts" }, ...manifest });
  for (const [path, text] of Object.entries({ "package.json": listing, "models/listed.ts": LISTED, ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return (line: string) => run(folder, line.split(" "));
}

const LABEL = /\[unlisted-model:\smodels\/chain.ts\]/;

test.each(["check --workers 1", "simulate --workers 1 --runs 8"])(
  "%s warns of an unlisted model, and gives no verdict",
  async (command) => {
    const synod = project({ "models/chain.ts": CHAIN });
    expect(await synod(command)).toMatchObject({ code: 3, stdout: expect.stringMatching(LABEL) });
    expect(await synod(`${command} --reporter json`)).toMatchObject({ code: 3, stderr: expect.stringMatching(LABEL) });
    const advice = 'add "./models/chain.ts" to the array "synod.models" in package.json';
    expect(await synod(`${command} --strict`)).toMatchObject({ code: 2, stderr: expect.stringContaining(advice) });
  },
);

test("list mentions it", async () => {
  expect(await project({ "models/chain.ts": CHAIN })("list")).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(LABEL),
  });
});

test("a violation keeps its exit code", async () => {
  const synod = project({ "models/chain.ts": CHAIN });
  expect((await synod("check --workers 1 --strict --set bug=true --set limit=5")).code).toBe(1);
});

test.each(["counting", "models/listed.ts"])("a check of %s alone does not warn", async (word) => {
  expect((await project({ "models/chain.ts": CHAIN })(`check ${word} --workers 1 --strict`)).code).toBe(0);
});

test.each<[string, Record<string, string>]>([
  ["of its types", { "test/other.ts": 'import type { State } from "../models/chain.js";' }],
  [
    "by its own part",
    { "models/chain.ts": `import "./part.js";\n${CHAIN}`, "models/part.ts": 'import { size } from "./chain.js";' },
  ],
])("an import %s does not count", async (_, files) => {
  expect((await project({ "models/chain.ts": CHAIN, ...files })("list")).stdout).toMatch(LABEL);
});

test.each<[string, Record<string, string>, object?]>([
  ["a test imports", { "models/chain.ts": CHAIN, "test/a.test.ts": 'import { chain } from "../models/chain.js";' }],
  ["is imported by an alias", { "models/chain.ts": CHAIN, "test/a.test.ts": 'import { chain } from "@/chain";' }],
  ["a script names", { "models/chain.ts": CHAIN }, { scripts: { verify: "synod check ./models/chain.ts --strict" } }],
  ["is in another folder", { "models/drafts/chain.ts": CHAIN }],
  ["is a test", { "models/chain.test.ts": CHAIN }],
  ["is compiled from a listed one", { "models/listed.js": CHAIN }],
  ["exports nothing", { "models/script.ts": CHAIN.replace("export ", "") }],
  ["only offers a function", { "models/helper.ts": "export const make = (name) => defineModel({ name });" }],
  ["only mentions one", { "models/helper.ts": "// For defineModel(…).\nexport const size = Number(3);" }],
])("a file that %s gets no warning", async (_, files, manifest) => {
  expect(await project(files, manifest)("check --workers 1 --strict")).toMatchObject({ code: 0, stderr: "" });
});

const RULES = `import { always } from "synod";
throw new Error("an unlisted file must not run");
export const p = always("p", () => undefined);`;

test.each([
  ["a constant", RULES],
  ["a function", RULES.replace("p = ", "create = () => ")],
  ["an array", RULES.replace(/always\(.*\)/, "[$&]")],
])("a property in a file that nothing imports gives the project no verdict: %s", async (_, text) => {
  const synod = project({ "models/rules.ts": text });
  const stdout = expect.stringMatching(/\[unchecked-property:\sp\]/);
  expect(await synod("check --workers 1")).toMatchObject({ code: 3, stdout });
  expect((await synod("check counting --workers 1")).code).toBe(0);
});

test.each<[string, Record<string, string>, object?]>([
  ["a test uses", { "models/rules.ts": RULES, "a.test.ts": 'import { p } from "./models/rules.js";\ntest(p);' }],
  ["a script names", { "models/rules.ts": RULES }, { scripts: { more: "synod check --with models/rules.ts" } }],
  ["is in another folder", { "drafts/rules.ts": RULES }],
  ["another library creates", { "models/rules.ts": RULES.replace('"synod"', '"ramda"') }],
])("a property that %s gets no warning", async (_, files, manifest) => {
  expect(await project(files, manifest)("check --workers 1 --strict")).toMatchObject({ code: 0, stderr: "" });
});

// The loader of the command gives other call stacks than Vitest does.
test.each(["module", "commonjs"])("the command names unlisted properties in a project of the type %s", (type) => {
  const form = { ...UNLISTED["a callback"], list: 'export const last = always("last", isSmall);' };
  const words = [
    join(import.meta.dirname, "../../../../dist/cli.cjs"),
    "check",
    "model.ts/",
    "--strict",
    "--workers",
    "1",
  ];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: writeProject(root, form, type) });
  expect(String(stderr)).toMatch(/\[unchecked-property: p\].*\[unchecked-property: last\]/s);
  expect(status).toBe(2);
});

function checkInProject(folder: string) {
  const words = [join(import.meta.dirname, "../../../../dist/cli.cjs"), "check", "model.ts/", "--workers", "1"];
  return spawnSync(process.execPath, words, { cwd: folder, encoding: "utf8" });
}

test.each([
  [UNLISTED["an import that the compiler may remove"], 3],
  [USED["imported in vain, but used by a test"], 0],
])("a property counts even if the compiler removes its import: %#", (form = {}, status) => {
  const folder = writeProject(root, form);
  // This repository's own settings would keep the import.
  writeFileSync(join(folder, "tsconfig.json"), "{}");
  const { stdout, ...ran } = checkInProject(folder);
  expect([ran.status, /\[unchecked-property:\s+p\]/.test(stdout)]).toEqual([status, status === 3]);
});

test.each([
  ["n < 9;", 3],
  ["assert(n < 9);", 0],
])("a helper that is loaded with require is examined: %s", (body, status) => {
  const folder = writeProject(
    root,
    {
      before: 'const { expectSmall } = require("./helper.cjs");',
      listed: 'always("p", (state) => expectSmall(state))',
    },
    "commonjs",
  );
  const helper = `const assert = require("node:assert");\nfunction expectSmall({ n }) { ${body} }`;
  writeFileSync(join(folder, "helper.cjs"), `${helper}\nmodule.exports = { expectSmall };`);
  const { stdout, ...ran } = checkInProject(folder);
  expect([ran.status, /\[unreturned-violation:\s+p\]/.test(stdout)]).toEqual([status, status === 3]);
});

test("the examination of helpers that all call each other ends", () => {
  const names = Array.from({ length: 14 }, (_, at) => `visit${at}`);
  const calls = names.map((name, at) => `if (state.n === ${100 + at}) return ${name}(state);`).join("\n");
  const before = names.map((name) => `function ${name}(state) { ${calls} }`).join("\n");
  const folder = writeProject(root, { before, listed: 'always("p", (state) => visit0(state))' });
  expect(checkInProject(folder).status).toBe(0);
});
