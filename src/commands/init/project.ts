/** What `synod init` finds in a directory before it writes anything. */
import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { filesAbove } from "../../base/files-above.ts";
import { type PackageManager, packageManagerOf } from "../../base/package-manager.ts";
import { textIn } from "../../base/text-in.ts";
import type { Terminal } from "../shared/cli/terminal.ts";
import { type Manifest, manifestIn, newManifest, scriptIn } from "./manifest.ts";
import { type TestPatterns, testPatternsOf } from "./test-patterns.ts";
import { type TestRunner, testRunnerOf } from "./test-runner.ts";
import { type TypeCheck, typeCheckOf } from "./type-check.ts";

export interface Project {
  readonly folder: string;
  /** The root of the repository, or else of the workspace. */
  readonly top: string;
  /** Whether there is no package.json yet. */
  readonly isNew: boolean;
  /** The text of the package.json. */
  readonly text: string;
  readonly manifest: Manifest;
  /** The package.json at the root of the workspace, which is empty unless the project is a package below it. */
  readonly workspace: Manifest;
  readonly hasCode: boolean;
  /** Whether the project uses ES modules, or will once `synod init` has finished. */
  readonly isModule: boolean;
  readonly manager: PackageManager;
  readonly runner: TestRunner;
  readonly tests: TestPatterns;
  readonly types: TypeCheck;
}

/** Throws SYN024 if a package.json is invalid. */
export function projectIn({ folder, env }: Terminal): Project {
  const path = join(folder, "package.json");
  const isNew = !existsSync(path);
  const text = isNew ? newManifest(folder) : textIn(path);
  const manifest = manifestIn(path, text);
  const manager = packageManagerOf(folder, env);
  const above = join(manager.root, "package.json");
  const workspace = above !== path && existsSync(above) ? manifestIn(above, textIn(above)) : {};
  const [git] = filesAbove(folder, ".git");
  const top = git === undefined ? manager.root : dirname(git);
  const hasCode = hasCodeIn(folder);
  const runner = testRunnerOf(folder, manifest, workspace);
  // npm creates CommonJS projects by default, and in those the new tsconfig.json does not allow `import`.
  const isUnused = !hasCode && scriptIn(manifest, "test") === undefined && runner.name !== "Jest";
  const isModule = manifest.type === "module" || isUnused;
  const tests = testPatternsOf(folder, manifest, runner);
  const types = typeCheckOf(folder, isModule);
  return { folder, top, isNew, text, manifest, workspace, hasCode, isModule, manager, runner, tests, types };
}

/** Whether the project may already contain code. */
function hasCodeIn(folder: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) =>
    entry.isDirectory() ? !/^(?:\..*|node_modules)$/.test(entry.name) : /\.[jt]sx?$/.test(entry.name),
  );
}
