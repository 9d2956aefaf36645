/**
 * Compares the CPU time of `synod check` with that of a plain loop over the same functions, on a specification whose
 * calls all have new inputs.
 *
 * Usage: node build.mjs && node --import tsx bench/audits.ts [PAIRS] [STATES...]
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BenchFailure } from "./failure.ts";
import { spread } from "./figures.ts";
import { columnsOf, table } from "./markdown.ts";
import { run } from "./process.ts";

const MAX_RATIO = 4;
/** The exit code of a search that the state limit has stopped. */
const INCONCLUSIVE = 3;

const given = process.argv.slice(2).map(Number);
if (!given.every((each) => Number.isInteger(each) && each > 0))
  throw new BenchFailure("the numbers of pairs and states must be positive integers");
const [pairs = 5, ...givenSizes] = given;
const sizes = givenSizes.length > 0 ? givenSizes : [6_000, 60_000];

const folder = mkdtempSync(join(tmpdir(), "synod-audits-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));

function cpuOfLoop(states: number): number {
  const args = ["bench/audits/plain-loop.mjs", String(states)];
  const { cost, printed } = run({ program: process.execPath, args }, folder);
  if (Number(printed) < states) throw new BenchFailure(`the specification has only ${printed.trim()} states`);
  return cost.cpu;
}

function cpuOfSynod(states: number): number {
  const options = ["--max-states", String(states), "--workers", "1", "--out", folder];
  const args = ["dist/cli.cjs", "check", "bench/audits/model.mjs", ...options];
  const { cost, printed } = run({ program: process.execPath, args }, folder, [INCONCLUSIVE]);
  const count = `${states.toLocaleString("en")} states`;
  if (!printed.includes(count)) throw new BenchFailure(`the search did not stop at ${count}:\n${printed}`);
  return cost.cpu;
}

function measure(states: number) {
  const measured = Array.from({ length: pairs }, () => ({ loop: cpuOfLoop(states), synod: cpuOfSynod(states) }));
  const loop = spread(measured.map((pair) => pair.loop)).median;
  const synod = spread(measured.map((pair) => pair.synod)).median;
  return { states, loop, synod, ratio: synod / loop };
}

const results = sizes.map(measure);
const rows = results.map(({ states, loop, synod, ratio }) => [
  states.toLocaleString("en"),
  `${loop.toFixed(2)} s`,
  `${synod.toFixed(2)} s`,
  ratio.toFixed(1),
]);
console.log(table(columnsOf("States", "Plain loop", "Synod", "Ratio"), rows));
console.log(`\nMedian CPU times of ${pairs} interleaved pairs. The target is a ratio of at most ${MAX_RATIO}.`);
