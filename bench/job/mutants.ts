/** `npm run mutants:release`: fails if a mutant of the Paxos project's protocol survives, and is not dismissed. */
import { spawnSync } from "node:child_process";
import { matching } from "../lib/arguments.ts";
import type { Settings } from "../lib/main.ts";
import { newProject, SYNOD } from "./project.ts";

const PROTOCOL = [
  "replica",
  "leader",
  "client",
  "server",
  "snapshots",
  "catching-up",
  "recovery",
  "messages",
  "epoch",
  "quorum",
];

/** `--row` selects files. */
export async function checkMutants({ folder, row }: Settings): Promise<void> {
  const cwd = await newProject("paxos", folder);
  const files = matching(row, PROTOCOL, (name) => name).flatMap((name) => ["--mutate", `paxos/${name}.ts`]);
  const args = [SYNOD, "mutants", "paxos", "--only", "source", "--fail-on-survivors", ...files];
  process.exitCode = spawnSync(process.execPath, args, { cwd, stdio: "inherit" }).status ?? 2;
}
