// Loading JavaScript, export conditions and broken files, and the cache of compiled files.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { gitProject } from "../../../support/git-project.ts";
import { configure, expectBothToLoad, FIELD, MODEL, reexport, TWO } from "./limit-project.ts";

describe("check and mutants load", () => {
  test("TypeScript from a model in JavaScript", async () => {
    const limit = "enum Limit { Most = 2 }\nexport const limit = Limit.Most;";
    const files = { "model.mjs": MODEL.replace("limit.js", "limit.ts"), "limit.ts": limit };
    await expectBothToLoad(gitProject(files), "model.mjs");
  });

  test("the export conditions that Node was given", async () => {
    const project = gitProject({
      "model.ts": MODEL,
      "limit.ts": reexport("engine"),
      "engine/package.json": '{ "type": "module", "exports": { "source": "./index.ts", "default": "./absent.js" } }',
      "engine/index.ts": TWO,
    });
    project.link("node_modules/engine", "../engine");
    await expectBothToLoad(project, "model.ts", { NODE_OPTIONS: "--conditions=source" });
  });
});

test("a tsconfig with a merge conflict is refused", async () => {
  const files = { "tsconfig.json": '{ "extends": "./base.json" }', "base.json": '{\n<<<<<<< HEAD\n"files": [] }' };
  const { synod, folder } = gitProject({ "model.ts": MODEL, "limit.ts": TWO, ...files });
  const stderr = expect.stringContaining(`${join(folder, "base.json")}:2`);
  expect(await synod(["check", "model.ts"])).toMatchObject({ code: 2, stderr });
});

test("a syntax error names its file and line", async () => {
  const { synod, folder } = gitProject({ "model.ts": MODEL, "limit.ts": "\nexport const = 2;" });
  expect((await synod(["check", "model.ts"])).stderr).toContain(`${join(folder, "limit.ts")}:2:`);
});

test.each(["module", "commonjs"])(
  "an error in TypeScript of type %s has its line under a JavaScript model",
  async (type) => {
    const { synod } = gitProject({
      "model.mjs": MODEL.replace('{ limit } from "./limit.js"', '{ limit, add } from "./lib/limit.ts"').replace(
        "n + 1",
        "add()",
      ),
      "lib/package.json": JSON.stringify({ type }),
      "lib/limit.ts": `${TWO}\nexport function add(): never {\n  throw new Error("cannot add");\n}`,
    });
    const { stdout, stderr } = await synod(["check", "model.mjs"]);
    expect(stdout + stderr).toContain(`${join("lib", "limit.ts")}:3`);
  },
);

describe("the cache of compiled files", () => {
  async function createCachedProject() {
    const project = gitProject({ "model.ts": MODEL, "limit.ts": FIELD, "tsconfig.json": configure({ target: "es6" }) });
    const cache = join(project.temporary, "synod", "compiled");
    const check = async (env = {}) =>
      (await project.synod(["check", "model.ts"], { XDG_CACHE_HOME: project.temporary, ...env })).code;
    expect(await check()).toBe(0);
    return { ...project, cache, check };
  }
  /** With this environment, only files from the cache can be loaded. */
  const WITHOUT_COMPILER = { ESBUILD_BINARY_PATH: "/dev/null", ESBUILD_WORKER_THREADS: "0" };

  test("saves the compiler's work until a file or its options change", async () => {
    const { write, check } = await createCachedProject();
    expect(await check(WITHOUT_COMPILER)).toBe(0);
    write({ "tsconfig.json": configure({ target: "es2022" }) });
    expect(await check()).toBe(2);
    write({ "limit.ts": TWO });
    expect(await check()).toBe(0);
  });

  test("replaces an entry whose write was interrupted", async () => {
    const { cache, check } = await createCachedProject();
    for (const name of readdirSync(cache))
      writeFileSync(join(cache, name), readFileSync(join(cache, name)).subarray(0, 100));
    expect([await check(), await check(WITHOUT_COMPILER)]).toEqual([0, 0]);
  });

  test("is emptied when it is full", async () => {
    const { cache, check } = await createCachedProject();
    for (let at = 0; at < 4000; at++) writeFileSync(join(cache, String(at)), "");
    expect(await check()).toBe(0);
    expect(readdirSync(cache)).toHaveLength(3);
  });
});
