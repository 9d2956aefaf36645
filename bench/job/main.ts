/** Runs the job of `synod init --paxos` on projects with subtle bugs. See bench/README.md. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Bug, blindBugs, knownBugs } from "../../test/edits/paxos-bugs.ts";
import { applyEdits } from "../../test/edits/paxos-edits.ts";
import { aimedWithinLimits, lectureBugs } from "../../test/edits/paxos-gap-bugs.ts";
import { matching } from "../lib/arguments.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { run } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";
import { digits } from "../lib/units.ts";
import { measureSpeed } from "./speed.ts";

const SCRIPTS: Readonly<Record<string, string>> = {
  synod: join(ROOT, "dist/cli.cjs"),
  vitest: join(ROOT, "node_modules/vitest/vitest.mjs"),
  tsc: join(ROOT, "node_modules/typescript/bin/tsc"),
};

const GIT_SETTINGS = ["-c", "user.name=bench", "-c", "user.email=bench@example.com", "-c", "commit.gpgSign=false"];

function runIn(project: string, command: string) {
  const [name = "", ...args] = command.split(" ");
  const inProject = ["-C", project, process.execPath, SCRIPTS[name] ?? name, ...args];
  return run({ program: "env", args: inProject }, project, { exitCodes: [0, 1, 2, 3] });
}

async function projectWith(changes: Bug["changes"], folder: string): Promise<string> {
  const project = mkdtempSync(join(folder, "project-"));
  const git = (...args: string[]) => execFileSync("git", [...GIT_SETTINGS, ...args], { cwd: project });
  // Without these, the project would adopt the settings of the surrounding repository.
  git("init", "--quiet");
  writeFileSync(join(project, "vitest.config.mjs"), "export default {};");
  await runIn(project, "synod init --paxos");
  // A failure is compared with the last commit, and that takes time too.
  git("add", "--all");
  git("commit", "--quiet", "--message", "Start the project");
  mkdirSync(join(project, "node_modules"), { recursive: true });
  symlinkSync(ROOT, join(project, "node_modules/synod"));
  applyEdits(project, changes);
  return project;
}

/** Runs the commands of the project's own script, up to the first that fails. */
async function* stepsOfJob(project: string, seed: number) {
  const { verify } = JSON.parse(readFileSync(join(project, "package.json"), "utf8")).scripts;
  for (const written of String(verify).split(" && ")) {
    const command = written.replace(/^synod .*/, `$& --seed ${seed} --workers 1`);
    const step = await runIn(project, command);
    yield { ...step, name: command.replace("synod ", "").split(" ")[0] ?? "" };
    if (step.end !== 0) return;
  }
}

async function outcomeOf({ changes }: Bug, seed: number, folder: string): Promise<string[]> {
  let seconds = 0;
  for await (const { name, cost, printed, end } of stepsOfJob(await projectWith(changes, folder), seed)) {
    seconds += cost.cpu;
    const [, property = `exit code ${end}`, finder = name, steps = ""] =
      /✗ (\S+)\s+(paxos\S*)\s+violated\s\D*(\d+)/.exec(printed) ?? [];
    if (end !== 0) return [finder, property, steps, `${digits(seconds)} s`];
  }
  return ["missed", "", "", `${digits(seconds)} s`];
}

async function measure(bugs: readonly Bug[], { row, runs = 3, folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  for (const bug of matching(row, bugs, ({ name }) => name))
    for (let seed = 1; seed <= runs; seed++) {
      rows.push([`\`${bug.name}\``, `${seed}`, ...(await outcomeOf(bug, seed, folder))]);
      console.error(rows.at(-1)?.join("  "));
    }
  console.log(table(["bug", "seed", "found by", "property", "steps", "time"], rows));
}

async function measureCost({ folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  for await (const { name, cost, end } of stepsOfJob(await projectWith([], folder), 1))
    rows.push([name, `${end}`, `${digits(cost.cpu)} s`]);
  console.log(table(["command", "exit code", "time"], rows));
}

await main(
  {
    cost: measureCost,
    speed: measureSpeed,
    known: (settings) => measure(knownBugs, settings),
    blind: (settings) => measure(blindBugs, settings),
    lecture: (settings) => measure(lectureBugs, settings),
    aimed: (settings) => measure(aimedWithinLimits, settings),
  },
  { speed: ["runs"], known: ["row", "runs"], blind: ["row", "runs"], lecture: ["row", "runs"], aimed: ["row", "runs"] },
);
