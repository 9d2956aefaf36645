// Files around the length of V8's longest string.
import { spawnSync } from "node:child_process";
import { appendFileSync, existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readTrace } from "../../src/modelling/trace/trace-file.ts";
import { temporaryFolder } from "../support/folder.ts";

const folder = temporaryFolder("large-traces");
const HEAVY = join(import.meta.dirname, "../fixtures/heavy.ts");
const CLI = join(import.meta.dirname, "../../dist/cli.cjs");
const timeout = 600_000;

// A process of its own frees the gigabytes that it takes.
const synod = (...args: readonly string[]) =>
  spawnSync(process.execPath, [CLI, ...args], { cwd: folder, encoding: "utf8" });

test("a violation is reported and merged even if its trace is too large to write", { timeout }, () => {
  const sizes = ["--set", "visits=46", "--set", "size=1000000"];
  const checked = synod("check", HEAVY, ...sizes, "--save", "--shard", "1/1", "--reporter", "text,github");
  expect(checked.stderr).toContain("heavy.short.json is not written: it exceeds the limit of 536,870,888 characters");
  const merged = synod("merge", "reports/shard-1-of-1.json");
  for (const { status, stdout } of [checked, merged])
    expect([status, stdout]).toEqual([1, expect.stringContaining("violated after 91 steps")]);
  expect(existsSync(join(folder, "reports/traces/heavy.short.json"))).toBe(false);
});

test("the limit of a trace counts characters, and not bytes", { timeout }, () => {
  const path = join(folder, "wide.json");
  const start = '{"formatVersion":2,"model":"m","property":"p","parameters":{},"initial":0,"steps":[],"start":"';
  writeFileSync(path, start);
  for (let part = 0; part < 18; part++) appendFileSync(path, "語".repeat(10_000_000));
  appendFileSync(path, '"}');
  expect(readTrace(path).start).toHaveLength(180_000_000);
  rmSync(path);
});
