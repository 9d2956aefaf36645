/**
 * Generates the test file that `synod init` adds beside a starter (an example model), for the project's test runner.
 */

import { posix } from "node:path";
import type { StarterPlacement } from "./placement.ts";
import type { InitProject } from "./project.ts";
import { readStarterFile, rewriteImports, type Starter } from "./starters.ts";
import type { TestRunner } from "./test-runner.ts";
import { getStrictExec } from "./workflow.ts";

/** The file extensions that the test may have, best first. JavaScript needs no loader or transform. */
export function listTestExtensions({ name, transformsTypeScript }: TestRunner, isModule: boolean): readonly string[] {
  if (name === "Vitest") return ["ts", "mts"];
  // A project that has a transform probably writes its tests in TypeScript.
  if (name === "Jest" && isModule) return transformsTypeScript ? ["ts", "js", "cjs"] : ["js", "cjs", "ts"];
  return ["js", "mjs", "cjs", "ts"];
}

/** Returns the test in `starter/`, which uses the Vitest matchers. */
export function renderMatcherTest({ directory, model }: Starter, place: StarterPlacement): string {
  const path = posix.relative(posix.dirname(place.test), place.directory) || ".";
  const specifier = path.startsWith(".") ? path : `./${path}`;
  return rewriteImports(specifier, readStarterFile(`${directory}/${model}.test.ts`));
}

/**
 * Returns a test for Jest or node:test that runs the `synod` command. Importing the model would need a TypeScript
 * loader, and Jest cannot import an ES module such as Synod without further setup.
 */
export function renderCommandTest(
  { test }: Starter,
  place: StarterPlacement,
  { manager, runner, isModule }: InitProject,
) {
  const usesRequire = place.test.endsWith(".cjs") || (place.test.endsWith(".js") && !isModule);
  const formatImport = (name: string, from: string) =>
    usesRequire ? `const { ${name} } = require("${from}");` : `import { ${name} } from "${from}";`;
  // In a project of ES modules, Jest loads a .js file as one only with a flag. This form works with and without it.
  const loadsEitherWay = runner.name === "Jest" && isModule && place.test.endsWith(".js");
  const spawnSync = loadsEitherWay
    ? 'const { spawnSync } = process.getBuiltinModule("node:child_process");'
    : formatImport("spawnSync", "node:child_process");
  // Jest defines `test` as a global.
  const imports = runner.name === "Jest" ? [] : [formatImport("test", "node:test")];
  return [
    "// Synod runs in its own process, which loads the model without any setup of the test runner.",
    spawnSync,
    ...imports,
    "",
    `test("${test.title}", () => {`,
    `  const command = "${getStrictExec(manager)} synod ${test.command ?? "check"} ${place.model} ${test.options}";`,
    '  const { status, stdout, stderr } = spawnSync(command, { shell: true, encoding: "utf8" });',
    "  if (status !== 0) throw new Error(stdout + stderr);",
    "});",
    "",
  ].join("\n");
}
