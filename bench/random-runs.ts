/**
 * Measures random simulation. Run `node build.mjs` first, here and in the checkout given by `--against`.
 *
 *     node --conditions=synod-source --import tsx bench/random-runs.ts WHAT [--seconds N] [--row TEXT]
 *
 * - `rates --against DIR [--repeats N]`: steps per second, beside another version and beside a bare loop over Immer.
 * - `bugs --against DIR`: seeded bugs found per second, beside another version.
 * - `five-servers`: the seeded bugs of the replicated log at five servers.
 * - `memory`: the resident memory of one long simulation of the large replicated log.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { Model } from "synod";
import { BenchFailure } from "./failure.ts";
import { bugsAtFiveServers, compareBugs, simulatedUntil, versionIn } from "./random/bugs.ts";
import { cpuSeconds, LARGE } from "./random/large.ts";
import { measureRates } from "./random/rates.ts";
import { ROOT } from "./root.ts";
import { megabytes } from "./units.ts";

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  options: { against: text, seconds: text, repeats: text, row: text },
  allowPositionals: true,
});
const { row = "" } = values;

function positive(name: "seconds" | "repeats", usual: number): number {
  const value = Number(values[name] ?? usual);
  if (value > 0) return value;
  throw new BenchFailure(`--${name} must be a positive number`);
}

function against(): string {
  if (values.against !== undefined) return resolve(values.against);
  throw new BenchFailure("--against must name a built checkout of another version");
}

function printRates(): void {
  const options = { against: against(), seconds: positive("seconds", 30), repeats: positive("repeats", 3), row };
  const folder = mkdtempSync(join(tmpdir(), "synod-random-"));
  try {
    console.log(measureRates({ ...options, folder }));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Prints the peak of each tenth of the time. */
async function printMemory(seconds: number): Promise<void> {
  const version = await versionIn(ROOT);
  const model = version.models.find(({ modelName }) => modelName === "replicated-log") as Model;
  const peaks = new Array<number>(10).fill(0);
  const start = cpuSeconds();
  const { steps, failures } = await simulatedUntil(version, model(LARGE), 1, start + seconds, () => {
    const tenth = Math.min(9, Math.floor((10 * (cpuSeconds() - start)) / seconds));
    peaks[tenth] = Math.max(peaks[tenth] ?? 0, process.memoryUsage.rss());
  });
  console.log(`${steps} steps, ${failures.length} failures; peaks: ${peaks.map(megabytes).join(", ")}`);
}

const [what] = positionals;
if (what === "rates") printRates();
else if (what === "bugs") await compareBugs(against(), positive("seconds", 1), row);
else if (what === "five-servers") await bugsAtFiveServers(positive("seconds", 60), row);
else if (what === "memory") await printMemory(positive("seconds", 600));
else throw new BenchFailure("say what to measure: rates, bugs, five-servers or memory");
