/**
 * Compares the CPU time of Lamport's Paxos with three ballots when it is checked against Voting and when it is checked
 * against its invariants. To pass, the refinement must take at most 2.5 times as long.
 *
 * Usage: node build.mjs && node --import tsx bench/refinement.ts [PAIRS]
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BenchFailure } from "./failure.ts";
import { run } from "./process.ts";

const MAX_RATIO = 2.5;
const STATES = "185,369 states";

const pairs = Number(process.argv[2] ?? 7);
if (!Number.isInteger(pairs) || pairs < 1) throw new BenchFailure("the number of pairs must be a positive integer");

const folder = mkdtempSync(join(tmpdir(), "synod-refinement-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

function cpuOf(model: string): number {
  const options = ["--engine", "explicit", "--workers", "1", "--out", folder];
  const args = ["dist/cli.cjs", "check", `${model}/three-ballots`, ...options];
  const { cost, printed } = run({ program: process.execPath, args }, folder);
  if (!printed.includes(STATES)) throw new BenchFailure(`${model} does not have ${STATES}:\n${printed}`);
  return cost.cpu;
}

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] as number;

// The first pair is a warm-up.
const measured = Array.from({ length: pairs + 1 }, () => ({
  invariants: cpuOf("lamport-paxos"),
  refinement: cpuOf("paxos-refinement"),
})).slice(1);

for (const side of ["invariants", "refinement"] as const)
  console.log(`${side}: ${median(measured.map((pair) => pair[side])).toFixed(2)} s CPU`);
const ratio = median(measured.map(({ invariants, refinement }) => refinement / invariants));
console.log(`median ratio of ${pairs} pairs: ${ratio.toFixed(2)}; ${ratio <= MAX_RATIO ? "passed" : "FAILED"}`);
process.exitCode = ratio <= MAX_RATIO ? 0 : 1;
