// A counter whose third step has a bug, for the tests of comparisons with a git revision.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { type Files, gitProject } from "../../../support/git-project.ts";
import type { ended } from "../../../support/started.ts";

export const modelWith = (imports: string, more = "") => `
import { always, defineModel, integer, transitionSystem, violation } from "synod";
${imports}
const up = { name: "up", reads: ["n"], next: ({ n }) => (n < 3 ? { n: next(n) } : undefined) };
const small = always("small", ({ n }) => (n > 3 ? violation("n is " + n) : undefined));
const build = () => ({ system: transitionSystem({ initial: { n: 0 }, actions: [up] }), properties: [small] });
export const counter = defineModel({ name: "counter", about: "counts", build, ${more} });
`;
export const IMPORT = 'import { next } from "./next.js";';
export const MODEL = modelWith(IMPORT);
export const RIGHT = "export const next = (n) => n + 1;\n";
export const WRONG = "export const next = (n) => (n === 2 ? 7 : n + 1);\n";

export const CHECK = ["check", "./counter.js"];

/** `revision` is a hash, or a name and a hash. A long name is not repeated. */
export function causeIn(revision: string): string {
  const [, name = revision, hash] = /^(.*) \((\w+)\)$/.exec(revision) ?? [];
  const earlier = `at ${name.length > 12 ? hash : name}: `;
  return `
    ▶ step 3 is the cause; compared with ${revision}:
    ${"now:".padEnd(earlier.length)}n: 2 → 7
    ${earlier}n: 2 → 3
`;
}

/** Returns a project with a commit, and with a bug that is not committed. */
export function broken(committed: Files = {}, changed: Files = {}) {
  const project = gitProject({ "counter.js": MODEL, "next.js": RIGHT, ...committed });
  const hash = project.commit();
  project.write({ "counter.js": MODEL, "next.js": WRONG, ...changed });
  return { ...project, hash, cause: causeIn(`HEAD (${hash})`) };
}

export function expectPlainTrace({ code, stdout, stderr }: Awaited<ReturnType<typeof ended>>, warning = "") {
  expect(stderr).toBe(warning && `warning: cannot compare with ${warning}\n`);
  expect(stdout).toContain("✗ small  counter  violated after 3 steps");
  expect(stdout).not.toContain("now:");
  expect(code).toBe(1);
}

/** Returns the size and modification time of every file, including those of git. */
export function stampsIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name === "reports") return [];
    return entry.isDirectory() ? stampsIn(path) : `${path} ${statSync(path).size} ${statSync(path).mtimeMs}`;
  });
}
