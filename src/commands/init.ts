/**
 * `synod init`: creates a protocol, a property, a test and a CI workflow, and makes git ignore the reports. It never
 * overwrites a file, and it writes either all of the files or none.
 */
import { existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { filesAbove } from "../base/files-above.ts";
import { jsonIn, textIn } from "../base/text-in.ts";
import { PACKAGE } from "../define/site.ts";
import { isObject } from "../define/value.ts";
import { reasonOf, SynodError } from "../errors.ts";
import { printable } from "../report/parts/layout.ts";
import { TOOL } from "../report/run.ts";
import { writeWhole } from "../trace/trace-file.ts";
import { EXIT } from "./exit.ts";
import { type GitignoreChange, gitignoreChange } from "./gitignore.ts";
import type { Options } from "./options.ts";
import type { Terminal } from "./terminal.ts";

/** The newest versions that run on every Node release Synod supports. */
const TOOLS = { typescript: "^7.0.0", vitest: "^4.1.0" };

const TSCONFIG = "tsconfig.json";
const GITIGNORE = ".gitignore";
const WORKFLOW = ".github/workflows/synod.yml";

/** The files from `starter/` that every project gets, with their descriptions. */
const SETTINGS = {
  [TSCONFIG]: "TypeScript settings for your editor and CI",
  [WORKFLOW]: "runs the checks on every push to GitHub",
};

const PROTOCOL = {
  models: "./protocols/lock.ts",
  files: {
    "protocols/lock.ts": "a protocol with clients and a server",
    "protocols/mutual-exclusion.ts": "an invariant of the protocol",
    "protocols/lock.test.ts": "the same check as a Vitest test",
    ...SETTINGS,
  },
  searched: "check every state of the protocol",
  next: "Then break the marked line in protocols/lock.ts and run the check again to see a counterexample.",
};

const SERVICE = {
  models: "./services/tickets.ts",
  files: {
    "services/shop.ts": "the code of a service, which does not know Synod",
    "services/flows.ts": "its dependencies, modelled by a queue and a database",
    "services/tickets.ts": "the model: processes, faults and properties",
    "services/tickets.test.ts": "the same check as a Vitest test",
    ...SETTINGS,
  },
  searched: "check every state of the service, which has a bug",
  next: "node_modules/synod/docs/extras/services.md explains how to read the trace and fix the bug.",
};

const REPLICATION = {
  models: "./replication/log.ts",
  files: {
    "replication/messages.ts": "the messages of a replicated log",
    "replication/client.ts": "a client that retries",
    "replication/leader.ts": "a leader that takes over and orders requests",
    "replication/replica.ts": "a replica that votes, executes and takes snapshots",
    "replication/log.ts": "the model, with the five guarantees",
    "replication/log.test.ts": "a smaller check as a Vitest test",
    ...SETTINGS,
  },
  searched: "check the five guarantees in every state",
  next: 'Then change a line that is marked "To break" and run the check again to see a counterexample.',
};

function starterFor({ services, replication }: Options) {
  if (services && replication)
    throw new SynodError("unknownOption", "init creates one starter at a time", { hint: "Run it once for each." });
  if (replication) return REPLICATION;
  return services ? SERVICE : PROTOCOL;
}

export async function initCommand({ folder, stdout }: Terminal, options: Options): Promise<number> {
  const { words } = options;
  const { files, models, searched, next } = starterFor(options);
  if (words.length > 0)
    throw new SynodError("unknownOption", "init takes no arguments: it writes to the current folder", {
      hint: "Example: cd my-protocol && npx synod init",
    });
  // A project may use several starters, which share the same workflow.
  const isKept = (path: string) =>
    path in SETTINGS &&
    existsSync(join(folder, path)) &&
    (path === TSCONFIG || textIn(join(folder, path)) === starterText(path));
  const missing = Object.entries(files).filter(([path]) => !isKept(path));
  const paths = missing.map(([path]) => path);
  requireFree(folder, paths);
  const path = join(folder, "package.json");
  const isNew = !existsSync(path);
  const synod = ownRange(folder);
  const text = isNew ? newManifest(folder) : textIn(path);
  const manifest = completed(path, text, models, { synod, ...TOOLS });
  // Without the slash, the rule would also hide existing code in a directory such as src/reports.
  const gitignore = gitignoreChange(join(folder, GITIGNORE), hasCode(folder) ? "/reports/" : "reports/");
  writeAll(folder, paths, gitignore, () => manifest.text !== text && writeWhole(path, manifest.text));
  const rows = [
    ...missing,
    ...(gitignore === undefined ? [] : [[GITIGNORE, gitignore.about]]),
    ...[...(isNew ? ["is new"] : []), ...manifest.changes].map((each) => ["package.json", each]),
  ];
  const width = Math.max(...rows.map(([name = ""]) => name.length));
  const [, tarball] = /^file:(.*\.tgz)$/.exec(synod) ?? [];
  const [git = path] = filesAbove(folder, ".git");
  const top = dirname(git);
  const workflows = join(top, dirname(WORKFLOW));
  const hasOthers = manifest.changes.some((change) => change.startsWith('keeps "synod"'));
  const lines = [
    ...rows.map(([name = "", about = ""]) => `${name.padEnd(width)}  ${printable(about, 200)}`),
    "",
    ...(manifest.changes.some((change) => change.startsWith('gains "dev'))
      ? ["npm install       install the missing dependencies"]
      : []),
    `npx synod check${hasOthers ? ` ${models}` : ""}   ${searched}`,
    "npx vitest run    run the test",
    "",
    next,
    ...(tarball === undefined ? [] : ["", ...adviceOnTarball(tarball, folder, top)]),
    ...(top === folder
      ? []
      : ["", `GitHub reads workflows only from ${workflows}: docs/guides/ci.md explains how to move this one.`]),
  ];
  stdout.write(`${lines.join("\n")}\n`);
  return EXIT.held;
}

/** CI can only install a tarball that is inside the repository. `top` is the repository root. */
function adviceOnTarball(tarball: string, folder: string, top: string): string[] {
  const fromTop = relative(top, resolve(folder, tarball));
  const isInside = fromTop.split(sep)[0] !== ".." && !isAbsolute(fromTop);
  if (isInside) return [`CI installs Synod from a file, so commit it: git add --force ${tarball}`];
  const name = basename(tarball);
  return [
    `CI cannot install Synod from ${tarball}, which is outside the project.`,
    "Copy that file into this folder, then run:",
    `  npm install --save-dev ./${name}`,
    `  git add --force ${name}`,
  ];
}

const starterText = (path: string) => readFileSync(join(PACKAGE, "starter", path), "utf8");

/** Throws SYN032 if any of the paths already exists, even as a dangling symlink. */
function requireFree(folder: string, paths: readonly string[]): void {
  const isThere = (path: string) => {
    try {
      return lstatSync(join(folder, path), { throwIfNoEntry: false }) !== undefined;
    } catch {
      // The write will fail later and report the error.
      return false;
    }
  };
  const names = paths.filter(isThere);
  if (names.length === 0) return;
  throw new SynodError("alreadyThere", `init will not overwrite ${names.join(", ")}`, {
    hint: "Nothing was written. Move these files, or run synod init in another folder.",
  });
}

/** Whether the project may already contain code. */
function hasCode(folder: string): boolean {
  return readdirSync(folder, { withFileTypes: true }).some((entry) =>
    entry.isDirectory() ? !/^(?:\..*|node_modules)$/.test(entry.name) : /\.[jt]sx?$/.test(entry.name),
  );
}

/** Writes the starter files and .gitignore, and reverts them on failure. Throws SYN030. */
function writeAll(
  folder: string,
  paths: readonly string[],
  gitignore: GitignoreChange | undefined,
  last: () => void,
): void {
  const written: string[] = [];
  let changed: GitignoreChange | undefined;
  try {
    for (const path of paths) {
      const file = join(folder, path);
      // `mkdirSync` returns the topmost folder it created, if any.
      written.push(mkdirSync(dirname(file), { recursive: true }) ?? file);
      writeWhole(file, starterText(path));
    }
    gitignore?.write();
    changed = gitignore;
    last();
  } catch (failure) {
    changed?.undo();
    for (const path of written) rmSync(path, { recursive: true, force: true });
    const reason = failure instanceof SynodError ? failure.message : `cannot write in ${folder}: ${reasonOf(failure)}`;
    throw new SynodError("cannotWrite", reason, { hint: "Nothing was written." });
  }
}

/** The placeholder test script from `npm init`, which is treated as missing. */
const NO_TEST = /^echo .*no test specified/;

function newManifest(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, "-")
    .replaceAll(/^[._-]+|-+$/g, "");
  return `${JSON.stringify({ name: name || "protocols", private: true, type: "module" }, null, 2)}\n`;
}

type Section = Readonly<Record<string, unknown>>;

/**
 * Adds the missing scripts, models and tools to a package.json. Returns the new text and a description of the changes,
 * which lists last the entries that kept a different value. Throws SYN024 if the text is not a valid package.json.
 */
function completed(path: string, text: string, models: string, tools: Readonly<Record<string, string>>) {
  const sectionOf = (value: unknown, name: string): Section => {
    if (isObject(value)) return value;
    throw new SynodError("cannotRead", `cannot read ${path}: ${name} is not an object`);
  };
  const manifest = sectionOf(jsonIn(path, text), "it");
  const next: Record<string, unknown> = { ...manifest };
  const added: string[] = [];
  const kept: string[] = [];
  const entriesOf = (section: string) => sectionOf(next[section] ?? {}, `"${section}"`);
  const add = (section: string, key: string, value: string) => {
    const entries = entriesOf(section);
    const there = entries[key];
    const shown = (what: unknown) => `"${section}": { ${JSON.stringify(key)}: ${JSON.stringify(what)} }`;
    if (there === undefined || NO_TEST.test(String(there))) {
      next[section] = { ...entries, [key]: value };
      added.push(`gains ${shown(value)}`);
    } else if (there !== value) kept.push(`keeps ${shown(there)}`);
  };
  const { test = "echo no test specified" } = entriesOf("scripts");
  // npm creates CommonJS projects by default, and in those the new tsconfig.json does not allow `import`.
  if (!hasCode(dirname(path)) && manifest.type !== "module" && NO_TEST.test(String(test))) {
    next.type = "module";
    added.push('gains "type": "module"');
  }
  add("scripts", "check", "synod check");
  add("scripts", "test", "vitest run");
  add("synod", "models", models);
  const sections = ["dependencies", "devDependencies", "peerDependencies", "optionalDependencies"];
  for (const [name, version] of Object.entries(tools))
    if (manifest.name !== name && !sections.some((section) => name in entriesOf(section)))
      add("devDependencies", name, version);
  return { text: added.length === 0 ? text : withStyleOf(text, next), changes: [...added, ...kept] };
}

/** Serialises a manifest with the indentation and line endings of the original text. */
function withStyleOf(before: string, manifest: Section): string {
  const indent = /^[{[]\r?\n([ \t]+)/.exec(before)?.[1] ?? "  ";
  const text = `${JSON.stringify(manifest, null, indent)}${before.endsWith("\n") ? "\n" : ""}`;
  return before.includes("\r\n") ? text.replaceAll("\n", "\r\n") : text;
}

/** Matches the URL of a package tarball in a registry. */
const FROM_REGISTRY = /^https?:.*\/-\/[^/]+\.tgz$/;

/**
 * Returns the dependency specifier for this copy of Synod: `^1.2.3` if it came from a registry, and otherwise the
 * location npm installed it from.
 */
function ownRange(folder: string): string {
  const fileRange = (path: string) => `file:${relative(realpathSync(folder), path).split(sep).join("/")}`;
  const modules = dirname(PACKAGE);
  const lock = join(modules, ".package-lock.json");
  if (!existsSync(lock)) return fileRange(PACKAGE);
  const { packages } = JSON.parse(textIn(lock)) as { packages?: Record<string, { resolved?: string }> };
  const { resolved } = packages?.["node_modules/synod"] ?? {};
  if (resolved === undefined || FROM_REGISTRY.test(resolved)) return `^${TOOL.replace("synod ", "")}`;
  const [, path] = /^file:(.*)$/.exec(resolved) ?? [];
  return path === undefined ? resolved : fileRange(resolve(dirname(modules), path));
}
