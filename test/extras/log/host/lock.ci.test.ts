// A directory stays locked for as long as the process that locked it is alive.
import { spawn } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lock } from "../../../../extras/log/host/lock.ts";
import { temporaryFolder } from "../../../support/folder.ts";

const folder = temporaryFolder("lock");

test("only one holder can lock a directory at a time", async () => {
  const first = await lock(folder);
  await expect(lock(folder)).rejects.toThrow(`another process uses the folder ${folder}`);
  first.close();
  const all = await Promise.allSettled([1, 2, 3].map(() => lock(folder)));
  const locks = all.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  expect(locks.length).toBeLessThan(2);
  for (const each of locks) each.close();
  (await lock(folder)).close();
  expect(readdirSync(folder)).toEqual([]);
});

test("a killed process loses its lock, and a suspended process keeps it", async () => {
  const listen = `net.createServer().listen(${JSON.stringify(join(folder, "lock-left"))}, () => console.log())`;
  const child = spawn(process.execPath, ["-e", listen]);
  await new Promise((resolve) => child.stdout.once("data", resolve));
  child.kill("SIGSTOP");
  await expect(lock(folder)).rejects.toThrow("another process uses");
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
  expect(readdirSync(folder)).toEqual(["lock-left"]);
  (await lock(folder)).close();
  expect(readdirSync(folder)).toEqual([]);
});

test("locks a directory whose path is too long for a socket", async () => {
  const long = join(folder, "long".repeat(50));
  mkdirSync(long);
  const first = await lock(long);
  await expect(lock(long)).rejects.toThrow(`another process uses the folder ${long}`);
  first.close();
  expect(readdirSync(long)).toEqual([]);
});
