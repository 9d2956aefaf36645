/** Runs the jobs of the starters on projects with subtle bugs. See bench/README.md. */
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { blindPaxosMistakes, blindRaftMistakes } from "../../test/edits/blind-mistakes.ts";
import { membersMistakes } from "../../test/edits/members-mistakes.ts";
import { type Bug, blindBugs, knownBugs } from "../../test/edits/paxos-bugs.ts";
import { applyEdits } from "../../test/edits/paxos-edits.ts";
import { aimedWithinLimits, lectureBugs } from "../../test/edits/paxos-gap-bugs.ts";
import { type Mistake, paxosMistakes, raftMistakes } from "../../test/edits/public-mistakes.ts";
import { raftBugs } from "../../test/edits/raft-bugs.ts";
import { paxosStalls, raftStalls } from "../../test/edits/stalls.ts";
import { matching, type Option } from "../lib/arguments.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { runIn } from "../lib/project.ts";
import { ROOT } from "../lib/root.ts";
import { median } from "../lib/statistics.ts";
import { digits } from "../lib/units.ts";
import { checkMutants } from "./mutants.ts";
import { newProject } from "./project.ts";
import { measureSpeed } from "./speed.ts";
import { BLIND_BUGS, KNOWN_BUGS, type StrangersBug } from "./strangers.ts";

interface Job {
  readonly project: string;
  /** The folder of the protocol in the project. */
  readonly protocol: string;
  readonly commands: readonly string[];
  /** The command of `npm run quick`, if the project has that script for its protocol. */
  readonly quick?: string | undefined;
}

async function starterJob(protocol: "paxos" | "raft", folder: string): Promise<Job> {
  const project = await newProject(protocol, folder);
  const { verify, quick } = JSON.parse(readFileSync(join(project, "package.json"), "utf8")).scripts;
  return { project, protocol, commands: String(verify).split(" && "), quick: String(quick).split(" && ")[0] };
}

async function membersJob(folder: string): Promise<Job> {
  const project = await newProject("raft", folder);
  cpSync(join(ROOT, "test/properties/logs"), join(project, "logs"), { recursive: true });
  return { project, protocol: "logs", commands: ["synod check logs/members.ts --strict --bail"] };
}

function toStrangersRow({ name, target, changes }: StrangersBug): Row {
  async function jobIn(folder: string): Promise<Job> {
    const project = await newProject("raft", folder);
    cpSync(join(import.meta.dirname, "protocols"), join(project, "protocols"), { recursive: true });
    rmSync(join(project, "protocols/tsconfig.json"));
    return { project, protocol: "protocols", commands: [`synod check ${target} --bail`] };
  }
  return { name, changes, origin: "planted", jobIn };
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

interface Outcome {
  readonly seconds: number;
  /** Only a violation is a catch. An error, a failed unit test or a limit turns the job red too, but explains less. */
  readonly isCaught: boolean;
  readonly text: string;
}

function failureIn(printed: string, command: string, end: unknown): Omit<Outcome, "seconds"> {
  const [, property, finder] = /✗ (\S+)\s+(\S+)\s+violated/.exec(printed) ?? [];
  if (property !== undefined) return { isCaught: true, text: `${property} in ${finder}` };
  const [error = `exit code ${end}`] = /SYN\d+|AssertionError/.exec(printed) ?? [];
  return { isCaught: false, text: `no violation, but ${error} in ${command}` };
}

async function outcomeOf(job: Job, seed: number): Promise<Outcome> {
  let seconds = 0;
  for await (const { name, cost, printed, stderr, end } of stepsOf(job, seed)) {
    seconds += cost.cpu;
    if (end !== 0) return { seconds, ...failureIn(printed + stderr, name, end) };
  }
  return { seconds, isCaught: false, text: "missed" };
}

type Row = Pick<Bug, "name" | "changes"> & {
  readonly origin: string;
  readonly jobIn: (folder: string) => Promise<Job>;
};

const paxosJob = (folder: string) => starterJob("paxos", folder);
const raftJob = (folder: string) => starterJob("raft", folder);

const from = (origin: string, jobIn: Row["jobIn"], bugs: readonly Bug[]): Row[] =>
  bugs.map((bug) => ({ ...bug, origin, jobIn }));
const ported = (jobIn: Row["jobIn"], bugs: readonly Mistake[]): Row[] =>
  bugs.map((bug) => ({ ...bug, origin: `[public](${bug.source})`, jobIn }));

const measuring =
  (bugs: readonly Row[]) =>
  async ({ row, runs = 3, seed = 1, folder }: Settings) => {
    const rows: string[][] = [];
    for (const { name, origin, changes, jobIn } of matching(row, bugs, (each) => each.name)) {
      const job = await jobIn(folder);
      applyEdits(job.project, changes, job.protocol);
      const outcomes = [];
      for (let run = 0; run < runs; run++) outcomes.push(await outcomeOf(job, seed + run));
      const catches = outcomes.filter(({ isCaught }) => isCaught).length;
      const time = `${digits(median(outcomes.map(({ seconds }) => seconds)))} s`;
      rows.push([`\`${name}\``, `${catches} of ${runs}`, outcomes[0]?.text ?? "", time, origin]);
      console.error(rows.at(-1)?.join("  "));
    }
    console.log(table(["bug", "seeds", `with seed ${seed}`, "time", "origin"], rows));
  };

/** Measures `npm run quick` on the correct starters, and the share of the bugs that it catches with the users' seed. */
const measuringQuick =
  (bugs: readonly Row[]) =>
  async ({ row, folder }: Settings) => {
    const runQuick = (job: Job) => outcomeOf({ ...job, commands: [job.quick ?? ""] }, 1);
    const rows: string[][] = [];
    const record = (name: string, { text, seconds }: Outcome) => {
      rows.push([name, text, `${digits(seconds)} s`]);
      console.error(rows.at(-1)?.join("  "));
    };
    for (const starter of ["paxos", "raft"] as const) {
      const outcome = await runQuick(await starterJob(starter, folder));
      record(`none, in ${starter}`, { ...outcome, text: outcome.text.replace("missed", "passed") });
    }
    const selected = matching(row, bugs, (each) => each.name);
    let catches = 0;
    for (const { name, changes, jobIn } of selected) {
      const job = await jobIn(folder);
      applyEdits(job.project, changes, job.protocol);
      const outcome = await runQuick(job);
      if (outcome.isCaught) catches++;
      record(`\`${name}\``, outcome);
    }
    console.log(table(["bug", "result", "time"], rows));
    console.log(`\nCaught: ${catches} of ${selected.length} (${Math.round((100 * catches) / selected.length)} %).`);
  };

async function measureCost({ folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  for (const starter of ["paxos", "raft"] as const)
    for await (const { name, cost, end } of stepsOf(await starterJob(starter, folder), 1))
      rows.push([starter, name, `${end}`, `${digits(cost.cpu)} s`]);
  console.log(table(["project", "command", "exit code", "time"], rows));
}

const OF_PAXOS = [
  ...ported(paxosJob, paxosMistakes),
  ...from("planted", paxosJob, [...knownBugs, ...blindBugs, ...lectureBugs, ...paxosStalls]),
  ...from("aimed", paxosJob, aimedWithinLimits),
];

const BLIND = [...ported(raftJob, blindRaftMistakes), ...ported(paxosJob, blindPaxosMistakes)];
const OF_RAFT = [...ported(raftJob, raftMistakes), ...from("planted", raftJob, [...raftBugs, ...raftStalls])];

const OF_BUGS: Option[] = ["row", "runs", "seed"];

await main(
  {
    cost: measureCost,
    speed: measureSpeed,
    blind: measuring(BLIND),
    paxos: measuring(OF_PAXOS),
    raft: measuring(OF_RAFT),
    quick: measuringQuick([...BLIND, ...OF_PAXOS, ...OF_RAFT]),
    members: measuring(ported(membersJob, membersMistakes)),
    scratch: measuring(KNOWN_BUGS.map(toStrangersRow)),
    "scratch-blind": measuring(BLIND_BUGS.map(toStrangersRow)),
    mutants: checkMutants,
  },
  {
    speed: ["runs"],
    blind: OF_BUGS,
    paxos: OF_BUGS,
    raft: OF_BUGS,
    quick: ["row"],
    members: OF_BUGS,
    scratch: OF_BUGS,
    "scratch-blind": OF_BUGS,
    mutants: [],
  },
);
