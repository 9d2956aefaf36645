/**
 * Runs the CLI on a model that misbehaves, and reads the reports. A test file that imports this must have its own
 * process, because the module creates a temporary directory.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { ended, start } from "../../support/started.ts";

export const careless = "test/fixtures/careless.mjs";

export const folder = temporaryFolder("endings");

export const read = (name: string) => readFileSync(join(folder, name), "utf8");

export const reports = (names = "text,json,junit") => ["--reporter", names, "--out", folder];

export async function expectOneError(way: string, options: readonly string[], message: RegExp): Promise<void> {
  const child = start(["check", careless, ...options, ...reports()], { CARELESS: way });
  const { code, stdout, stderr } = await ended(child);
  expect(code).toBe(2);
  expect(stderr).toMatch(message);
  expect(stdout).toMatch(/a-fine .*c-fine .*1 ended by an error: b-\w+; 2 passed /s);
  expect(read("check.junit.xml")).toContain('errors="1"');
}
