/**
 * `npm run mutants:release`: fails if a mutant of the Paxos project passes its job, and is not dismissed.
 *
 * `--fail-on-survivors` would take hours, because it gives the whole check to every dismissed mutant too. Here those
 * get only a few runs. The others get the abridged check, and the whole job if they survive that.
 */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type MutantResult,
  type Mutation,
  type MutationPosition,
  needsAttention,
} from "../../src/tools/mutants/result.ts";
import { getPlaceholder } from "../../src/tools/mutants/source/mutators.ts";
import { BenchFailure } from "../lib/failure.ts";
import type { Settings } from "../lib/main.ts";
import { runIn, SYNOD } from "../lib/project.ts";
import { newProject } from "./project.ts";

const TESTS = "vitest run --bail 1";
const CHECK = "synod check --bail --shrink-time 0 --time 5m";

function openAfterAbridgedCheck(project: string): MutantResult[] {
  const args = [SYNOD, "mutants", "paxos", "--only", "source", "--reporter", "text,json"];
  const { status } = spawnSync(process.execPath, args, { cwd: project, stdio: "inherit" });
  if (status !== 0) throw new BenchFailure("not all mutants were checked");
  return JSON.parse(readFileSync(join(project, "reports/mutants.json"), "utf8")).source.mutants.filter(needsAttention);
}

function mutate(project: string, { file, start, end, mutator, replacement }: Mutation): void {
  const text = readFileSync(join(project, file), "utf8");
  const lines = text.split(/^/m);
  const offsetOf = ({ line, column }: MutationPosition) => lines.slice(0, line - 1).join("").length + column - 1;
  const [before, after] = [text.slice(0, offsetOf(start)), text.slice(offsetOf(end))];
  const isStatement = text[offsetOf(end) - 1] === ";";
  const code = replacement === "" ? getPlaceholder(mutator, isStatement) : replacement;
  writeFileSync(join(project, file), before + code + after);
}

/** Only a failed assertion or a violation counts, since an error may come from the edit. */
async function isCaughtByJob(mutation: Mutation, folder: string): Promise<boolean> {
  const project = await newProject("paxos", folder);
  mutate(project, mutation);
  if ((await runIn(project, TESTS)).stderr.includes("AssertionError")) return true;
  return (await runIn(project, CHECK)).end === 1;
}

export async function checkMutants({ folder }: Settings): Promise<void> {
  const project = await newProject("paxos", folder);
  // A job that always failed would seem to catch every mutant.
  for (const command of [TESTS, CHECK])
    if ((await runIn(project, command)).end !== 0) throw new BenchFailure(`${command} fails without a mutant`);
  for (const mutation of openAfterAbridgedCheck(project)) {
    const isCaught = await isCaughtByJob(mutation, folder);
    console.log(`${mutation.name} ${isCaught ? "is caught by" : "survives"} the whole job`);
    if (!isCaught) process.exitCode = 1;
  }
}
