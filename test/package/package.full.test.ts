// The package with other versions of Node, npm, TypeScript, Vitest and fast-check, which these tests download.
import { existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { beforeAll, expect, test } from "vitest";
import {
  expectTypedMatchers,
  packAndInstall,
  QUIETLY,
  root,
  run,
  tarball,
  temp,
  testOfRuns,
} from "../support/consumer.ts";

/** Allows time for npm downloads. Installing from a repository fetches all of Synod's build dependencies. */
const LONG = { timeout: 600_000 };

beforeAll(packAndInstall, LONG.timeout);

test("both starters and all entry points compile in a CommonJS project with TypeScript 5", LONG, async () => {
  const project = mkdtempSync(join(temp, "commonjs-"));
  const compilerOptions = { module: "commonjs", target: "es2021", strict: true, skipLibCheck: true };
  const entries = ["models", "models/raft", "properties", "host", "log", "services", "fast-check"];
  const imports = entries.map((entry, at) => `export * as entry${at} from "synod/${entry}";\n`);
  writeFileSync(join(project, "package.json"), JSON.stringify({ private: true }));
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  writeFileSync(join(project, "entries.ts"), imports.join(""));
  await run("npm", ["install", "--save-dev", tarball, "typescript@5", "vitest@4", ...QUIETLY], project);
  const bin = (name: string, ...args: string[]) => run(join(project, "node_modules/.bin", name), args, project);
  await bin("synod", "init");
  await bin("synod", "init", "--services");
  expect(await bin("tsc", "--noEmit")).toBe("");
});

/** Pinned to a known version rather than the latest. */
const VITEST_5 = "5.1.2";

test("the matchers are typed in a consumer project with Vitest 5", LONG, async () => {
  const tools = join(temp, "vitest-5");
  await run("npm", ["install", `vitest@${VITEST_5}`, "--prefix", tools, ...QUIETLY], temp);
  await expectTypedMatchers(tools);
});

/** The environment without the variables that npm sets for this project when it runs the tests. */
const strangers = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^npm_(?:package|lifecycle|config_local_prefix)/.test(name)),
);

/** Installs a package for this test and returns its bin directory. */
async function binOf(name: string, version: string): Promise<string> {
  const folder = join(temp, `${name}-${version}`);
  if (!existsSync(folder)) await run("npm", ["install", `${name}@${version}`, "--prefix", folder, ...QUIETLY], temp);
  return join(folder, "node_modules/.bin");
}

/** The `node` package would fetch this one in an install script, which npm may not run. */
const NODE = `node-${process.platform}-${process.arch}`;

/** Creates a repository with the current files needed to build the package. Other tests write into test/. */
async function repository(): Promise<string> {
  const path = join(temp, "synod.git");
  const git = (...args: string[]) => run("git", ["--git-dir", path, "--work-tree", root, ...args], root);
  if (existsSync(path)) return path;
  await git("init", "--quiet");
  await git("add", "--", ".", ":!test");
  await git("-c", "user.name=Synod", "-c", "user.email=synod@localhost", "commit", "--quiet", "--message", "All");
  return path;
}

test("the README's commands create a project that passes its checks", LONG, async () => {
  const clone = join(mkdtempSync(join(temp, "readme-")), "synod");
  await run("git", ["clone", "--quiet", await repository(), clone], temp);
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
  const readme = readFileSync(join(root, "README.md"), "utf8");
  const section = readme.slice(readme.indexOf("## Start a project"), readme.indexOf("### Add an invariant"));
  const script = [...section.matchAll(/```sh\n(.*?)```/gs)].map(([, commands]) => commands).join("");
  const author = { GIT_AUTHOR_NAME: "Synod", GIT_COMMITTER_NAME: "Synod", EMAIL: "synod@localhost" };
  const printed = await run("sh", ["-ec", script], clone, { ...strangers, ...author });
  expect(stripVTControlCharacters(printed)).toContain("PASS  no violation in 8 exhaustive searches");
  expect(await run("git", ["ls-files"], join(clone, "../my-paxos"))).toMatch(/^synod-.*\.tgz$/m);
});

const typescript = `typescript@${JSON.parse(readFileSync(join(root, "node_modules/typescript/package.json"), "utf8")).version}`;
const own = process.versions.node;

type Project = readonly [source: string, node: string, npm: string, vitest: string, fastCheck: string];

/** Versions of npm, Vitest and fast-check: the oldest that Synod supports, and the latest. */
const OLDER = ["11", "4", "4"] as const;
const NEWER = ["12", "5", "5"] as const;
const ALL: readonly Project[] = [
  ["tarball", "26", ...OLDER],
  ["tarball", "26", ...NEWER],
  // When installing from a repository, npm installs the build dependencies and builds Synod again.
  ["git URL", "26", ...NEWER],
];

test.each(ALL)(
  "from an empty directory to a passing test: %s, Node %s, npm %s, Vitest %s, fast-check %s",
  LONG,
  async (source, version, npm, vitest, fastCheck) => {
    const folder = mkdtempSync(join(temp, "empty-"));
    const bins = [version === own ? dirname(process.execPath) : await binOf(NODE, version)];
    if (npm !== "") bins.unshift(await binOf("npm", npm));
    const PATH = [...bins, process.env.PATH].join(delimiter);
    const type = async (line: string) => {
      const [command = "", ...args] = line.split(" ");
      return stripVTControlCharacters(await run(command, args, folder, { ...strangers, PATH }));
    };
    expect(await type("node --version")).toMatch(new RegExp(`^v${version}\\b`));
    expect(await type("npm --version")).toMatch(new RegExp(`^${npm}`));
    await type("npm init -y");
    if (source === "git URL" && npm === "12") await type("npm config set --location=project allow-git=root");
    const synodFrom = source === "tarball" ? tarball : `git+file://${await repository()}`;
    const tools = [typescript, `fast-check@${fastCheck}`, ...(vitest === "5" ? ["vitest@5"] : [])];
    await type(`npm install --save-dev ${[synodFrom, ...tools, ...QUIETLY].join(" ")}`);
    await type("npx synod init");
    await type(`npm install ${QUIETLY.join(" ")}`);
    writeFileSync(join(folder, "runs.test.ts"), testOfRuns());
    expect(await type("npx tsc --noEmit")).toBe("");
    expect(await type("npm run check")).toMatch(/2 exhaustive searches {3}213 states,/);
    expect(await type("npm test")).toContain("2 passed (2)");
    writeFileSync(join(folder, "foil.mjs"), 'export { primaryBackup } from "synod/models/primary-backup";\n');
    const simulate = "npx synod simulate foil.mjs --set backups=1 --seed 1 --shrink-time 0";
    await expect(type(simulate)).rejects.toThrow("✗ agreement");
    const shrink = "npx synod shrink reports/traces/primary-backup.agreement.random.json foil.mjs";
    await expect(type(shrink)).rejects.toThrow("violated after 6 steps");

    await type("npm pkg delete synod");
    await type("npx synod init --paxos");
    expect(await type("npx synod check paxos/burst --strict")).toContain("✓ paxos/burst  no violation");
    const broken = "npx synod simulate paxos/duel --set quorum=1 --property agreement --seed 1 --shrink-time 0";
    await expect(type(broken)).rejects.toThrow("✗ agreement");
    await expect(type("npx synod shrink reports/traces/paxos.duel.agreement.random.json")).rejects.toThrow("down from");
  },
);
