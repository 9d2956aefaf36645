/** Measures how long `synod check`, `synod simulate` and a plain fast-check loop take to find the published bugs. */
import { join } from "node:path";
import type { Model } from "synod";
import { shortestRuns } from "../../test/e2e/models/published/shortest-runs.ts";
import { columnsOf, table } from "../markdown.ts";
import { run } from "../process.ts";
import { ROOT } from "../root.ts";
import { secondsForPlainLoop } from "./plain-loop.ts";
import { median, medianOverSeeds, type Sampling, timeOrMiss } from "./seeds.ts";
import { builtIn, secondsToFind, versionIn } from "./version.ts";

/** The first two are whole commands. The others run in this process, and stop at the first failure. */
export const METHODS = ["check", "simulate", "runs", "fast-check"] as const;
export type Method = (typeof METHODS)[number];

/** Violated, or inconclusive. A simulation that misses the bug exits with 0. */
const EXIT_CODES = [0, 1, 3];

interface Reported {
  readonly properties: readonly { readonly steps?: number }[];
  readonly failures?: readonly { readonly shrunk: { readonly steps: number } }[];
}

/** Returns the CPU time of the whole command, with start-up and shrinking, and the length of the reported trace. */
function commanded(args: readonly string[], limit: number, folder: string) {
  const options = ["--time", `${limit}`, "--workers", "1", "--reporter", "json", "--out", folder];
  const command = { program: process.execPath, args: [join(ROOT, "dist/cli.cjs"), ...args, ...options] };
  const { cost, printed } = run(command, folder, EXIT_CODES);
  const { properties, failures = [] }: Reported = JSON.parse(printed).models[0];
  const length = failures[0]?.shrunk.steps ?? properties.find(({ steps }) => steps !== undefined)?.steps;
  return { seconds: length === undefined ? Number.POSITIVE_INFINITY : cost.cpu, length };
}

const TITLES: Readonly<Record<Method, string>> = {
  check: "synod check",
  simulate: "synod simulate",
  runs: "Synod's random runs",
  "fast-check": "plain loop",
};

/**
 * Prints a table with a column for each method. The seed of `check` is fixed, so its repetitions differ only in noise.
 */
export async function findPublished(methods: readonly Method[], { seeds, seconds, row }: Sampling, folder: string) {
  const version = await versionIn(ROOT);
  const published: Record<string, Model> = await builtIn(ROOT, "models/published.js");
  const hasTraces = methods.some((method) => method === "check" || method === "simulate");
  const rows: string[][] = [];
  for (const model of Object.values(published).filter(({ modelName }) => row.test(modelName))) {
    const target = `models/published/${model.modelName}.ts/natural`;
    const lengths: number[] = [];
    const secondsFor = (method: Method, seed: number) => {
      if (method === "runs") return secondsToFind(version, model.configured("natural"), seed, seconds);
      if (method === "fast-check") return secondsForPlainLoop(model.configured("natural"), seed, seconds);
      const seeded = method === "simulate" ? ["--seed", `${seed}`] : [];
      const found = commanded([method, target, ...seeded], seconds, folder);
      if (found.length !== undefined) lengths.push(found.length);
      return found.seconds;
    };
    const times: number[] = [];
    for (const method of methods) times.push(await medianOverSeeds(seeds, (seed) => secondsFor(method, seed)));
    // A livelock has no shortest known run.
    const traces = [times.some(Number.isFinite) ? median(lengths) : "", shortestKnown(model.modelName) || ""];
    rows.push([`\`${model.modelName}\``, ...times.map(timeOrMiss), ...(hasTraces ? traces.map(String) : [])]);
  }
  const titles = [...methods.map((method) => TITLES[method]), ...(hasTraces ? ["steps", "shortest known"] : [])];
  console.log(table(columnsOf("bug", ...titles), rows));
}

function shortestKnown(name: string): number {
  const { script = "" } = shortestRuns.find(({ model }) => model.modelName === name) ?? {};
  return script.split("\n").filter((line) => /^\s*[^#\s]/.test(line)).length;
}
