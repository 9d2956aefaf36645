// Runs the examples from docs/extras/replicated-log.md as separate processes.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { bundled } from "../../support/bundled.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { page, writeExamples } from "./guide-examples.ts";

const folder = temporaryFolder("docs", IN_REPOSITORY);
const servers: ChildProcess[] = [];
afterAll(() => {
  for (const each of servers) each.kill("SIGKILL");
});

const programOf = (name: string) => bundled(pathToFileURL(join(folder, name)), folder, [/^synod/]);

test("servers started from any directory sell a seat once, change membership and write valid journals", async () => {
  await writeExamples(folder);
  const server = await programOf("server.ts");
  for (const self of ["0", "1", "2", "3"])
    servers.push(spawn(process.execPath, [server, self, "--create"], { stdio: "inherit" }));
  const { stdout } = await promisify(execFile)(process.execPath, ["--import", "tsx", "client.ts"], { cwd: folder });
  expect(stdout).toBe("Ada Ada 1\n");
  const [, changeOfMembers] = /`(await client\.members\(.*\))`/.exec(page) ?? [];
  expect(changeOfMembers).toBeDefined();
  const client = readFileSync(join(folder, "client.ts"), "utf8");
  writeFileSync(join(folder, "members.ts"), client.replace(/^console\.log.*/m, `${changeOfMembers};`));
  await promisify(execFile)(process.execPath, [await programOf("members.ts")], { cwd: folder });
  for (const each of servers) {
    const ended = new Promise((resolve) => each.once("exit", resolve));
    each.kill("SIGTERM");
    await ended;
  }
  const { text, code } = await run(folder, [
    "follow",
    "seats.ts",
    ...[0, 1, 2, 3].map((self) => `data/${self}/journal.ndjson`),
  ]);
  expect(text).toMatch(/^✓ data\/0\/journal.ndjson and 3 more\n {4}all \d+ lines are steps of replicated-log\n/);
  expect(code).toBe(0);
});
