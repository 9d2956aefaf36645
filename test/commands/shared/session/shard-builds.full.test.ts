// A shard file identifies the build that wrote it by its sources, so that builds on different machines agree.
import { execFileSync, spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { copyRepository } from "../../../support/repository.ts";
import { ended, root } from "../../../support/started.ts";

const temp = temporaryFolder("shard-builds");
const copy = temporaryFolder("other-build");

const SIMULATE = ["simulate", "two-phase-commit/", "--seed", "1", "--runs", "300", "--workers", "1", "--shard"];
const MERGE = ["merge", "reports/simulate-shard-1-of-2.json", "reports/simulate-shard-2-of-2.json"];

const synodIn = (build: string, args: readonly string[]) =>
  ended(spawn(process.execPath, [join(build, "dist/cli.cjs"), ...args], { cwd: temp }));

test("shards of two builds merge only if the builds have the same sources", async () => {
  copyRepository(copy);
  const mergedAfter = async (file: string, edit: (text: string) => string) => {
    writeFileSync(join(copy, file), edit(readFileSync(join(copy, file), "utf8")));
    execFileSync(process.execPath, [join(copy, "build.mjs")]);
    await synodIn(copy, [...SIMULATE, "2/2"]);
    return await synodIn(root, MERGE);
  };
  await synodIn(root, [...SIMULATE, "1/2"]);
  const onWindows = await mergedAfter("src/random/walk/random.ts", (text) => text.replaceAll("\n", "\r\n"));
  expect(onWindows).toMatchObject({ code: 0, stderr: "" });
  const edited = await mergedAfter("src/random/simulate/runner.ts", (text) =>
    text.replace("ROUND_LENGTH = 256", "ROUND_LENGTH = 128"),
  );
  expect(edited.stderr).toMatch(/^error SYN026: .* were written by different builds of Synod\n/);
  expect(edited.code).toBe(2);
});
