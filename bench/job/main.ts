/** Runs the jobs of the starters on projects with subtle bugs. See bench/README.md. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { membersMistakes } from "../../test/edits/members-mistakes.ts";
import { type Bug, blindBugs, knownBugs } from "../../test/edits/paxos-bugs.ts";
import { applyEdits } from "../../test/edits/paxos-edits.ts";
import { aimedWithinLimits, lectureBugs } from "../../test/edits/paxos-gap-bugs.ts";
import { paxosMistakes, raftMistakes } from "../../test/edits/public-mistakes.ts";
import { raftBugs } from "../../test/edits/raft-bugs.ts";
import { matching } from "../lib/arguments.ts";
import { BenchFailure } from "../lib/failure.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { ROOT } from "../lib/root.ts";
import { median } from "../lib/statistics.ts";
import { digits } from "../lib/units.ts";
import { checkMutants } from "./mutants.ts";
import { newProject, runIn } from "./project.ts";
import { measureSpeed } from "./speed.ts";

interface Job {
  readonly project: string;
  /** The folder of the protocol in the project. */
  readonly protocol: string;
  readonly commands: readonly string[];
}

async function starterJob(protocol: "paxos" | "raft", folder: string): Promise<Job> {
  const project = await newProject(protocol, folder);
  const { verify } = JSON.parse(readFileSync(join(project, "package.json"), "utf8")).scripts;
  return { project, protocol, commands: String(verify).split(" && ") };
}

async function membersJob(folder: string): Promise<Job> {
  const project = await newProject("raft", folder);
  cpSync(join(ROOT, "test/logs"), join(project, "logs"), { recursive: true });
  return { project, protocol: "logs", commands: ["synod check logs/members.ts --strict --bail"] };
}

/** Runs the commands up to the first that fails. */
async function* stepsOf({ project, commands }: Job, seed: number) {
  for (const written of commands) {
    const command = written.replace(/^synod .*/, `$& --seed ${seed} --workers 1 --shrink-time 0`);
    const step = await runIn(project, command);
    yield { ...step, name: command.replace("synod ", "").split(" ")[0] ?? "" };
    if (step.end !== 0) return;
  }
}

/** Describes how a command has caught a bug. A type error, a limit or a file that does not load is no catch. */
function findingIn(printed: string, command: string): string {
  const [, property, finder] = /✗ (\S+)\s+(\S+)\s+violated/.exec(printed) ?? [];
  if (property !== undefined) return `${property} in ${finder}`;
  const [error] = /SYN01[36]|Property failed|AssertionError/.exec(printed) ?? [];
  if (error === undefined) throw new BenchFailure(`${command} fails for another reason than the bug:\n${printed}`);
  return `${error} in ${command}`;
}

async function outcomeOf(job: Job, seed: number): Promise<{ seconds: number; finding?: string }> {
  let seconds = 0;
  for await (const { name, cost, printed, stderr, end } of stepsOf(job, seed)) {
    seconds += cost.cpu;
    if (end !== 0) return { seconds, finding: findingIn(printed + stderr, name) };
  }
  return { seconds };
}

type Row = Bug & { readonly origin: string };

const from = (origin: string, bugs: readonly Bug[]): Row[] => bugs.map((bug) => ({ ...bug, origin }));
const ported = (bugs: typeof raftMistakes): Row[] => bugs.map((bug) => ({ ...bug, origin: `[public](${bug.source})` }));

const measuring =
  (jobIn: (folder: string) => Promise<Job>, bugs: readonly Row[]) =>
  async ({ row, runs = 3, folder }: Settings) => {
    const rows: string[][] = [];
    for (const { name, origin, changes } of matching(row, bugs, (each) => each.name)) {
      const job = await jobIn(folder);
      applyEdits(job.project, changes, job.protocol);
      const outcomes = [];
      for (let seed = 1; seed <= runs; seed++) outcomes.push(await outcomeOf(job, seed));
      const findings = outcomes.flatMap(({ finding }) => finding ?? []);
      const time = `${digits(median(outcomes.map(({ seconds }) => seconds)))} s`;
      rows.push([`\`${name}\``, `${findings.length} of ${runs}`, outcomes[0]?.finding ?? "missed", time, origin]);
      console.error(rows.at(-1)?.join("  "));
    }
    console.log(table(["bug", "seeds", "with seed 1", "time", "origin"], rows));
  };

async function measureCost({ folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  for (const starter of ["paxos", "raft"] as const)
    for await (const { name, cost, end } of stepsOf(await starterJob(starter, folder), 1))
      rows.push([starter, name, `${end}`, `${digits(cost.cpu)} s`]);
  console.log(table(["project", "command", "exit code", "time"], rows));
}

const OF_PAXOS = [
  ...ported(paxosMistakes),
  ...from("planted", [...knownBugs, ...blindBugs, ...lectureBugs]),
  ...from("aimed", aimedWithinLimits),
];

await main(
  {
    cost: measureCost,
    speed: measureSpeed,
    paxos: measuring((folder) => starterJob("paxos", folder), OF_PAXOS),
    raft: measuring((folder) => starterJob("raft", folder), [...ported(raftMistakes), ...from("planted", raftBugs)]),
    members: measuring(membersJob, ported(membersMistakes)),
    mutants: checkMutants,
  },
  { speed: ["runs"], paxos: ["row", "runs"], raft: ["row", "runs"], members: ["row", "runs"], mutants: [] },
);
