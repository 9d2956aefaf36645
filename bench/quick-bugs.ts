/**
 * Compares `synod simulate` with a hand-written scheduler on three bugs of a small Raft, by the CPU time of the whole
 * command. Run `node build.mjs` first, here and in the checkout given by `--against`.
 *
 *     node --import tsx bench/quick-bugs.ts [--seeds N] [--against DIR]
 *
 * The hand-written scheduler does not shrink, so Synod does not either. A command that misses a bug counts as slower
 * than any that finds it.
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { BenchFailure } from "./failure.ts";
import { spread } from "./figures.ts";
import { columnsOf, table } from "./markdown.ts";
import { run } from "./process.ts";
import { ROOT } from "./root.ts";

const BUGS = ["truncate", "sessions", "unsaved-vote"] as const;
/** Strategies are tuned with lower seeds. */
const FIRST_SEED = 1001;

interface Contender {
  readonly title: string;
  /** The folder in which the command runs. */
  readonly project: string;
  /** Returns the arguments for Node. */
  argsFor(seed: number): readonly string[];
  /** The exit codes of a command that has run to its end. */
  readonly exitCodes: readonly number[];
  /** Matches the output if the command has found the bug. */
  readonly found: RegExp;
}

/** Creates a project with the files of the benchmark, in which `synod` is the given checkout. */
function projectIn(folder: string, checkout: string): string {
  const project = mkdtempSync(join(folder, "project-"));
  cpSync(join(import.meta.dirname, "quick-bugs"), project, { recursive: true });
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  const packages = join(project, "node_modules");
  mkdirSync(packages);
  symlinkSync(checkout, join(packages, "synod"));
  for (const name of ["fast-check", "tsx"]) symlinkSync(join(ROOT, "node_modules", name), join(packages, name));
  return project;
}

function byHand(folder: string): Contender {
  const argsFor = (seed: number) => ["--import", "tsx", "by-hand.ts", String(seed)];
  return { title: "by hand", project: projectIn(folder, ROOT), argsFor, exitCodes: [0], found: /^failed: / };
}

function bySynod(title: string, folder: string, checkout: string): Contender {
  const command = [join(checkout, "dist/cli.cjs"), "simulate", "model.ts/natural"];
  const argsFor = (seed: number) => [...command, "--seed", String(seed), "--shrink-time", "0", "--workers", "1"];
  return { title, project: projectIn(folder, checkout), argsFor, exitCodes: [0, 1, 3], found: /violated after/ };
}

/** Returns the CPU seconds of a command, or infinity if it misses the bug. */
function secondsOf({ project, argsFor, exitCodes, found }: Contender, bug: string, seed: number): number {
  // Synod would replay the failure that the previous command has saved.
  rmSync(join(project, "reports"), { recursive: true, force: true });
  const args = ["-C", project, `BUG=${bug}`, process.execPath, ...argsFor(seed)];
  const { cost, printed } = run({ program: "env", args }, project, exitCodes);
  return found.test(printed) ? cost.cpu : Number.POSITIVE_INFINITY;
}

/** Returns the median time of each contender. They take turns, so that a busy machine slows them down alike. */
function mediansOf(contenders: readonly Contender[], bug: string, seeds: number): number[] {
  const measured = contenders.map((contender) => ({ contender, seconds: [] as number[] }));
  for (let seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++)
    for (const { contender, seconds } of measured) seconds.push(secondsOf(contender, bug, seed));
  return measured.map(({ seconds }) => spread(seconds).median);
}

const secondsText = (seconds: number) => (Number.isFinite(seconds) ? `${seconds.toFixed(2)} s` : "missed");

const { values } = parseArgs({ options: { against: { type: "string" }, seeds: { type: "string", default: "9" } } });
const seeds = Number(values.seeds);
if (!Number.isInteger(seeds) || seeds < 1) throw new BenchFailure("--seeds must be a positive integer");

const folder = mkdtempSync(join(tmpdir(), "synod-quick-bugs-"));
try {
  const contenders = [byHand(folder), bySynod("this version", folder, ROOT)];
  if (values.against !== undefined) contenders.push(bySynod("other version", folder, resolve(values.against)));
  // The first command in a project fills the cache of tsx.
  for (const contender of contenders) secondsOf(contender, BUGS[0], FIRST_SEED);
  const rows = BUGS.map((bug) => [bug, ...mediansOf(contenders, bug, seeds).map(secondsText)]);
  console.log(`CPU time of the whole command, median of the seeds ${FIRST_SEED} to ${FIRST_SEED + seeds - 1}.\n`);
  console.log(table(columnsOf("bug", ...contenders.map(({ title }) => title)), rows));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
