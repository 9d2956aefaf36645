/** Compares the steps per CPU second of the drawn runs with those of a plain simulator. */
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { type Command, run, synodCommand } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";
import { median } from "../lib/statistics.ts";
import { count, digits } from "../lib/units.ts";

const stepsInReport = (printed: string): number => JSON.parse(printed).models[0].steps;

export async function measureSpeed({ folder, runs = 3 }: Settings): Promise<void> {
  // tsx would name every closure at run time, and so slow the yardstick down.
  const outfile = join(folder, "plain-simulator.mjs");
  const entryPoints = [join(ROOT, "bench/job/plain-simulator.ts")];
  buildSync({ entryPoints, outfile, bundle: true, format: "esm", packages: "external" });

  async function rateOf(command: Command, stepsIn: (printed: string) => number): Promise<number> {
    const { printed, cost } = await run(command, folder);
    return stepsIn(printed) / cost.cpu;
  }
  const drawn = (model: string, seed: number) =>
    rateOf(synodCommand(["simulate", `${model}/drawn`, "--seed", `${seed}`, "--reporter", "json"]), stepsInReport);

  const rates = { plain: [] as number[], raft: [] as number[], paxos: [] as number[] };
  for (let seed = 1; seed <= runs; seed++) {
    rates.plain.push(await rateOf({ program: process.execPath, args: [outfile, "5000"] }, Number));
    rates.raft.push(await drawn("starter/raft/model.ts", seed));
    rates.paxos.push(await drawn("paxos", seed));
  }
  const textOf = (all: readonly number[]) => count(Math.round(median(all)));
  const rows = [
    ["Raft, plain simulator", textOf(rates.plain), "1"],
    ["Raft, Synod", textOf(rates.raft), digits(median(rates.raft) / median(rates.plain))],
    ["Paxos, Synod", textOf(rates.paxos), ""],
  ];
  console.log(table(["runs", "steps per second", "ratio"], rows));
}
