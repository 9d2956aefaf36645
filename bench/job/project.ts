/** Creates the projects that users get. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commitFiles, SYNOD } from "../lib/project.ts";
import { ROOT } from "../lib/root.ts";

export async function newProject(starter: "paxos" | "raft", folder: string): Promise<string> {
  const project = mkdtempSync(join(folder, "project-"));
  // Without these, the project would adopt the settings of the surrounding repository.
  execFileSync("git", ["init", "--quiet"], { cwd: project });
  writeFileSync(join(project, "vitest.config.mjs"), "export default {};");
  execFileSync(process.execPath, [SYNOD, "init", `--${starter}`], { cwd: project, stdio: "pipe" });
  // A failure is compared with the last commit, and that takes time too.
  commitFiles(project);
  mkdirSync(join(project, "node_modules"), { recursive: true });
  symlinkSync(ROOT, join(project, "node_modules/synod"));
  return project;
}
