// If a project has no models, the CLI refuses to check the bundled ones instead, which say nothing about it.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { run } from "../../../support/run-cli.ts";

const lock = join(import.meta.dirname, "../../../fixtures/lock.ts");
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "synod-borrowed-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Returns the output of a command that is interrupted before its first search. */
async function beginningOf(...args: string[]): Promise<string> {
  return (await run(folder, args, { signal: AbortSignal.abort("SIGINT") })).stdout;
}

test.each(["check", "check --quiet --shard 1/2", "simulate"])(
  "`synod %s` reports that the project has no models and explains how to add one",
  async (command) => {
    const { code, stderr } = await run(folder, command.split(" "), { signal: AbortSignal.timeout(5000) });
    expect(stderr).toMatch(/SYN005: this project has no models\n.*`npx synod init`/);
    expect(code).toBe(2);
  },
);

test("checks explicitly named models, and projects with models", async () => {
  expect((await run(folder, ["check", "consensus"])).code).toBe(0);
  expect(await beginningOf("check", lock)).toMatch(/^INTERRUPTED {2}3 not checked /);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ synod: { models: lock } }));
  expect(await beginningOf("check")).toMatch(/^INTERRUPTED {2}3 not checked /);
});

test("shows the file of a built-in model in a project that has its own models", async () => {
  writeFileSync(join(folder, "package.json"), JSON.stringify({ synod: { models: lock } }));
  const refused = await run(folder, ["list", "raft"]);
  expect(refused.code).toBe(2);
  const [file] = /\S+raft\.js/.exec(refused.stderr) ?? [];
  expect((await run(folder, ["list", file ?? "no file is named"])).stdout).toContain("vote-not-durable");
});
