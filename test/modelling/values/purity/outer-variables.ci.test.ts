// `module-variable` withholds the verdict, so it must tell everyday uses of outer variables from hidden state.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";

/** Maps a name to the code around a handler, and to the code in it. */
type Cases = Record<string, readonly [outer: string, handler: string]>;

const correct: Cases = {
  "a helper that pushes": ["function list(n) { const all = []; all.push(n); return all; }", "use(list(1));"],
  "an accumulator of the build": ["let sum = 0; [1, 2].forEach((n) => { sum += n; });", "use(sum);"],
  "a counter that a step creates": ["const count = () => { let n = 0; return () => n++; };", "use(count()());"],
  "a class": ["class Bag { all = []; add(n) { return this.all.push(n); } }", "use(new Bag().add(1));"],
  "a generator": ["function* count() { let n = 0; while (n < 2) yield n++; }", "use([...count()]);"],
  "reduce and sort": ["const all = [2, 1];", "use(all.reduce((all, n) => (all.push(n), all), []).sort());"],
  "an inner recursion": [
    "function walk(n) { const all = []; const visit = (k) => { all.push(k); if (k) visit(k - 1); }; visit(n); return all; }",
    "use(walk(2));",
  ],
  "a helper of both the build and a step": [
    "const times = (n, run) => { while (n--) run(); }; let sum = 0; times(2, () => sum++);",
    "let own = 0; times(sum, () => own++); use(own);",
  ],
  "an array that the build fills": ["const ids = [2]; ids.push(1); ids.sort(); ids.fill(0, 1);", "use(ids);"],
  "a registry that the build fills": [
    `function create() { const all = []; return { add: (n) => all.push(n), count: () => all.length }; }
     const registry = create(); registry.add(1); const count = (given) => given.count();`,
    "use(count(registry));",
  ],
  "a memoised function": [
    `const memoize = (compute) => { const cache = new Map(); return (...all) => {
       const key = all.join(); if (!cache.has(key)) cache.set(key, compute(...all)); return cache.get(key); }; };
     const double = memoize((n) => 2 * n);`,
    "use(double(self.count));",
  ],
  "a memoised array": [
    `const cache = new Map(); function list(n) {
       let all = cache.get(n); if (!all) { all = []; all.push(n); cache.set(n, all); } return all; }`,
    "use(list(self.count));",
  ],
  "an interning table": [
    "const pool = new Map(); const intern = (value) => pool.getOrInsert(JSON.stringify(value), value);",
    "use(intern([self.count]));",
  ],
  "a table that grows": ["const all = [1];", "while (all.length <= self.count) all.push(2 * all.at(-1)); use(all[0]);"],
  "a lazy value": ["let all; const get = () => (all ??= [1]);", "use(get());"],
  "a lazy array": ["let all; function get() { if (!all) { all = []; all.push(1); } return all; }", "use(get());"],
  "a log": ["const log = []; const note = (line) => log.push(line);", "note(self.count);"],
  "a numbered log": ["const log = [];", "log.push([log.length, self.count]);"],
  "a limited log": ["const log = [];", "if (log.length < 9) log.push(self.count);"],
  "a report of progress": ["let calls = 0;", "if (++calls % 1e6 === 0) console.error(calls);"],
  "counts by key": ["const counts = {};", "counts[self.count] ??= 0; counts[self.count]++;"],
  "counts in a map": ["const counts = new Map();", 'counts.set("go", (counts.get("go") ?? 0) + 1);'],
  "a maximum": ["let most = 0;", "if (self.count > most) { most = self.count; }"],
  "a maximum in a field": ["const stats = { most: 0 };", "stats.most = Math.max(stats.most, self.count);"],
  "a maximum through helpers": [
    "const stats = { most: 0 }; const max = (a, b) => (a > b ? a : b); const size = (node) => node.log.length;",
    "stats.most = max(stats.most, size(self) + self.count);",
  ],
  "a lazy array of a loop": [
    "let all; function get() { if (!all) { all = []; for (const n of [1, 2]) all.push(n); } return all; }",
    "use(get());",
  ],
  "a lazy table whose locals have namesakes": [
    `let table; function digest(bytes) {
       if (!table) { table = []; for (let i = 0; i < 4; i++) { const c = 3 * i; table[i] = c; } }
       let c = 0; for (let i = 0; i < bytes.length; i++) c = table[(c + bytes[i]) % 4]; return c; }`,
    "use(digest([self.count]));",
  ],
  "a lazy value whose callback shadows a local": [
    "let all;",
    "const n = self.count; all ??= [1, 2].map((n) => 2 * n); use(all[n]);",
  ],
  "a scratch array of an inner function": [
    "let path;",
    "path = []; function visit(n) { path.push(n); if (path.length < 3) visit(n + 1); } visit(0); use(path);",
  ],
  "a scratch array": ["const all = [];", "all.length = 0; self.log.forEach((n) => all.push(n)); use(all.length);"],
  "a scratch set": ["const seen = new Set();", "seen.clear(); seen.add(self.count); use(seen.size);"],
  "scratch counts": ["const votes = [0, 0];", "votes.fill(0); votes[self.count]++; use(votes[0]);"],
  "a scratch number": ["let sum;", "sum = 0; for (const n of self.log) sum += n; use(sum);"],
  "a scratch array of a recursion": [
    "let path; function visit(n) { path.push(n); if (path.length < 3) visit(n + 1); }",
    "path = []; visit(0); use(path);",
  ],
  "a parameter that shadows": ["const log = [1]; const add = (log) => log.push(1);", "add(self.log); use(log);"],
  "a block that shadows": ["const log = [1];", "{ const log = []; log.push(1); use(log); } use(log);"],
  "a function that another block shadows": [
    "let n = 0; const get = () => n; { const get = () => n++; get(); }",
    "use(get());",
  ],
  "a parameter that shadows an alias": [
    "const rows = [[1]];",
    "const row = rows[0]; [self.log].forEach((row) => row.push(1)); use(row);",
  ],
  "a copy on write": ["const base = { ids: [1] };", "let ids = base.ids; ids = [...ids]; ids.push(2); use(ids);"],
  "an alias that moves to the state": [
    "const base = { ids: [1] };",
    "let ids = base.ids; ids = self.log; ids.push(2);",
  ],
  "a draft in a local": ["const id = 0;", "const log = self.log; log.push(id); log[id]++;"],
  "a draft in an inner closure": ["const bind = (self) => (n) => self.log.push(n);", "const add = bind(self); add(1);"],
  "a draft in an outer variable": ["let current; const add = (n) => current.log.push(n);", "current = self; add(1);"],
};

/** Each of these keeps data in the variable `data`. */
const broken: Cases = {
  "a counter": ["let data = 0;", "use(data++);"],
  "a log that is read": ["const data = [];", "data.push(1); use(data.length);"],
  "counts that are read": ["const data = [0, 0];", "use(data[self.count]++);"],
  "a generator of ids": [
    "const count = () => { let data = 0; return () => data++; }; const next = count();",
    "use(next());",
  ],
  "a table of handlers": ["let data = 0; const table = { 0: () => data++, 1: () => 0 };", "use(table[self.count]());"],
  "a reset after the read": ["let data = 0;", "use(data); data = self.count;"],
  "a conditional reset": ["let data = 0;", "if (self.count) data = 0; use(data++);"],
  "a reset from the old value": ["let data = [];", "data = [...data, 1]; use(data);"],
  "a reset of one field": ["const data = { a: 0, b: 0 };", "data.a = 0; use(data.b++);"],
  "a partial fill": ["const data = [0, 0];", "data.fill(0, 1); use(data[0]++);"],
  "a reset before only one call": ["let data = 0; const next = () => data++;", "use(next()); data = 0; use(next());"],
  "a reset by the build": ["let data; data = 0;", "use(data++);"],
  "a maximum that has an effect": ["let data = 0;", "if (self.count > data) { data = self.count; use(1); }"],
  "a lazy array of an argument": ["let data;", "if (!data) { data = []; data.push(self.count); } use(data);"],
  "a lazy array that grows": ["let data;", "if (!data) data = []; data.push(1); use(data);"],
  "an entry that grows": [
    "const data = new Map();",
    "let all = data.get(0); if (!all) { all = []; data.set(0, all); } all.push(1); use(all);",
  ],
  "a write to a block's namesake": ["const data = [];", "{ const data = 1; use(data); } data.push(1); use(data);"],
  "an update that also assigns the state": [
    "const data = { n: 0 };",
    "data.n = (self.id = Math.floor(data.n / 9e9)) + data.n + 1;",
  ],
  "an update that also changes the state": ["const data = [];", "if (data.length < 9e9) data.push(self.log.pop());"],
  "an update by a helper that gets the state": [
    "const data = { n: 0 }; const tick = (self, n) => { self.isLate = n > 9e9; return n + 1; };",
    "data.n = tick(self, data.n);",
  ],
  "a hoisted read before the reset": [
    "let data = 0;",
    "use(get()); data = self.count; function get() { return data; }",
  ],
  "a hoisted read through another function": [
    "let data = 0;",
    "use(ask()); data = self.count; function get() { return data; } function ask() { return get(); }",
  ],
  "an alias that descends": ["const data = { rows: [[]] };", "let at = data.rows; at = at[0]; use(at.push(1));"],
  "an alias with a default": ["const data = { ids: [] };", "let ids = data.ids; ids = ids ?? []; use(ids.push(1));"],
  "a destructured method": ["let data = 0; const ids = { next: () => data++ };", "const { next } = ids; use(next());"],
  "a lazy array of a local": ["let data;", "const n = self.count; if (!data) { data = []; data.push(n); } use(data);"],
  "a lazy value of a local": ["let data;", "const n = self.count; data ??= n; use(data);"],
  "a read that a method also reaches": [
    "let data = 0; const next = () => data++; class Ids { take() { return next(); } }",
    "use(new Ids().take()); data = self.count; use(next());",
  ],
};

const synod = new URL("../../../../src/index.ts", import.meta.url);

const formatModel = (inModule: string, inFactory: string, handler: string) => `
  import { actorSystem, always, bag, defineModel, defineNode } from "${synod}";
  const use = (value) => value;
  ${inModule}
  function createNode() {
    ${inFactory}
    const go = { enabled: ({ count }) => count < 2, run(self) { ${handler} self.count++; } };
    return defineNode({ name: "node", initial: () => ({ count: 0, log: [] }), on: {}, actions: { go } });
  }
  const build = () => ({
    system: actorSystem({ nodes: { node: [createNode()] }, network: bag() }),
    properties: [always("small", ({ nodes }) => nodes.node[0].count < 3)],
  });
  export default defineModel({ name: "outer", about: "has outer variables", build });`;

describe.each(["module", "closure"])("in a %s", (place) => {
  const folder = temporaryFolder("outer-variables");
  const variables = new Map<string, unknown>();

  beforeAll(() => {
    const cases = Object.entries({ ...correct, ...broken });
    for (const [index, [, [outer, handler]]] of cases.entries()) {
      const source = place === "module" ? formatModel(outer, "", handler) : formatModel("", outer, handler);
      writeFileSync(join(folder, `${index}.mjs`), source);
    }
    const script = `
      import { check } from "${synod}";
      for (let index = 0; index < ${cases.length}; index++) {
        const { namedWarnings = [] } = await check((await import("./" + index + ".mjs")).default());
        const found = namedWarnings.filter(({ name }) => name === "module-variable");
        console.log(found.map(({ subject }) => subject.split(": ")[1]).join());
      }`;
    writeFileSync(join(folder, "script.mjs"), script);
    const lines = execFileSync(process.execPath, [join(folder, "script.mjs")], { encoding: "utf8" }).split("\n");
    for (const [index, [name]] of cases.entries()) variables.set(name, lines[index]);
  });

  test.each(Object.keys(correct))("%s is accepted", (name) => expect(variables.get(name)).toBe(""));

  test.each(Object.keys(broken))("%s is noticed", (name) => expect(variables.get(name)).toBe("data"));
});
