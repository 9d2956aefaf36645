/**
 * Reads a project's package.json for `synod init`, and adds the scripts and dependencies that the new example needs.
 */
import { basename } from "node:path";
import { readJsonFile } from "../../base/read-text.ts";
import { SynodError } from "../../errors.ts";
import { isObject } from "../../modelling/values/value.ts";

export type PackageJson = Readonly<Record<string, unknown>>;

const DEPENDENCY_SECTIONS = ["dependencies", "devDependencies", "peerDependencies", "optionalDependencies"];

/** The placeholder test script from `npm init`, which is treated as missing. */
const PLACEHOLDER_TEST = /^echo .*no test specified/;

/** Returns the text of a minimal package.json, for a directory that has none. */
export function createManifestText(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, "-")
    .replaceAll(/^[._-]+|-+$/g, "");
  return `${JSON.stringify({ name: name || "protocols", private: true, type: "module" }, null, 2)}\n`;
}

/** Throws SYN024 if the text is not a valid package.json. */
export function parseManifest(path: string, text?: string): PackageJson {
  const createInvalidError = (name: string) =>
    new SynodError("cannotRead", `cannot read ${path}: ${name} is not an object`);
  const manifest = readJsonFile(path, text);
  if (!isObject(manifest)) throw createInvalidError("it");
  const broken = ["scripts", "synod", ...DEPENDENCY_SECTIONS].find((section) => !isObject(manifest[section] ?? {}));
  if (broken !== undefined) throw createInvalidError(`"${broken}"`);
  return manifest;
}

function getSection(manifest: PackageJson, section: string): PackageJson {
  const entries = manifest[section];
  return isObject(entries) ? entries : {};
}

export function findScript(manifest: PackageJson, name: string): string | undefined {
  const script = getSection(manifest, "scripts")[name];
  return typeof script === "string" && !PLACEHOLDER_TEST.test(script) ? script : undefined;
}

/** Returns the version range or location of a dependency of any kind. */
export function findDependencyRange(manifest: PackageJson, name: string): string | undefined {
  return DEPENDENCY_SECTIONS.map((section) => getSection(manifest, section)[name]).find(
    (range) => typeof range === "string",
  );
}

export interface ProjectManifest {
  /** The text of the package.json. */
  readonly text: string;
  readonly manifest: PackageJson;
  /** Whether the project uses ES modules, or will once `synod init` has finished. */
  readonly isModule: boolean;
}

interface ManifestAdditions {
  readonly scripts: Readonly<Record<string, string>>;
  readonly models: string;
  readonly tools: Readonly<Record<string, string>>;
}

interface ManifestUpdate {
  readonly text: string;
  /** The names of the new entries, such as `scripts.check`. */
  readonly added: readonly string[];
  /** The entries that kept a different value. */
  readonly kept: readonly string[];
  readonly needsInstall: boolean;
  /** Whether the project lists other models, so that a plain `synod check` leaves out the new one. */
  readonly hasOtherModels: boolean;
}

/** Adds the missing scripts, models and tools to a package.json. */
export function completeManifest(
  { text, manifest, isModule }: ProjectManifest,
  { scripts, models, tools }: ManifestAdditions,
): ManifestUpdate {
  const next: Record<string, unknown> = { ...manifest };
  const added: string[] = [];
  const kept: string[] = [];
  const add = (section: string, key: string, value: string) => {
    const entries = getSection(next, section);
    const existing = entries[key];
    if (existing === undefined || PLACEHOLDER_TEST.test(String(existing))) {
      next[section] = { ...entries, [key]: value };
      added.push(`${section}.${key}`);
    } else if (existing !== value) kept.push(`${section}.${key}: ${JSON.stringify(existing)}`);
  };
  if (isModule && manifest.type !== "module") {
    next.type = "module";
    added.push('"type": "module"');
  }
  for (const [name, script] of Object.entries(scripts)) add("scripts", name, script);
  add("synod", "models", models);
  const missing = Object.entries(tools).filter(
    ([name]) => manifest.name !== name && findDependencyRange(manifest, name) === undefined,
  );
  for (const [name, range] of missing) add("devDependencies", name, range);
  return {
    text: added.length === 0 ? text : formatLikeOriginal(text, next),
    added,
    kept,
    needsInstall: missing.length > 0,
    hasOtherModels: getSection(next, "synod").models !== models,
  };
}

/** Serialises a manifest with the indentation and line endings of the original text. */
function formatLikeOriginal(before: string, manifest: PackageJson): string {
  const indent = /^[{[]\r?\n([ \t]+)/.exec(before)?.[1] ?? "  ";
  const text = `${JSON.stringify(manifest, null, indent)}${before.endsWith("\n") ? "\n" : ""}`;
  return before.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
}
