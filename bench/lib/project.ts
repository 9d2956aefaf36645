/** Runs commands in a user's project. */
import { join } from "node:path";
import { type Conditions, run } from "./process.ts";
import { ROOT } from "./root.ts";
import { output } from "./tools.ts";

export const SYNOD = join(ROOT, "dist/cli.cjs");

const SCRIPTS: Readonly<Record<string, string>> = {
  synod: SYNOD,
  vitest: join(ROOT, "node_modules/vitest/vitest.mjs"),
  tsc: join(ROOT, "node_modules/typescript/bin/tsc"),
};

const GIT_SETTINGS = ["-c", "user.name=bench", "-c", "user.email=bench@example.com", "-c", "commit.gpgSign=false"];

/** `command` is any `VARIABLE=value`, a script for Node and its arguments. It is split at every space. */
export function runIn(project: string, command: string, conditions: Conditions = { exitCodes: [0, 1, 2, 3] }) {
  const words = command.split(" ");
  const variables = words.splice(
    0,
    words.findIndex((word) => !word.includes("=")),
  );
  const [name = "", ...args] = words;
  const inProject = ["-C", project, ...variables, process.execPath, SCRIPTS[name] ?? name, ...args];
  return run({ program: "env", args: inProject }, project, conditions);
}

export function commitFiles(project: string, path = "."): void {
  output("git", ["add", path], project);
  output("git", [...GIT_SETTINGS, "commit", "--quiet", "--message", "Change the project"], project);
}
