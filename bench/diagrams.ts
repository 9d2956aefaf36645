/**
 * Measures decision diagrams, as the CPU time of the whole command with one worker. It needs Linux and GNU time. Run
 * `node build.mjs` first, here and in the checkout given by `--against`.
 *
 *     node --import tsx bench/diagrams.ts WHAT [--against DIR] [--runs N] [--row PATTERN]
 *
 * - `speed`: `--engine diagrams`, beside the same command in the other checkout.
 * - `share`: `--engine diagrams`, beside plain `synod check`, in which the diagrams share the work with other methods.
 *
 * Every command must report "held", with the same number of states as the one that it is compared with.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { answerOf, type Setting } from "./answers/command.ts";
import { BenchFailure } from "./failure.ts";
import { columnsOf, table } from "./markdown.ts";
import { geometricMean, median } from "./random/seeds.ts";
import { ROOT } from "./root.ts";
import { digits } from "./units.ts";

interface Contender {
  readonly title: string;
  readonly root: string;
  readonly options: readonly string[];
}

/** Configurations on which the diagrams of this version are compared with a rival. */
interface Comparison {
  readonly names: readonly string[];
  readonly rival: Contender;
}

const DIAGRAMS: Contender = { title: "diagrams", root: ROOT, options: ["--engine", "diagrams"] };

function speed(against: string | undefined): Comparison {
  if (against === undefined) throw new BenchFailure("speed needs --against");
  const names = [
    "two-phase-commit/nine",
    "lamport-paxos/four-ballots",
    "raft --set timeouts=4 --set restarts=0",
    "replicated-log/two-slots",
    "replicated-log/two-slots-retry",
    "replicated-log/two-slots-snapshots",
  ];
  return { names, rival: { ...DIAGRAMS, title: "other version", root: against } };
}

function share(): Comparison {
  const names = ["replicated-log/members --set servers=3 --property one-order"];
  return { names, rival: { title: "plain", root: ROOT, options: [] } };
}

/** The count comes from the text report, because a JSON report makes plain `check` wait for the explicit search. */
async function runOnce(name: string, { title, root, options }: Contender, folder: string) {
  const { exitCode, stdout, cpu } = await answerOf(root, ["check", ...name.split(" "), ...options], folder);
  const [, states] = /^ +([\d,]+) states/m.exec(stdout) ?? [];
  if (exitCode !== 0 || states === undefined) throw new BenchFailure(`${name} did not hold (${title}):\n${stdout}`);
  console.error(`  ${name}, ${title}: ${digits(cpu)} s`);
  return { states, cpu };
}

/** Returns the median times of both contenders. They take turns, so that a busy machine slows them down alike. */
async function measure(name: string, rival: Contender, { runs, folder }: Setting) {
  const times = { own: [] as number[], rival: [] as number[] };
  const counts = new Set<string>();
  for (let run = 0; run < runs; run++) {
    const own = await runOnce(name, DIAGRAMS, folder);
    const other = await runOnce(name, rival, folder);
    times.own.push(own.cpu);
    times.rival.push(other.cpu);
    counts.add(own.states).add(other.states);
  }
  const states = [...counts].join(" and ");
  if (counts.size > 1) throw new BenchFailure(`the counts of ${name} differ: ${states}`);
  return { states, own: median(times.own), other: median(times.rival) };
}

async function tableOf({ names, rival }: Comparison, setting: Setting): Promise<string> {
  const rows: string[][] = [];
  const ratios: number[] = [];
  for (const name of names.filter((each) => setting.row.test(each))) {
    const { states, own, other } = await measure(name, rival, setting);
    ratios.push(other / own);
    rows.push([`\`${name}\``, states, `${digits(other)} s`, `${digits(own)} s`, (other / own).toFixed(2)]);
  }
  if (rows.length === 0) throw new BenchFailure("--row matches no configuration");
  if (rows.length > 1) rows.push(["geometric mean", "", "", "", geometricMean(ratios).toFixed(2)]);
  return table(columnsOf("configuration", "states", rival.title, DIAGRAMS.title, "ratio"), rows);
}

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  options: { against: text, runs: text, row: text },
  allowPositionals: true,
});

const comparisonFor = { speed, share }[positionals[0] ?? ""];
if (comparisonFor === undefined) throw new BenchFailure("say what to measure: speed or share");
const runs = Number(values.runs ?? 3);
if (!Number.isInteger(runs) || runs < 1) throw new BenchFailure("--runs must be a positive integer");

const folder = mkdtempSync(join(tmpdir(), "synod-diagrams-"));
try {
  const against = values.against === undefined ? undefined : resolve(values.against);
  console.log(await tableOf(comparisonFor(against), { against, runs, row: new RegExp(values.row ?? ""), folder }));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
