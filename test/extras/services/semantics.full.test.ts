// Loaded code behaves as it does in Node.js: strict mode, promises and callbacks.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { load } from "synod/services";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { type Setup, shopIn } from "./shop.ts";

const folder = temporaryFolder("semantics");

/** Returns what a flow computes for an expression. */
async function evaluated(expression: string, top = "", setup: Setup = {}, where = folder) {
  const source = `${top}\nexport async function main() { await say(JSON.stringify(${expression})); }`;
  const { heard } = await shopIn(where)(source, setup);
  return JSON.parse(heard.join());
}

describe.each(["without", "with"])("strict mode, %s a strict tsconfig.json", (tsconfig) => {
  const where = join(folder, tsconfig);
  mkdirSync(where);
  if (tsconfig === "with") writeFileSync(join(where, "tsconfig.json"), '{ "compilerOptions": { "strict": true } }');
  const IS_STRICT = "(function () { return this === undefined; })()";
  const files = {
    "sloppy.cjs": `// "use strict"\nmodule.exports = [${IS_STRICT}, require("./strict.cjs"), require("./lazy.mjs").is()];`,
    "strict.cjs": `/* A comment. */\n'use strict';\nmodule.exports = ${IS_STRICT};`,
    "lazy.mjs": `export function is(...unused) { return ${IS_STRICT}; }`,
    "script.js": `globalThis.isScriptStrict = ${IS_STRICT};`,
    "entry.cjs": `exports.modes = () => [${IS_STRICT}, require("./lazy.mjs").is()];`,
  };

  test("each module has its own mode", async () => {
    const modes = await evaluated(`[${IS_STRICT}, ...modes]`, 'import modes from "./sloppy.cjs";', { files }, where);
    expect(modes).toEqual([true, false, true, true]);
  });

  test("a file without imports and exports is sloppy", async () => {
    const modes = await evaluated(`[${IS_STRICT}, isScriptStrict]`, 'import "./script.js";', { files }, where);
    expect(modes).toEqual([true, false]);
  });

  test("the loaded module may be CommonJS", async () => {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(where, name), text);
    const options = { replace: { entry: load(join(where, "entry.cjs")) } };
    expect(await evaluated("entry.modes()", 'import entry from "entry";', { options }, where)).toEqual([false, true]);
  });
});

test("a package may probe for `process.binding`", async () => {
  expect(await evaluated('process.binding?.("util") ?? "absent"')).toBe("absent");
});

test("errors name the right line in and after a sloppy module", async () => {
  const files = { "clock.cjs": "exports.a = 1;\nexports.b = 2;\nexports.now = () => Date.now();" };
  const top = 'import { now } from "./clock.cjs";';
  await expect(evaluated("now()", top, { files })).rejects.toThrow(/clock\.cjs:3$/);
  await expect(evaluated("Date.now(now)", top, { files })).rejects.toThrow(/main\.js:3$/);
});

test.each(["server.ping()", "(async () => 1)()", "Promise.resolve()"])("%s is a promise", async (promise) => {
  const top = `import { types } from "node:util"; import { isPromise } from "node:util/types";
    const tests = (p) => [p instanceof Promise, types.isPromise(p), isPromise(p), Promise.resolve(p) === p,
      p.constructor === Promise, p.constructor.name === "Promise"];`;
  expect(await evaluated(`tests(${promise})`, top)).toEqual(Array(6).fill(true));
  expect(await evaluated("tests({ then() {} })", top)).toEqual(Array(6).fill(false));
});

test.each([
  ["declared", "AsyncFunction"],
  ["declared.bind(null)", "AsyncFunction"],
  ["async () => 1", "AsyncFunction"],
  ["async (a) => a", "AsyncFunction"],
  ["(a) => async (b) => a + b", "Function"],
  ["async function (a = 1) {}", "AsyncFunction"],
  ['({ async ["a" + 1]() {} }).a1', "AsyncFunction"],
  ["new (class { async save() {} })().save", "AsyncFunction"],
  ["(class { static async save() {} }).save", "AsyncFunction"],
  ["async function* () {}", "AsyncGeneratorFunction"],
  ["() => async () => 1", "Function"],
  ["({ async a() {}, b() { return async () => 1; } }).b", "Function"],
])("the class of %s is %s", async (code, name) => {
  const top = `import { types } from "node:util"; async function declared() {}
    const kind = (f) => [f.constructor.name, Object.prototype.toString.call(f), types.isAsyncFunction(f)];`;
  expect(await evaluated(`kind(${code})`, top)).toEqual([name, `[object ${name}]`, name !== "Function"]);
});

test.each([
  ["server.ping()", [null, "pong"]],
  ["server.refuse()", ["busy", null]],
  ["Promise.reject(null)", ["Promise was rejected with falsy value", null]],
])("callbackify calls back in the flow with the outcome of %s", async (code, outcome) => {
  const callback = "(error, value) => resolve([error?.message, value])";
  const expression = `await new Promise((resolve) => callbackify(async () => ${code})(${callback}))`;
  expect(await evaluated(expression, 'import { callbackify } from "node:util";')).toEqual(outcome);
});

test.each([
  ["new (class extends Promise {})((resolve) => resolve())", "uses a subclass of Promise"],
  ["new EventEmitter({ captureRejections: true })", "may use `captureRejections`"],
])("warns that %s differs from Node.js", async (code, sentence) => {
  const source = `import { EventEmitter } from "node:events"; export async function main() { ${code}; }`;
  expect((await shopIn(folder)(source)).warnings).toEqual([expect.stringContaining(sentence)]);
});
