/** Adapts the GitHub workflow in `starter/`, which is written for npm and Vitest at the root of a repository. */
import { existsSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import type { PackageManager } from "../../base/package-manager.ts";
import { textIn } from "../../base/text-in.ts";
import { pnpmVersion } from "./pnpm.ts";
import { starterText } from "./starters.ts";

export const WORKFLOW = ".github/workflows/synod.yml";

/** The prefix that runs an installed executable, and never downloads a package of the same name. */
export const strictExec = ({ name, exec }: PackageManager): string => (name === "npm" ? "npx --no-install" : exec);

/** `top` is the root of the repository. The workflow has the step for tests only with their command. */
export function workflowText(folder: string, top: string, manager: PackageManager, test: string | undefined): string {
  const pathTo = (to: string, from = top) => relative(from, to).replaceAll(sep, "/");
  const [project, root] = [pathTo(folder), pathTo(manager.root)];
  const isModern = isModernYarn(manager);
  const install = {
    npm: "npm ci",
    pnpm: "pnpm install --frozen-lockfile",
    yarn: isModern ? "yarn install --immutable" : "yarn install --frozen-lockfile",
  };
  const lockFile = root === "" ? "" : `          cache-dependency-path: ${scalar(`${root}/${manager.lockFile}`)}\n`;
  // setup-node asks Yarn for its cache directory, but modern Yarn is only available after it.
  const cache = isModern ? "      - run: corepack enable\n" : `          cache: ${manager.name}\n${lockFile}`;
  // npm links a workspace's executables only at its root, and modern Yarn may have no node_modules at all.
  const bin = posix.join(manager.name === "npm" ? pathTo(manager.root, folder) : "", "node_modules/.bin/synod");
  const inRoot = root === project ? "" : `\n        working-directory: ${scalar(root || ".")}`;
  const defaults = project === "" ? "" : `    defaults:\n      run:\n        working-directory: ${scalar(project)}\n`;
  const edits: readonly (readonly [RegExp, (found: string) => string])[] = [
    [/^ {4}steps:/m, (steps) => defaults + steps],
    [/^ +- uses: actions\/setup-node/m, (step) => (manager.name === "pnpm" ? pnpmSetup(manager, root) : "") + step],
    [/^ +cache: npm\n/m, () => cache],
    [/npm ci/, () => install[manager.name] + inRoot],
    [/(timeout \w+) node_modules\S+/, (found) => checkCommand(found, isModern, bin)],
    [/^.*vitest run\n.*\n/m, (step) => (test === undefined ? "" : step.replace(/npx.*/, test))],
    [/npx --no-install(?= tsc)/g, () => strictExec(manager)],
    [/npx(?= synod replay)/, () => manager.exec],
    // Actions ignore the working directory.
    [/(?<=path: )reports\/.*/g, (path) => scalar(posix.join(project, path))],
  ];
  // Git may have checked the file out with Windows line endings.
  const template = starterText(WORKFLOW).replaceAll("\r\n", "\n");
  return edits.reduce((text, [pattern, edit]) => text.replace(pattern, edit), template);
}

/** `timeout` must start Synod directly, so that Synod can write its results when it is interrupted. */
function checkCommand(template: string, isModern: boolean, bin: string): string {
  const timeout = template.replace(/ \S+$/, "");
  return isModern ? `yarn exec ${timeout} synod` : `${timeout} ${bin}`;
}

function isModernYarn({ name, version, root }: PackageManager): boolean {
  if (name !== "yarn") return false;
  if (version !== undefined) return !version.startsWith("1.");
  return existsSync(join(root, ".yarnrc.yml")) || /^__metadata:/m.test(textOrNothing(join(root, "yarn.lock")));
}

/** The action reads the version from the `packageManager` field, and refuses a second one. */
function pnpmSetup(manager: PackageManager, rootInRepository: string): string {
  const step = "      - uses: pnpm/action-setup@v6\n";
  const stepWith = (input: string) => `${step}        with:\n          ${input}\n`;
  if (manager.version !== undefined)
    return rootInRepository === ""
      ? step
      : stepWith(`package_json_file: ${scalar(`${rootInRepository}/package.json`)}`);
  return stepWith(`version: ${pnpmVersion(manager)}`);
}

/** Quotes a path unless YAML takes it literally. */
const scalar = (path: string) => (/^[\w.][\w./*@-]*$/.test(path) ? path : JSON.stringify(path));

const textOrNothing = (path: string) => (existsSync(path) ? textIn(path) : "");
