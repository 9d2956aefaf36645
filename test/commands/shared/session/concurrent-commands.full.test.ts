// Commands that run in one directory at the same time, or are killed there.
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tryLock } from "../../../../src/commands/shared/session/file-locks.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { gitProject } from "../../../support/git-project.ts";
import { ended } from "../../../support/started.ts";
import { CHECK, modelWith, RIGHT } from "../revision/broken-counter.ts";

const HANGING = modelWith("const next = () => { for (;;); };").replace('"counter"', '"hanging"');
const jumpTo = (value: number) => modelWith(`const next = () => ${value};`);
const NO_SOURCE = { SYNOD_NO_SOURCE: "1" };

test("a check leaves the trace of a running one alone, and takes its name back after a kill", async () => {
  const files = { "counter.js": jumpTo(7), "other.js": jumpTo(9), "hanging.js": HANGING };
  const { folder, start, synod } = gitProject(files);
  const read = (path: string) => readFileSync(join(folder, path), "utf8");
  const usual = "reports/traces/counter.small.json";
  // Without --verbose, the trace would wait for the other model.
  const first = start([...CHECK, "./hanging.js", "--workers", "1", "--verbose"], NO_SOURCE);
  onTestFinished(() => void first.kill("SIGKILL"));
  let printed = "";
  first.stdout.on("data", (text) => (printed += text));
  await expect.poll(() => printed).toContain(`replay ${usual}`);

  const { stdout } = await synod(["check", "./other.js"], NO_SOURCE);
  const [, own] = /replay (reports\/traces\/counter\.small\.\w+)\.json/.exec(stdout) ?? [];
  expect(read(usual)).toContain("n is 7");
  for (const extension of ["json", "html"]) expect(read(`${own}.${extension}`)).toContain("n is 9");

  first.kill("SIGKILL");
  await ended(first);
  expect((await synod(["check", "./other.js"], NO_SOURCE)).stdout).toContain(`replay ${usual}`);
  expect(readdirSync(join(folder, "reports/traces")).filter((name) => !/\.(json|html)$/.test(name))).toEqual([]);
});

const shared = temporaryFolder("shared");

test("a trace belongs to another command if it was written after this one began", () => {
  const path = join(shared, "trace.json");
  writeFileSync(path, "");
  utimesSync(path, 1000, 1000);
  expect([999_000, 1_001_000].map((startedAt) => tryLock(path, startedAt))).toEqual([false, true]);
});

test("a check removes the half-written files of killed commands, and no others", async () => {
  const { pid: gone } = spawnSync("true");
  const kept = [`check.json.${process.pid}.1.tmp`, `notes.${gone}.1.tmp`];
  const abandoned = [`reports/check.html.${gone}.1.tmp`, `reports/traces/a.json.${gone}.1.tmp`];
  const drafts = [...kept.map((name) => `reports/${name}`), ...abandoned].map((path) => [path, "{"]);
  const { folder, synod } = gitProject({ "counter.js": modelWith(RIGHT), ...Object.fromEntries(drafts) });
  expect((await synod(CHECK)).code).toBe(0);
  expect(readdirSync(join(folder, "reports"), { recursive: true }).sort()).toEqual([...kept, "traces"]);
});
