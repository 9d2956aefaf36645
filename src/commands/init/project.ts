/** Inspects a project before `synod init` writes anything: its package manager, test runner and TypeScript settings. */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { findFilesAbove } from "../../base/files-above.ts";
import { detectPackageManager, type PackageManager } from "../../base/package-manager.ts";
import { readTextFile } from "../../base/read-text.ts";
import type { Terminal } from "../shared/cli/terminal.ts";
import { createManifestText, findScript, type PackageJson, type ProjectManifest, parseManifest } from "./manifest.ts";
import { readTestPatterns, type TestPatterns } from "./test-patterns.ts";
import { detectTestRunner, type TestRunner } from "./test-runner.ts";
import { readTypeCheckScope, type TypeCheckScope } from "./type-check.ts";

export interface InitProject extends ProjectManifest {
  readonly folder: string;
  /** The root of the repository, or else of the workspace. */
  readonly repositoryRoot: string;
  /** Whether there is no package.json yet. */
  readonly isNew: boolean;

  /** The package.json at the root of the workspace, which is empty unless the project is a package below it. */
  readonly workspace: PackageJson;
  readonly hasCode: boolean;

  readonly manager: PackageManager;
  readonly runner: TestRunner;
  readonly tests: TestPatterns;
  readonly types: TypeCheckScope;
}

/** Throws SYN024 if a package.json is invalid. */
export function inspectProject({ folder, env }: Terminal): InitProject {
  const path = join(folder, "package.json");
  const isNew = !existsSync(path);
  const text = isNew ? createManifestText(folder) : readTextFile(path);
  const manifest = parseManifest(path, text);
  const manager = detectPackageManager(folder, env);
  const workspacePath = join(manager.root, "package.json");
  const workspace = workspacePath !== path && existsSync(workspacePath) ? parseManifest(workspacePath) : {};
  const [git] = findFilesAbove(folder, ".git");
  const repositoryRoot = git === undefined ? manager.root : dirname(git);
  const hasCode = containsCode(folder);
  const runner = detectTestRunner(folder, manifest, workspace);
  // npm creates CommonJS projects by default, and in those the new tsconfig.json does not allow `import`. So a project
  // that has no code or tests yet is switched to ES modules.
  const isUnused = !hasCode && findScript(manifest, "test") === undefined && runner.name !== "Jest";
  const isModule = manifest.type === "module" || isUnused;
  const tests = readTestPatterns(folder, manifest, runner);
  const types = readTypeCheckScope(folder, isModule);
  return { folder, repositoryRoot, isNew, text, manifest, workspace, hasCode, isModule, manager, runner, tests, types };
}

/** Whether the project may already contain code. */
function containsCode(folder: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) =>
    entry.isDirectory() ? !/^(?:\..*|node_modules)$/.test(entry.name) : /\.[jt]sx?$/.test(entry.name),
  );
}
