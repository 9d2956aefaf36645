// Comparing with a revision in every command and project layout, and when the comparison cannot be made.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { type Files, gitProject } from "../../../support/git-project.ts";
import { copyRepository } from "../../../support/repository.ts";
import { ended, watching } from "../../../support/started.ts";
import { broken, CHECK, causeIn, expectPlainTrace, IMPORT, MODEL, modelWith, RIGHT, WRONG } from "./broken-counter.ts";

const TRACE = ["reports/traces/counter.small.json", "./counter.js"];

test("simulate, replay, explain and shrink compare too", async () => {
  const { hash, cause, synod } = broken();
  expect((await synod(["simulate", "./counter.js", "--seed", "1", "--runs", "1"])).stdout).toContain(cause);
  const trace = TRACE.with(0, "reports/traces/counter.small.random.json");
  for (const command of ["replay", "explain", "shrink"])
    expect((await synod([command, ...trace])).stdout).toContain(cause);
  expect((await synod(["explain", ...trace, "--format", "html"])).stdout).toContain(`HEAD (${hash})`);
});

test("--against finds a bug that is already committed", async () => {
  const { hash, commit, synod } = broken();
  commit();
  expect((await synod([...CHECK, "--against", "HEAD~1"])).stdout).toContain(causeIn(`HEAD~1 (${hash})`));
  expectPlainTrace(await synod(["replay", ...TRACE, "--against", "main"]), "main: the same trace fails there too");
});

test("HEAD is not blamed for a failure that it has too", async () => {
  const { synod } = broken({ "next.js": WRONG.replace("7", "9") });
  expectPlainTrace(await synod(CHECK));
});

test("the revision is not run if the check passes, or if the model has not changed", async () => {
  const logging = 'import { appendFileSync } from "node:fs";\nappendFileSync(process.env.LOADS, import.meta.url);\n';
  const { folder, write, commit, synod } = gitProject({ "counter.js": MODEL, "next.js": logging + WRONG, "a.js": "" });
  const env = { LOADS: join(folder, "../loads") };
  commit();
  write({ "a.js": "// changed" });
  expectPlainTrace(await synod(CHECK, env));
  expect(readFileSync(env.LOADS, "utf8")).not.toContain("synod-revision");
  rmSync(env.LOADS);
  write({ "next.js": logging + RIGHT });
  expect(await synod([...CHECK, "--against", "HEAD"], env)).toMatchObject({ code: 0, stderr: "" });
  expect(readFileSync(env.LOADS, "utf8")).not.toContain("synod-revision");
});

test("without git, a commit or a repository, only an explicit --against is worth a warning", async () => {
  const { folder, synod } = gitProject({ "counter.js": MODEL, "next.js": WRONG });
  const against = [...CHECK, "--against", "HEAD"];
  expectPlainTrace(await synod(CHECK));
  expectPlainTrace(await synod(against), "HEAD: the repository has no such commit");
  expectPlainTrace(await synod(against, { PATH: folder }), "HEAD: git is not installed");
  rmSync(join(folder, ".git"), { recursive: true });
  expectPlainTrace(await synod(against), "HEAD: the model is not in a git repository");
});

const UNUSABLE: readonly (readonly [problem: string, committed: Files, changed?: Files])[] = [
  ["its code exits the process", { "next.js": `process.exit(0);\n${RIGHT}` }],
  ["cannot load counter.js: no luck", { "next.js": `throw new Error("no luck");\n${RIGHT}` }],
  ["it has no model counter", { "counter.js": MODEL.replace('name: "counter"', 'name: "other"') }],
  ["it has no file counter.js", { ".gitignore": "node_modules\nreports\ncounter.js\n" }],
  [
    "counter has different nodes or variables in that revision",
    { "counter.js": MODEL.replace("{ n: 0 }", "{ n: 0, m: 0 }") },
  ],
  [
    "counter has no parameter size",
    {},
    { "counter.js": modelWith(IMPORT, 'parameters: { size: integer({ default: 1, min: 1, about: "size" }) }') },
  ],
  ["it did not load within 15 s", { "next.js": `for (;;);\n${RIGHT}` }],
  ["it did not run the trace within 15 s", { "next.js": "export const next = () => { for (;;); };" }],
];

for (const [problem, committed, changed] of UNUSABLE)
  test(`the trace is shown as it is, with the warning: ${problem}`, async () => {
    const { temporary, synod } = broken(committed, changed);
    expectPlainTrace(await synod([...CHECK, "--against", "HEAD", "--time", "1s"]), `HEAD: ${problem}`);
    expect(readdirSync(temporary)).toEqual([]);
  });

test("a file that was renamed is compared with its old version", async () => {
  const { folder, cause, synod } = broken();
  renameSync(join(folder, "counter.js"), join(folder, "renamed.js"));
  expect((await synod(["check", "./renamed.js"])).stdout).toContain(cause);
});

test("the revision may import files that the model no longer does", async () => {
  const { cause, synod } = broken({ "next.js": 'export * from "./far/away.js";', "far/away.js": RIGHT });
  expect((await synod(CHECK)).stdout).toContain(cause);
});

test("in a monorepo, workspace packages come from the revision, and what git ignores is shared", async () => {
  const imports = 'import { next } from "@my/next"; import "installed"; import "./generated/table.js";';
  const { write, link, commit, synod } = gitProject({
    ".gitignore": "node_modules\nreports\ngenerated\n",
    "packages/model/package.json": '{ "type": "module", "synod": { "models": "./counter.js" } }',
    "packages/model/counter.js": modelWith(imports),
    "packages/model/generated/table.js": "",
    "packages/model/node_modules/installed/index.js": "",
    "packages/next/package.json": '{ "type": "module", "exports": "./next.js" }',
    "packages/next/next.js": RIGHT,
  });
  link("node_modules/@my/next", "../../packages/next");
  const hash = commit();
  write({ "packages/next/next.js": WRONG });
  expect((await synod(["check"], { cwd: "packages/model" })).stdout).toContain(causeIn(`HEAD (${hash})`));
});

for (const type of ["module", "commonjs"])
  test(`the paths of tsconfig.json lead to the revision's files, with type ${type}`, async () => {
    const tsconfig = (folder: string) => `{ "compilerOptions": { "paths": { "~/*": ["../${folder}/*"] } } }`;
    const { folder, temporary, write, commit, synod } = gitProject({
      "package.json": `{ "type": "${type}" }`,
      "tsconfig.json": '{ "extends": "./settings/base.json" }',
      "settings/base.json": tsconfig("old"),
      "models/counter.ts": modelWith('import { next } from "~/next";'),
      "old/next.ts": RIGHT,
    });
    const hash = commit();
    rmSync(join(folder, "old"), { recursive: true });
    write({ "settings/base.json": tsconfig("new"), "new/next.ts": WRONG });
    const { stdout, stderr } = await synod(["check", "./models/counter.ts", "--against", hash]);
    expect(stderr).toBe("");
    expect(stdout).toContain(causeIn(hash));
    expect(readdirSync(temporary)).toEqual([]);
  });

test("worker threads and shards keep the cause, and a new configuration has none", async () => {
  const withAll = (...names: string[]) => ({
    "counter.js": modelWith(IMPORT, `configurations: ${JSON.stringify(names.map((name) => ({ name, about: name })))}`),
  });
  const { cause, synod } = broken(withAll("a", "b"), withAll("a", "b", "c"));
  const options = ["--workers", "2", "--shard", "1/1", "--against", "HEAD", "--verbose"];
  const { stdout, stderr } = await synod([...CHECK, ...options]);
  expect(stderr).toBe("warning: cannot compare with HEAD: it has no configuration counter/c\n");
  for (const report of [stdout, (await synod(["merge", "reports/shard-*.json", "--verbose"])).stdout]) {
    const failures = report.split("✗ small  ").slice(1);
    const hasCause = Object.fromEntries(failures.map((text) => [text.split(" ")[0], text.includes(cause)]));
    expect(hasCause).toEqual({ "counter/a": true, "counter/b": true, "counter/c": false });
  }
});

test("--watch compares with the latest commit", async () => {
  const { folder, write, commit } = gitProject({ "counter.js": MODEL, "next.js": RIGHT });
  commit();
  const synod = watching(folder, [...CHECK, "--watch"]);
  onTestFinished(() => void synod.child.kill());
  await synod.until("watching");
  write({ "notes.md": "" });
  const hash = commit();
  write({ "next.js": WRONG });
  expect(await synod.until("watching")).toContain(causeIn(`HEAD (${hash})`));
});

test("a signal ends a revision that hangs, and removes its copy", async () => {
  const hanging = 'import fs from "node:fs";\nfs.writeFileSync(process.env.PID, String(process.pid));\nfor (;;);\n';
  const { folder, temporary, start } = broken({ "next.js": hanging + RIGHT });
  const PID = join(folder, "../pid");
  const child = start(CHECK, { PID });
  const end = ended(child);
  while (!existsSync(PID) || statSync(PID).size === 0) await setTimeout(20);
  child.kill("SIGTERM");
  expect(await end).toMatchObject({ code: 143, stdout: expect.stringContaining("violated after 3 steps") });
  expect(readdirSync(temporary)).toEqual([]);
  expect(() => process.kill(Number(readFileSync(PID, "utf8")), 0)).toThrow("ESRCH");
});

test.each(["SIGKILL", "SIGHUP"] as const)("%s leaves no process of a revision that hangs", async (signal) => {
  // The revision starts a process too. Each holds the socket open, since a dead process may linger as a zombie.
  const hold = 'require("node:net").connect(process.env.SOCKET)';
  const hanging = `import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
await once(connect(process.env.SOCKET), "connect");
spawn(process.execPath, ["-e", '${hold}']);
for (;;);
`;
  const { folder, temporary, start } = broken({ "next.js": hanging + RIGHT });
  const SOCKET = join(folder, "../socket");
  const open = new Set<Socket>();
  const server = createServer((socket) => open.add(socket.resume().on("close", () => open.delete(socket))));
  onTestFinished(() => void server.close());
  server.listen(SOCKET);
  const child = start(CHECK, { SOCKET });
  await expect.poll(() => open.size).toBe(2);
  child.kill(signal);
  await expect.poll(() => [open.size, readdirSync(temporary)]).toEqual([0, []]);
});

test("the copy is removed even if the command is killed", async () => {
  const hanging = modelWith("const next = () => { for (;;); };").replace('"counter"', '"hanging"');
  const { temporary, cause, start } = broken({ "hanging.js": hanging });
  // Without --verbose, the trace would wait for the other model.
  const child = start([...CHECK, "./hanging.js", "--workers", "1", "--verbose"]);
  onTestFinished(() => void child.kill("SIGKILL"));
  const end = ended(child);
  let printed = "";
  child.stdout.on("data", (text) => (printed += text));
  await expect.poll(() => printed).toContain(cause);
  expect(readdirSync(temporary)).not.toEqual([]);
  child.kill("SIGKILL");
  expect(await end).toMatchObject({ code: null });
  while (readdirSync(temporary).length > 0) await setTimeout(20);
});

test("in Synod's own repository, a bundled model is compared with its source", () => {
  const { folder, write, commit } = gitProject();
  rmSync(join(folder, "node_modules"), { recursive: true });
  copyRepository(folder);
  write({ ".gitignore": "node_modules\ndist\nreports\n" });
  const hash = commit();
  const file = "models/two-phase-commit/protocol.ts";
  write({ [file]: readFileSync(join(folder, file), "utf8").replace("tm.prepared.size === rms", "true") });
  const { stdout } = spawnSync("npm", ["run", "check", "--", "two-phase-commit/"], { cwd: folder, encoding: "utf8" });
  expect(stdout).toContain(`step 1 is the cause; compared with HEAD (${hash}):`);
});
