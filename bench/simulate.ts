/**
 * Measures how long `synod simulate` takes to find bugs, as the CPU time of the whole command without shrinking. Run
 * `node build.mjs` first, here and in the checkout given by `--against`.
 *
 *     node --import tsx bench/simulate.ts WHAT [--seeds N] [--seconds N] [--row PATTERN] [--against DIR]
 *
 * - `quick`: three bugs of a small Raft, beside a hand-written scheduler.
 * - `snapshot`: a bug of Raft that needs a snapshot to be overtaken by a longer append.
 * - `published`: the published bugs. With `--against`, only those that both checkouts have.
 *
 * A command that has not found its bug after `--seconds` has missed it. In the mean, a miss counts as that time.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { BenchFailure } from "./failure.ts";
import { columnsOf, table } from "./markdown.ts";
import { run } from "./process.ts";
import { geometricMean, isMostlyMissed, median, timeOrMiss } from "./random/seeds.ts";
import { ROOT } from "./root.ts";

/** Strategies are tuned with lower seeds. */
const FIRST_SEED = 1001;

interface Bug {
  readonly title: string;
  /** The file of the model in a project. */
  readonly file: string;
}

/** The small Raft takes the title of its bug from the environment. */
const SETS: Readonly<Record<string, readonly Bug[]>> = {
  quick: ["truncate", "sessions", "unsaved-vote"].map((title) => ({ title, file: "model.ts" })),
  snapshot: [{ title: "missed-snapshot", file: "missed-snapshot.ts" }],
  published: readdirSync(join(ROOT, "models/published"))
    .filter((name) => name.endsWith(".ts") && name !== "index.ts")
    .map((name) => ({ title: name.replace(".ts", ""), file: `published/${name}` })),
};

interface Contender {
  readonly title: string;
  /** The folder in which the command runs. */
  readonly project: string;
  /** Returns the arguments for Node. */
  argsFor(bug: Bug, seed: number): readonly string[];
  /** The exit codes of a command that has run to its end. */
  readonly exitCodes: readonly number[];
  /** Matches the output if the command has found the bug. */
  readonly found: RegExp;
}

/** Creates a project with the files of the benchmark, in which `synod` is the given checkout. */
function projectIn(folder: string, checkout: string): string {
  const project = mkdtempSync(join(folder, "project-"));
  cpSync(join(import.meta.dirname, "simulate"), project, { recursive: true });
  cpSync(join(checkout, "models/published"), join(project, "published"), { recursive: true });
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  const packages = join(project, "node_modules");
  mkdirSync(packages);
  symlinkSync(checkout, join(packages, "synod"));
  for (const name of ["fast-check", "tsx"]) symlinkSync(join(ROOT, "node_modules", name), join(packages, name));
  return project;
}

function byHand(folder: string): Contender {
  const argsFor = (_: Bug, seed: number) => ["--import", "tsx", "by-hand.ts", String(seed)];
  return { title: "by hand", project: projectIn(folder, ROOT), argsFor, exitCodes: [0], found: /^failed: / };
}

function bySynod(title: string, folder: string, checkout: string, seconds: number): Contender {
  const options = ["--time", String(seconds), "--shrink-time", "0", "--workers", "1"];
  const argsFor = ({ file }: Bug, seed: number) => [
    join(checkout, "dist/cli.cjs"),
    ...["simulate", `${file}/natural`, "--seed", String(seed), ...options],
  ];
  return { title, project: projectIn(folder, checkout), argsFor, exitCodes: [0, 1, 3], found: /violated (?:after|by)/ };
}

/** Returns the CPU seconds of a command, or infinity if it misses the bug. */
function secondsOf({ project, argsFor, exitCodes, found }: Contender, bug: Bug, seed: number): number {
  // Synod would replay the failure that the previous command has saved.
  rmSync(join(project, "reports"), { recursive: true, force: true });
  const args = ["-C", project, `BUG=${bug.title}`, process.execPath, ...argsFor(bug, seed)];
  const { cost, printed } = run({ program: "env", args }, project, exitCodes);
  return found.test(printed) ? cost.cpu : Number.POSITIVE_INFINITY;
}

/** Returns the median time of each contender. They take turns, so that a busy machine slows them down alike. */
function mediansOf(contenders: readonly Contender[], bug: Bug, seeds: number): number[] {
  const measured = contenders.map((contender) => ({ contender, times: [] as number[] }));
  for (let seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++)
    for (const { contender, times } of measured)
      if (!isMostlyMissed(times, seeds)) times.push(secondsOf(contender, bug, seed));
  for (const { contender, times } of measured)
    console.error(`  ${bug.title}, ${contender.title}: ${times.map(timeOrMiss).join(", ")}`);
  // The seeds that were left out after a majority of misses could not have changed the median.
  return measured.map(({ times }) => (isMostlyMissed(times, seeds) ? Number.POSITIVE_INFINITY : median(times)));
}

const meanOf = (times: readonly number[], ofMiss: number) =>
  geometricMean(times.map((time) => (Number.isFinite(time) ? time : ofMiss)));

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  options: { against: text, row: text, seeds: text, seconds: text },
  allowPositionals: true,
});
const [what = ""] = positionals;
const bugs = SETS[what]?.filter(({ title }) => new RegExp(values.row ?? "").test(title));
const seeds = Number(values.seeds ?? 9);
const seconds = Number(values.seconds ?? 20);
if (bugs === undefined) throw new BenchFailure(`say what to measure: ${Object.keys(SETS).join(", ")}`);
if (bugs.length === 0) throw new BenchFailure("--row matches no bug");
if (!Number.isInteger(seeds) || seeds < 1) throw new BenchFailure("--seeds must be a positive integer");
if (!(seconds > 0)) throw new BenchFailure("--seconds must be a positive number");

const folder = mkdtempSync(join(tmpdir(), "synod-simulate-"));
try {
  const contenders = [
    ...(what === "quick" ? [byHand(folder)] : []),
    bySynod("this version", folder, ROOT, seconds),
    ...(values.against === undefined ? [] : [bySynod("other version", folder, resolve(values.against), seconds)]),
  ];
  const shared = bugs.filter(({ file }) => contenders.every(({ project }) => existsSync(join(project, file))));
  const medians = shared.map((bug) => ({ title: `\`${bug.title}\``, times: mediansOf(contenders, bug, seeds) }));
  const columnOf = (at: number) => medians.map(({ times }) => times[at] as number);
  const means = { title: "geometric mean", times: contenders.map((_, at) => meanOf(columnOf(at), seconds)) };
  const rows = what === "published" ? [...medians, means] : medians;
  const cells = rows.map(({ title, times }) => [title, ...times.map(timeOrMiss)]);
  console.log(table(columnsOf("bug", ...contenders.map(({ title }) => title)), cells));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
