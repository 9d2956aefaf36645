/** Finds the test runner of a project from its package.json. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { filesAbove } from "../../base/files-above.ts";
import { textIn } from "../../base/text-in.ts";
import { type Manifest, manifestIn, rangeIn, scriptIn } from "./manifest.ts";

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
export const SCRIPTS = { Vitest: "vitest run", Jest: "jest", "node:test": "node --test" };

const TRANSFORMS = ["ts-jest", "@swc/jest", "@babel/preset-typescript", "esbuild-jest"];

export function testRunnerOf(folder: string, manifest: Manifest, workspace: Manifest): TestRunner {
  const rangeOf = (name: string) => rangeIn(manifest, name) ?? rangeIn(workspace, name);
  const runner = runnerOf(folder, manifest, workspace);
  const name = runner.name.toLowerCase();
  const version = rangeOf(name) && (installedVersion(folder, name) ?? rangeOf(name));
  return { ...runner, version, transformsTypeScript: TRANSFORMS.some((each) => rangeOf(each) !== undefined) };
}

function installedVersion(folder: string, name: string): string | undefined {
  const [path] = filesAbove(folder, `node_modules/${name}/package.json`);
  const { version } = path === undefined ? {} : manifestIn(path, textIn(path));
  return typeof version === "string" ? version : undefined;
}

/** Returns whether a runner certainly has at least some version. A range such as `catalog:` does not tell. */
export function isAtLeast({ version = "" }: TestRunner, major: number, minor = 0): boolean {
  const [, first, second = 0] = /^(?:[~^]|>=\s*)?(\d+)(?:\.(\d+))?/.exec(version) ?? [];
  return Number(first) > major || (Number(first) === major && Number(second) >= minor);
}

/** The test script decides. Without one, the project's dependencies do, and then the root of its workspace. */
function runnerOf(folder: string, manifest: Manifest, workspace: Manifest): TestRunner {
  if (scriptIn(manifest, "test") !== undefined)
    return scriptedRunner(manifest) ?? { name: "Vitest", args: [], isInScript: false };
  const name = installedRunner(manifest) ?? scriptedRunner(workspace)?.name ?? installedRunner(workspace);
  const hasJestFile = JEST_FILES.some((file) => existsSync(join(folder, file)));
  return { name: name ?? (hasJestFile ? "Jest" : "Vitest"), args: [], isInScript: true };
}

export const JEST_FILES = ["js", "ts", "mjs", "mts", "cjs", "cts", "json"].map((ending) => `jest.config.${ending}`);

function installedRunner(manifest: Manifest): TestRunner["name"] | undefined {
  if (rangeIn(manifest, "vitest") !== undefined) return "Vitest";
  return rangeIn(manifest, "jest") === undefined ? undefined : "Jest";
}

function scriptedRunner(manifest: Manifest): TestRunner | undefined {
  for (const words of commandsOf(manifest, "test")) {
    const after = (program: RegExp) => {
      const at = words.findIndex((word) => program.test(word));
      return at < 0 ? undefined : words.slice(at + 1);
    };
    const vitest = after(/(?:^|\/)vitest(?:\.mjs)?$/)?.filter((word) => word !== "run");
    if (vitest !== undefined) return { name: "Vitest", args: vitest, isInScript: true };
    const jest = after(/(?:^|\/)jest(?:\.js)?$/);
    if (jest !== undefined) return { name: "Jest", args: jest, isInScript: true };
    const node = after(/^--test$/);
    if (node !== undefined) return { name: "node:test", args: node, isInScript: true };
  }
  return undefined;
}

/** Splits a script into commands and words, and follows calls of other scripts, such as `npm run test:unit`. */
function commandsOf(manifest: Manifest, script: string, callers: readonly string[] = []): string[][] {
  if (callers.includes(script)) return [];
  return (scriptIn(manifest, script) ?? "").split(/&&|\|\||;/).flatMap((command) => {
    const [, called = ""] = /^\s*(?:npm|pnpm|yarn)\s+(?:run\s+)?(\S+)\s*$/.exec(command) ?? [];
    if (scriptIn(manifest, called) !== undefined) return commandsOf(manifest, called, [...callers, script]);
    return [[...(command.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [])]];
  });
}
