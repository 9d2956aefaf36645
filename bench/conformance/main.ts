/**
 * Measures `conforms`. Times are CPU seconds within this process, including shrinking. See bench/README.md.
 *
 * - `known`: five bugs of a conventional Raft class, and the correct class, with the default options.
 * - `planted`: twenty other bugs, with one seed and a limit on wall time.
 * - `speed`: the steps per second of the starter's example, beside those of `schedules` alone.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { type ConformanceOptions, conforms, type Departure, SynodError, schedules } from "synod";
import { inTypeScript } from "../../starter/replication/implementation/glue.ts";
import { log } from "../../starter/replication/log.ts";
import { raftKv } from "../bugs/raft/model.ts";
import { matching } from "../lib/arguments.ts";
import { BenchFailure } from "../lib/failure.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { cpuSeconds } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";
import { median } from "../lib/statistics.ts";
import { count, digits } from "../lib/units.ts";
import { implementationOf } from "./glue.ts";
import { knownBugs } from "./known-bugs.ts";
import { type PlantedBug, plantedBugs } from "./planted-bugs.ts";

const PLANTED_SECONDS = 30;
const SPEED_RUNS = 3000;

const seedsUpTo = (last: number) => Array.from({ length: last }, (_, at) => at + 1);

async function implementationWith({ name, from, to }: PlantedBug, folder: string) {
  const parts = readFileSync(join(ROOT, "bench/bugs/raft/raft-node.ts"), "utf8").split(from);
  if (parts.length !== 2) throw new BenchFailure(`the class must contain this text exactly once: ${from}`);
  const path = join(folder, `${name}.ts`);
  writeFileSync(path, parts.join(to).replace("./types.ts", join(ROOT, "bench/bugs/raft/types.ts")));
  return implementationOf((await import(path)).RaftNode);
}

/** Returns the length of the shrunk run, if there is a departure. */
async function trial(implementation: ReturnType<typeof implementationOf>, settings: ConformanceOptions) {
  const start = cpuSeconds();
  const steps = await conforms(raftKv.configured("natural"), implementation, settings).then(
    () => undefined,
    (thrown: unknown) => {
      if (!(thrown instanceof SynodError) || thrown.kind !== "departure") throw thrown;
      return (thrown as SynodError & { readonly departure: Departure }).departure.counterexample.steps.length;
    },
  );
  return { steps, seconds: cpuSeconds() - start };
}

async function measureKnown({ row, runs = 20, folder }: Settings): Promise<void> {
  // The traces of departures go to the working directory.
  process.chdir(folder);
  const rows: string[][] = [];
  const seeds = seedsUpTo(runs);
  for (const bug of matching(row, [...knownBugs, undefined], (each) => each?.name ?? "none")) {
    const implementation = bug === undefined ? implementationOf() : await implementationWith(bug, folder);
    const trials = [];
    for (const seed of seeds) trials.push(await trial(implementation, { seed }));
    const lengths = trials.flatMap(({ steps }) => steps ?? []);
    const shrunk = lengths.length === 0 ? ["", ""] : [`${median(lengths)}`, `${Math.max(...lengths)}`];
    const time = `${digits(median(trials.map(({ seconds }) => seconds)))} s`;
    rows.push([bug?.name ?? "none", `${lengths.length} of ${seeds.length}`, ...shrunk, time]);
    console.error(rows.at(-1)?.join(" | "));
  }
  console.log(table(["bug", "seeds that fail", "median steps", "most steps", "median CPU time"], rows));
}

async function measurePlanted({ row, folder }: Settings): Promise<void> {
  process.chdir(folder);
  const rows: string[][] = [];
  let found = 0;
  for (const bug of matching(row, plantedBugs, ({ name }) => name)) {
    const { steps, seconds } = await trial(await implementationWith(bug, folder), { time: PLANTED_SECONDS });
    if (steps !== undefined && seconds <= PLANTED_SECONDS) found++;
    rows.push([`\`${bug.name}\``, `${steps ?? "missed"}`, `${digits(seconds)} s`]);
    console.error(rows.at(-1)?.join(" | "));
  }
  console.log(table(["bug", "steps", "CPU time"], rows));
  console.log(`\n${found} of ${rows.length} are found within ${PLANTED_SECONDS} s.`);
}

/** Without properties, `schedules` makes the same kind of runs as `conforms`, and checks nothing. */
async function stepsOfSchedules(seed: number): Promise<number> {
  let steps = 0;
  const property = fc.property(schedules(log.configured("large").system), ({ events }) => {
    steps += events.length;
  });
  await fc.assert(property, { seed, numRuns: SPEED_RUNS });
  return steps;
}

const stepsOfConforms = async (seed: number) =>
  (await conforms(log.configured("large"), inTypeScript, { seed, runs: SPEED_RUNS })).steps;

async function measureSpeed({ runs = 5 }: Settings): Promise<void> {
  const rateOf = async (stepsOf: (seed: number) => number | Promise<number>, seed: number) => {
    const start = cpuSeconds();
    return (await stepsOf(seed)) / (cpuSeconds() - start);
  };
  const pairs = [];
  // Seed 0 warms up the compiler.
  for (const seed of [0, ...seedsUpTo(runs)])
    pairs.push({ alone: await rateOf(stepsOfSchedules, seed), tested: await rateOf(stepsOfConforms, seed) });
  const alone = median(pairs.slice(1).map((pair) => pair.alone));
  const tested = median(pairs.slice(1).map((pair) => pair.tested));
  const figures = [count(Math.round(alone)), count(Math.round(tested)), (tested / alone).toFixed(2)];
  console.log(table(["steps per CPU second", "schedules", "conforms", "ratio"], [["`log/large`", ...figures]]));
}

const parts = { known: measureKnown, planted: measurePlanted, speed: measureSpeed };
await main(parts, { known: ["row", "runs"], planted: ["row"], speed: ["runs"] });
