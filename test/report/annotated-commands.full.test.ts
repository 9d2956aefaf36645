// The command in a CI annotation works in a shell, where a project's executables are not on the PATH.
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { root } from "../support/started.ts";

const temp = temporaryFolder("pasted");

test.each([
  ["package-lock.json", "npx synod replay"],
  ["pnpm-lock.yaml", "pnpm exec synod replay"],
  ["yarn.lock", "yarn synod replay"],
])("in a project with %s, an annotation says %s although CI starts Synod directly", (lockFile, command) => {
  const cwd = join(temp, lockFile);
  const executable = join(cwd, "node_modules/.bin/synod");
  mkdirSync(join(executable, ".."), { recursive: true });
  symlinkSync(join(root, "dist/cli.cjs"), executable);
  writeFileSync(join(cwd, lockFile), "");
  const args = [executable, "check", "primary-backup", "--set", "backups=1", "--reporter", "github"];
  const { stdout } = spawnSync(process.execPath, args, { cwd, env: {}, encoding: "utf8" });
  expect(stdout).toContain(`%0Areplay: ${command} reports/traces/`);
});
