/** The bug on the README's first screen, for its test and its picture. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { newProject } from "../../bench/job/project.ts";
import { SYNOD } from "../../bench/lib/project.ts";
import { applyEdits } from "../edits/paxos-edits.ts";

const EDIT = {
  file: "replica.ts",
  right: "votes: rules.report(self, slot) });",
  wrong: "votes: rules.report(self, self.executed) });",
};

/** Makes the edit in a new project inside `folder`, and runs the command that the README shows. */
export async function checkReadmeBug(folder: string) {
  const readme = readFileSync(join(import.meta.dirname, "../../README.md"), "utf8");
  const [, command = "missing"] = /^\$ npx synod (.*)/m.exec(readme) ?? [];
  const project = await newProject("paxos", folder);
  applyEdits(project, [EDIT]);
  const { status, stdout } = spawnSync(process.execPath, [SYNOD, ...command.split(" ")], {
    cwd: project,
    encoding: "utf8",
    // The test suites switch off the naming of lines, and may run in CI, which compares with another commit.
    env: { PATH: process.env.PATH, COLUMNS: "80" },
  });
  return { project, status, stdout };
}
