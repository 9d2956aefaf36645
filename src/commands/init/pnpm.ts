/**
 * Adapts `synod init` to pnpm. Since version 11, pnpm fails an install until the project has allowed or denied the
 * install script of each dependency. Synod's dependency esbuild has such a script, and works without it.
 */
import { join, relative } from "node:path";
import { findFilesAbove } from "../../base/files-above.ts";
import type { PackageManager } from "../../base/package-manager.ts";
import { readTextFile, readTextIfExists } from "../../base/read-text.ts";

const SETTINGS_FILE = "pnpm-workspace.yaml";

/** Returns the major version of pnpm that the project declares, or else the one that last installed, or else 10. */
export function findPnpmVersion({ version, root }: PackageManager): number {
  const installed = /packageManager\W+pnpm@(\d+)/.exec(readTextIfExists(join(root, "node_modules/.modules.yaml")))?.[1];
  return Number.parseInt(version ?? installed ?? "10", 10);
}

/**
 * Returns whether pnpm demands that the script is allowed or denied. An older version must not get the settings file:
 * pnpm 9 takes it for the definition of a workspace, and rejects it.
 */
const needsDecision = (manager: PackageManager) => manager.name === "pnpm" && findPnpmVersion(manager) >= 11;

/** Returns the settings file that denies the script, unless it would replace or hide the project's own settings. */
export function buildPnpmSettings(folder: string, manager: PackageManager) {
  const [existing] = findFilesAbove(folder, SETTINGS_FILE);
  if (!needsDecision(manager) || existing !== undefined) return [];
  return [{ path: SETTINGS_FILE, text: "allowBuilds:\n  esbuild: false\n" }];
}

/** Returns advice for the user if the project's existing settings neither allow nor deny the script. */
export function findPnpmRemark(folder: string, manager: PackageManager): string | undefined {
  const [path] = findFilesAbove(folder, SETTINGS_FILE);
  if (!needsDecision(manager) || path === undefined) return undefined;
  const decision = /\besbuild["']?: +(?:true|false)\b|^strictDepBuilds: +false|^dangerouslyAllowAllBuilds: +true/m;
  if (decision.test(readTextFile(path).replaceAll(/#.*/g, ""))) return undefined;
  return `Add "esbuild: false" under "allowBuilds" in ${relative(folder, path)}, or pnpm install fails.`;
}
