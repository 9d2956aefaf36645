/** Ways to create a property named `p` in the file of a model or in its invariants.ts, and to use it or not. */
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Form {
  /** Statements before and after the definition of the model, and further items of its `properties`. */
  readonly before?: string;
  readonly after?: string;
  readonly listed?: string;
  /** Statements at the start of `build`. */
  readonly build?: string;
  /** Statements at the end of invariants.ts. */
  readonly list?: string;
  /** Statements at the end of rules.ts, which exports the property `rule` if the form mentions that. */
  readonly rules?: string;
  /** The text of model.test.ts. */
  readonly test?: string;
}

const P = 'always<State>("p", isSmall)';

export const UNLISTED: Readonly<Record<string, Form>> = {
  "a bare statement": { before: `${P};` },
  "a bare statement after the model": { after: `${P};` },
  "a bare statement in invariants.ts": { list: `${P};` },
  "the result of a function": { list: `const make = (name) => always(name, isSmall);\nexport const p = make("p");` },
  "the ignored result of a function": { before: `function make() { const p = ${P}; return p; }\nmake();` },
  "a name in backquotes": { list: "export const p = always(`p`, isSmall);" },
  "an argument of concat": { list: `invariants.concat(${P});` },
  "a variable that is given to concat": { list: `const p = ${P};\ninvariants.concat(p);` },
  "a longer copy of the list": { list: `const p = ${P};\nexport const all = invariants.concat([p]);` },
  "an array that nothing lists": { before: `const more = [];\nmore.push(${P});` },
  "a loop": { before: 'for (const name of ["p"]) always(name, isSmall);' },
  "a callback": { before: 'export const all = ["p"].map((name) => always(name, isSmall));' },
  "a view": { before: `export const all = over((state) => state, [${P}]);` },
  "an object": { before: `const group = { p: ${P} };\nexport { group };` },
  "a default export": { list: `export default ${P};` },
  "a file that supplies a listed property": {
    before: 'import { rule } from "./rules.ts";',
    listed: "rule",
    rules: `export const p = ${P};`,
  },
  "an import that nothing uses": {
    before: 'import "./rules.ts";\nimport { p } from "./rules.ts";',
    rules: `export const p = ${P};\nglobalThis.rule = rule;`,
  },
  "an import that the compiler may remove": {
    before: 'import { p } from "./rules.ts";',
    rules: `export const p = ${P};`,
  },
  "an export of a namespace from which another is listed": {
    before: 'import * as rules from "./rules.ts";',
    listed: "rules.rule",
    rules: `export const p = ${P};`,
  },
  "a variable that a listed namespace does not export": {
    before: 'import * as rules from "./rules.ts";',
    listed: "...Object.values(rules)",
    rules: `const p = ${P};`,
  },
  "a function that nothing calls": { before: `const p = ${P};\nexport const extra = () => [p];` },
  "a chain of such functions": {
    before: `const p = ${P};\nfunction inner() { return p; }\nconst outer = () => inner();`,
  },
  "a bare statement in `build`": { build: `${P};` },
  "an array in `build` that nothing lists": { build: `const more = [${P}];` },
  "a function that would create it": { before: `export const create = () => ${P};` },
  "a function in invariants.ts that would create it": { list: `export function create() { return [${P}]; }` },
  "a file from which a helper is imported": {
    before: 'import { names } from "./rules.ts";\nassert(names);',
    rules: `export const names = [rule];\nexport const p = ${P};`,
  },
  alwaysEach: { before: 'export const p = alwaysEach("p", (state) => [state], isSmall);' },
};

export const USED: Readonly<Record<string, Form>> = {
  "pushed to the list": { list: `invariants.push(${P});` },
  "pushed to the list of another configuration": {
    before: `const more = [];\nmore.push(${P});`,
    listed: "...(limit === 3 ? more : [])",
  },
  "listed with values that no configuration has": {
    before: `const p = ${P};\nconst more = [p];`,
    listed: "...(limit > 5 ? more : [])",
  },
  "skipped by `where`": { list: 'invariants.push(always("p", isSmall, { where: ({ limit }) => limit === 3 }));' },
  "a part of a conjunction": { before: `const p = ${P};`, listed: 'always("both", (state) => p.check(state))' },
  "wrapped by a function": {
    before: `const wrap = (inner) => always("outer", (state) => inner.check(state));\nconst outer = wrap(${P});`,
    listed: "outer",
  },
  "wrapped and pushed": {
    list: `const wrap = (inner) => always("outer", (state) => inner.check(state));\ninvariants.push(wrap(${P}));`,
  },
  "created and wrapped by a function": {
    list: `function add() { const p = ${P}; invariants.push(always("outer", (state) => p.check(state))); }\nadd();`,
  },
  "wrapped in a loop": {
    list: `for (const p of [${P}]) invariants.push({ ...invariants[0], name: "outer", check: p.check });`,
  },
  renamed: { list: 'invariants.push({ ...alwaysEach("p", (state) => [state], isSmall), name: "other" });' },
  "seen through a view": { list: `invariants.push(...over((state) => state, [${P}]));` },
  "listed by another model": { after: `export const other = define("other", [${P}]);` },
  "added by withProperties": { after: `const p = ${P};\nexport const more = define("other", []).withProperties(p);` },
  "created after an await, in a callback": {
    after: `async function make() { await null; ${P}; }\nqueueMicrotask(async () => { await make(); });\nawait new Promise(setImmediate);`,
  },
  "imported by a test": { before: `export const p = ${P};`, test: 'import { p } from "./model.ts";\ntest(p);' },
  "imported under another name": {
    before: `export const p = ${P};`,
    test: 'import { counter, p as mine } from "./model.ts";\ntest(mine);',
  },
  "imported in vain, but used by a test": {
    before: 'import { p } from "./rules.ts";',
    rules: `export const p = ${P};`,
    test: 'import { p } from "./rules.ts";\ntest(p);',
  },
  "in a namespace, for other values": {
    before: 'import * as rules from "./rules.ts";',
    listed: "rules.rule, ...(limit > 5 ? [rules.p] : [])",
    rules: `export const p = ${P};`,
  },
  "in a namespace that is listed whole for other values": {
    before: 'import * as rules from "./rules.ts";',
    listed: "...(limit > 5 ? Object.values(rules) : [rules.rule])",
    rules: `const p = ${P};\nexport { p };`,
  },
  "re-exported": { before: `export const p = ${P};`, test: 'export { p } from "./model.ts";' },
  "returned by a function that a test imports": {
    before: `const p = ${P};\nexport function extra() { return [p]; }`,
    test: 'import { extra } from "./model.ts";\ntest(extra());',
  },
  "returned by a function that `build` may call": {
    before: `const p = ${P};\nconst extra = () => [p];`,
    listed: "...(limit > 5 ? extra() : [])",
  },
  "returned by a function that is pushed to a list": {
    before: `const p = ${P};\nconst groups = [];\nconst extra = (n) => (n > 5 ? [p] : []);\ngroups.push(extra);`,
    listed: "...groups.flatMap((group) => group(limit))",
  },
  "created in `build` for other values": { build: `const more = [${P}];`, listed: "...(limit > 5 ? more : [])" },
  "created by a function for other values": {
    before: `const create = () => ${P};`,
    listed: "...(limit > 5 ? [create()] : [])",
  },
  "created by a function that a test imports": {
    before: `export const create = () => ${P};`,
    test: 'import { create } from "./model.ts";\ntest(create());',
  },
  "in a file from which only types are imported": {
    before: 'import type { Rule } from "./rules.ts";',
    rules: `export type Rule = typeof rule;\nexport const p = ${P};`,
  },
};

const COMMON = `import assert from "node:assert";
import { always, alwaysEach, defineModel, integer, over, transitionSystem } from "synod";
type State = { n: number };
const isSmall = ({ n }: State) => assert(n < 9);`;

/** Creates a project, and returns its folder. */
export function writeProject(root: string, form: Form, type = "module"): string {
  const { before = "", after = "", listed = "", build = "", list = "", rules = "", test } = form;
  const folder = mkdtempSync(join(root, "project-"));
  const model = `${COMMON}
import { invariants } from "./invariants.ts";
${before}
const define = (name, own) =>
  defineModel({
    name,
    about: "counts to a limit",
    parameters: { limit: integer({ default: 2, about: "the last number" }) },
    configurations: [{ name: "", about: "two" }, { name: "three", about: "three", set: { limit: 3 } }],
    build: ({ limit }) => {
      ${build}
      const system = transitionSystem({
        initial: { n: 0 },
        actions: [{ name: "add", reads: ["n"], next: ({ n }) => (n < limit ? { n: n + 1 } : undefined) }],
      });
      return { system, properties: [...invariants, ...own, ${listed}] };
    },
  });
export const counter = define("counter", []);
${after}`;
  const invariants = `${COMMON}\nexport const invariants = [always("small", isSmall)];\n${list}`;
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type }));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/synod"));
  writeFileSync(join(folder, "model.ts"), model);
  writeFileSync(join(folder, "invariants.ts"), invariants);
  const rule = /\brule\b/.test(`${listed} ${rules}`) ? 'export const rule = always("rule", isSmall);' : "";
  writeFileSync(join(folder, "rules.ts"), `${COMMON}\n${rule}\n${rules}`);
  if (test !== undefined) writeFileSync(join(folder, "model.test.ts"), test);
  return folder;
}
