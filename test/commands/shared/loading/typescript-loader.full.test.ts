// Loading projects of every module system and layout, broken files, and the cache of compiled files.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Files, gitProject } from "../../../support/git-project.ts";
import { configure, expectBothToLoad, FIELD, MODEL, OWN_TSCONFIG, reexport, TWO } from "./limit-project.ts";

const COMMONJS = '{ "type": "commonjs" }';

const PROJECTS: Readonly<Record<string, Files>> = {
  "a file with its own options and aliases in CommonJS": { ...OWN_TSCONFIG, "package.json": COMMONJS },
  "a referenced tsconfig": {
    "tsconfig.json": configure({}, { files: [], references: [{ path: "./tsconfig.lib.json" }] }),
    "tsconfig.lib.json": configure({ target: "es2020" }, { include: ["limit.ts"] }),
    "limit.ts": FIELD,
  },
  "a file that its nearest tsconfig leaves out": {
    "tsconfig.json": configure({ target: "es2020" }),
    "limit.ts": reexport("./lib/field.js"),
    "lib/tsconfig.json": configure({ target: "es2022" }, { include: ["test"] }),
    "lib/field.ts": FIELD,
  },
  "a tsconfig with a byte order mark, comments and a trailing comma": {
    "tsconfig.json":
      '\ufeff// Options\r\n{ "extends": "./empty.json", "compilerOptions": { "target": "es2020", /**/ } }',
    "empty.json": "// Nothing yet.",
    "limit.ts": FIELD,
  },
  "strict mode in CommonJS": {
    "package.json": COMMONJS,
    "limit.ts": "export const limit = (function (this: unknown) { return this; })() === undefined ? 2 : 0;",
  },
  "decorators on parameters": {
    "tsconfig.json": configure({ experimentalDecorators: true }),
    "limit.ts": `let most = 0;
      const inject = () => { most = 2; };
      class Limits { constructor(@inject readonly given: number) {} }
      export const limit = most;`,
  },
  "import.meta.resolve": {
    "limit.txt": "2",
    "limit.ts": `import { readFileSync } from "node:fs";
      export const limit = Number(readFileSync(new URL(import.meta.resolve("./limit.txt")), "utf8"));`,
  },
  "__dirname, import.meta and require of TypeScript in imported CommonJS": {
    "limit.ts": reexport("./lib"),
    "lib/package.json": COMMONJS,
    "lib/index.ts": 'export * from "./sum.js";',
    "lib/sum.ts": `import "synod";
      const folder = __dirname;
      const { one } = require("./one");
      export const limit = one + Number(folder.endsWith("lib") && import.meta.url.endsWith("/lib/sum.ts"));`,
    "lib/one.ts": "export const one: number = 1;",
  },
  "CommonJS that is both imported and required": {
    "limit.ts": `import first from "./shared.cjs"; import { second } from "./other.cjs";
      export const limit = first === second ? 2 : 0;`,
    "shared.cts": "export default {};",
    "other.cts": 'exports.second = require("./shared.cjs").default;',
  },
  "JavaScript with exports in a CommonJS project": {
    "package.json": COMMONJS,
    "limit.js": reexport("./two"),
    "two.ts": TWO,
  },
  "a re-exported type in CommonJS": {
    "package.json": COMMONJS,
    "limit.ts": 'import { limit, Limit } from "./two"; export { limit, Limit };',
    "two.ts": `${TWO} export type Limit = number;`,
  },
  "a subpath import that names the compiled file": {
    "package.json": '{ "type": "module", "imports": { "#two": "./two.js" } }',
    "limit.ts": reexport("#two"),
    "two.ts": TWO,
  },
  "TypeScript beside its outdated output": { "limit.ts": TWO, "limit.js": "export const limit = 1;" },
  "JSON without an attribute": { "limit.ts": reexport("./limit.json"), "limit.json": '{ "limit": 2 }' },
};

describe("check and mutants load", () => {
  test.each(Object.entries(PROJECTS))("%s", async (_, files) => {
    await expectBothToLoad(gitProject({ "model.ts": MODEL, ...files }), "model.ts");
  });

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
