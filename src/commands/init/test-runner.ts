/** Detects the test runner of a project from its package.json, so that `synod init` can write a test for it. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { findFilesAbove } from "../../base/files-above.ts";
import { findDependencyRange, findScript, type PackageJson, parseManifest } from "./manifest.ts";

export interface TestRunner {
  readonly name: "Vitest" | "Jest" | "node:test";
  /** The runner's arguments in the test script, with their quotes. */
  readonly args: readonly string[];
  /** False if the project has a test script that starts some other program. */
  readonly isInScript: boolean;
  /** Whether the project has one of the packages with which Jest runs TypeScript. */
  readonly transformsTypeScript?: boolean;
  /** The version that is installed, or else the range that the project asks for. Neither exists for a new tool. */
  readonly version?: string | undefined;
}

/** The test script for a project that has none. */
export const DEFAULT_TEST_SCRIPTS = { Vitest: "vitest run", Jest: "jest", "node:test": "node --test" };

const TRANSFORMS = ["ts-jest", "@swc/jest", "@babel/preset-typescript", "esbuild-jest"];

export function detectTestRunner(folder: string, manifest: PackageJson, workspace: PackageJson): TestRunner {
  const findRange = (name: string) => findDependencyRange(manifest, name) ?? findDependencyRange(workspace, name);
  const runner = chooseRunner(folder, manifest, workspace);
  const name = runner.name.toLowerCase();
  // An installed copy counts only if the project or its workspace depends on the runner.
  const version = findRange(name) && (findInstalledVersion(folder, name) ?? findRange(name));
  return { ...runner, version, transformsTypeScript: TRANSFORMS.some((each) => findRange(each) !== undefined) };
}

function findInstalledVersion(folder: string, name: string): string | undefined {
  const [path] = findFilesAbove(folder, `node_modules/${name}/package.json`);
  const { version } = path === undefined ? {} : parseManifest(path);
  return typeof version === "string" ? version : undefined;
}

/** Returns whether a runner certainly has at least some major version. A range such as `catalog:` gives false. */
export function isAtLeast({ version = "" }: TestRunner, major: number): boolean {
  return Number(/^(?:[~^]|>=\s*)?(\d+)/.exec(version)?.[1]) >= major;
}

/**
 * Picks the runner that the test script starts. Without a script, it looks at the project's dependencies, and then at
 * the root of its workspace.
 */
function chooseRunner(folder: string, manifest: PackageJson, workspace: PackageJson): TestRunner {
  if (findScript(manifest, "test") !== undefined)
    return findRunnerInScript(manifest) ?? { name: "Vitest", args: [], isInScript: false };
  const name =
    findRunnerInDependencies(manifest) ?? findRunnerInScript(workspace)?.name ?? findRunnerInDependencies(workspace);
  const hasJestFile = JEST_FILES.some((file) => existsSync(join(folder, file)));
  return { name: name ?? (hasJestFile ? "Jest" : "Vitest"), args: [], isInScript: true };
}

export const JEST_FILES = ["js", "ts", "mjs", "mts", "cjs", "cts", "json"].map(
  (extension) => `jest.config.${extension}`,
);

function findRunnerInDependencies(manifest: PackageJson): TestRunner["name"] | undefined {
  if (findDependencyRange(manifest, "vitest") !== undefined) return "Vitest";
  return findDependencyRange(manifest, "jest") === undefined ? undefined : "Jest";
}

/** The word of a command that starts each runner. */
const RUNNER_WORDS = [
  ["Vitest", /(?:^|\/)vitest(?:\.mjs)?$/],
  ["Jest", /(?:^|\/)jest(?:\.js)?$/],
  ["node:test", /^--test$/],
] as const;

function findRunnerInScript(manifest: PackageJson): TestRunner | undefined {
  for (const words of expandScript(manifest, "test"))
    for (const [name, pattern] of RUNNER_WORDS) {
      const at = words.findIndex((word) => pattern.test(word));
      // In `vitest run`, the second word is a subcommand and no file filter.
      const args = words.slice(at + 1).filter((word) => name !== "Vitest" || word !== "run");
      if (at >= 0) return { name, args, isInScript: true };
    }
  return undefined;
}

/** Splits a script into commands and words, and follows calls of other scripts, such as `npm run test:unit`. */
function expandScript(manifest: PackageJson, script: string, callers: readonly string[] = []): string[][] {
  if (callers.includes(script)) return [];
  return (findScript(manifest, script) ?? "").split(/&&|\|\||;/).flatMap((command) => {
    const [, called = ""] = /^\s*(?:npm|pnpm|yarn)\s+(?:run\s+)?(\S+)\s*$/.exec(command) ?? [];
    if (findScript(manifest, called) !== undefined) return expandScript(manifest, called, [...callers, script]);
    return [[...(command.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [])]];
  });
}
