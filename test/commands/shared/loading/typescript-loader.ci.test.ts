// How the commands load a project. Each project here exports a limit, which is 2 only if it is loaded correctly.
import { chmodSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { type Files, gitProject } from "../../../support/git-project.ts";
import { configure, expectBothToLoad, FIELD, MODEL, reexport, TWO } from "./limit-project.ts";

const COMMONJS = '{ "type": "commonjs" }';

const OWN_TSCONFIG = {
  "tsconfig.json": configure({ target: "es2022" }),
  "limit.ts": reexport("./lib/index.js"),
  "lib/tsconfig.json": configure({ target: "es2020", paths: { "@field": ["./field.ts"] } }),
  "lib/index.ts": reexport("@field"),
  "lib/field.ts": FIELD,
};

const PROJECTS: Readonly<Record<string, Files>> = {
  "a file with its own options and aliases": OWN_TSCONFIG,
  "the same in CommonJS": { ...OWN_TSCONFIG, "package.json": COMMONJS },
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
});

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

  test.skipIf(process.platform === "win32")("is private, and is not used if others can write to it", async () => {
    const { cache, check } = await createCachedProject();
    expect(statSync(cache).mode & 0o777).toBe(0o700);
    chmodSync(cache, 0o777);
    expect([await check(WITHOUT_COMPILER), await check()]).toEqual([2, 0]);
  });
});

describe("the cache of bytecode", () => {
  function createProject() {
    const project = gitProject({ "model.ts": MODEL, "limit.ts": TWO });
    const env = { XDG_CACHE_HOME: project.temporary, NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
    const check = (more = {}) => project.synod(["check", "model.ts"], { ...env, ...more });
    return { ...project, cache: join(project.temporary, "synod", "bytecode"), check };
  }
  const ACCEPTED = /harness-.* was accepted/;

  test("serves the second command, and hides no edit", async () => {
    const { write, check } = createProject();
    expect((await check()).stderr).not.toMatch(ACCEPTED);
    expect(await check()).toMatchObject({ code: 0, stderr: expect.stringMatching(ACCEPTED) });
    write({ "limit.ts": TWO.replace("2", "3") });
    expect(await check()).toMatchObject({ code: 2 });
  });

  test("is not used while a tool measures coverage", async () => {
    const { temporary, check } = createProject();
    await check();
    expect((await check({ NODE_V8_COVERAGE: join(temporary, "coverage") })).stderr).not.toMatch(ACCEPTED);
  });

  test.skipIf(process.platform === "win32")("is not used if others can write to it", async () => {
    const { cache, check } = createProject();
    await check();
    chmodSync(cache, 0o777);
    expect((await check()).stderr).not.toMatch(ACCEPTED);
  });
});
