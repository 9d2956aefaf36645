/** Creates the projects that users get, and runs their commands. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";

export const SYNOD = join(ROOT, "dist/cli.cjs");

const SCRIPTS: Readonly<Record<string, string>> = {
  synod: SYNOD,
  vitest: join(ROOT, "node_modules/vitest/vitest.mjs"),
  tsc: join(ROOT, "node_modules/typescript/bin/tsc"),
};

const GIT_SETTINGS = ["-c", "user.name=bench", "-c", "user.email=bench@example.com", "-c", "commit.gpgSign=false"];

export function runIn(project: string, command: string) {
  const [name = "", ...args] = command.split(" ");
  const inProject = ["-C", project, process.execPath, SCRIPTS[name] ?? name, ...args];
  return run({ program: "env", args: inProject }, project, { exitCodes: [0, 1, 2, 3] });
}

export async function newProject(starter: "paxos" | "raft", folder: string): Promise<string> {
  const project = mkdtempSync(join(folder, "project-"));
  const git = (...args: string[]) => execFileSync("git", [...GIT_SETTINGS, ...args], { cwd: project });
  // Without these, the project would adopt the settings of the surrounding repository.
  git("init", "--quiet");
  writeFileSync(join(project, "vitest.config.mjs"), "export default {};");
  execFileSync(process.execPath, [SYNOD, "init", `--${starter}`], { cwd: project, stdio: "pipe" });
  // A failure is compared with the last commit, and that takes time too.
  git("add", "--all");
  git("commit", "--quiet", "--message", "Start the project");
  mkdirSync(join(project, "node_modules"), { recursive: true });
  symlinkSync(ROOT, join(project, "node_modules/synod"));
  return project;
}
