/**
 * Writes the type declarations to dist/types. tsc emits one for every source file, but users can reach only those that
 * the entry points import, so the others are removed.
 */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

const root = import.meta.dirname;

function runCompiler(...args) {
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  return execFileSync(process.execPath, [compiler, ...args], { cwd: root, encoding: "utf8" });
}

function listReachable() {
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  // Start from the sources, since the declarations of a deleted model would match the pattern of its types.
  const patterns = Object.values(exports).flatMap((entry) => entry["synod-source"] ?? []);
  const entries = globSync(patterns, { cwd: root }).map((path) => join("dist/types", path.replace(/ts$/, "d.ts")));
  const listed = runCompiler("--listFilesOnly", "--ignoreConfig", "--module", "nodenext", ...entries);
  return new Set(listed.split(/\r?\n/).map((path) => resolve(root, path)));
}

runCompiler("-p", "tsconfig.build.json");
const reachable = listReachable();
for (const path of globSync("dist/types/**/*.d.ts", { cwd: root }))
  if (!reachable.has(join(root, path))) rmSync(join(root, path), { force: true });
