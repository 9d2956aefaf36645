/** Works out how a project can depend on this copy of Synod, which is not in a registry. */

import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { PackageManager } from "../../base/package-manager.ts";
import { isWithin, toProjectPath } from "../../base/paths.ts";
import { readTextFile } from "../../base/read-text.ts";
import { PACKAGE_ROOT } from "../../base/site.ts";
import { TOOL } from "../../report/run.ts";
import { findDependencyRange } from "./manifest.ts";
import type { InitProject } from "./project.ts";

/** Matches the URL of a package tarball in a registry. */
const FROM_REGISTRY = /^https?:.*\/-\/[^/]+\.tgz$/;

/**
 * Returns the dependency specifier for this copy of Synod: `^1.2.3` if it came from a registry, and otherwise the
 * location it was installed from.
 */
export function findSynodSpecifier({ folder, manifest, workspace, manager }: InitProject): string {
  const toFileRange = (path: string) => `file:${toProjectPath(realpathSync(folder), path)}`;
  /** Makes a `file:` range that is relative to `base` relative to the project. Other ranges are unchanged. */
  const rebaseRange = (range: string | undefined, base: string) => {
    const [, path] = /^(?:file:|(?=[./]))(.*)$/.exec(range ?? "") ?? [];
    return path === undefined ? range : toFileRange(resolve(realpathSync(base), path));
  };
  const modules = dirname(PACKAGE_ROOT);
  const lock = join(modules, ".package-lock.json");
  // Only npm writes this file, which records where each package came from. Without it, fall back on what the project
  // or its workspace declares, or else on the directory of this copy.
  if (!existsSync(lock)) {
    const declaredRange =
      manager.name === "npm" ? undefined : rebaseRange(findDependencyRange(manifest, "synod"), folder);
    return (
      declaredRange ?? rebaseRange(findDependencyRange(workspace, "synod"), manager.root) ?? toFileRange(PACKAGE_ROOT)
    );
  }
  const { packages } = JSON.parse(readTextFile(lock)) as { packages?: Record<string, { resolved?: string }> };
  const resolved = rebaseRange(packages?.["node_modules/synod"]?.resolved, dirname(modules));
  return resolved === undefined || FROM_REGISTRY.test(resolved) ? `^${TOOL.replace("synod ", "")}` : resolved;
}

const ADD_COMMANDS: Record<PackageManager["name"], string> = {
  npm: "npm install --save-dev ",
  pnpm: "pnpm add --save-dev ",
  yarn: "yarn add --dev synod@file:",
};

/** Returns advice if Synod comes from a tarball, because CI can install only one that is inside the repository. */
export function formatTarballAdvice(range: string, { folder, repositoryRoot, manager }: InitProject): string[] {
  const [, tarball] = /^file:(.*\.tgz)$/.exec(range) ?? [];
  if (tarball === undefined) return [];
  if (isWithin(resolve(folder, tarball), repositoryRoot))
    return [`CI installs Synod from a file, so commit it: git add --force ${tarball}`];
  const name = basename(tarball);
  return [
    `CI cannot install Synod from ${tarball}, which is outside the project.`,
    "Copy that file into this folder, then run:",
    `  ${ADD_COMMANDS[manager.name]}./${name}`,
    `  git add --force ${name}`,
  ];
}
