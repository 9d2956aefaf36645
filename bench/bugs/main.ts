/** Measures the CPU time to find a bug. See bench/README.md. */
import type { Model } from "synod";
import * as models from "../../models/published/index.ts";
import { matching } from "../lib/arguments.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { geometricMean } from "../lib/statistics.ts";
import { digits } from "../lib/units.ts";
import { Attempts, MISSED } from "./attempts.ts";
import { compareEngines } from "./engines.ts";
import { type Bug, byPlainScheduler, bySynod, type Method } from "./methods.ts";
import { plainLoop } from "./plain-loop.ts";

/** Strategies are tuned with lower seeds. */
const FIRST_SEED = 1001;

const MODELS = Object.values(models) as Model[];
const PUBLISHED = MODELS.map(({ modelName }) => ({ name: modelName, file: `published/${modelName}.ts` }));
const SMALL_RAFT = ["truncate", "sessions", "unsaved-vote"].map((name) => ({ name, file: "model.ts" }));
const SNAPSHOT = [{ name: "missed-snapshot", file: "missed-snapshot.ts" }];

const timeOrMiss = (seconds: number) => (seconds === MISSED ? "missed" : `${digits(seconds)} s`);

/** The methods take turns seed by seed, so that the load of the machine affects them equally. */
async function compare(bugs: readonly Bug[], methods: readonly Method[], { row, runs = 9, seconds = 10 }: Settings) {
  const known = bugs.filter((bug) => methods.every((method) => method.knows(bug)));
  const columns = methods.map((method) => ({ method, medians: [] as number[] }));
  const rows: string[][] = [];
  for (const bug of matching(row, known, ({ name }) => name)) {
    const cells = columns.map((column) => ({ ...column, attempts: new Attempts(runs, seconds) }));
    for (let seed = FIRST_SEED; seed < FIRST_SEED + runs; seed++)
      for (const { method, attempts } of cells) await attempts.add((limit) => method.secondsFor(bug, seed, limit));
    for (const { medians, attempts } of cells) medians.push(Math.min(attempts.median, seconds));
    rows.push([`\`${bug.name}\``, ...cells.map(({ attempts }) => timeOrMiss(attempts.median))]);
    console.error(rows.at(-1)?.join("  "));
  }
  const means = columns.map(({ medians }) => timeOrMiss(geometricMean(medians)));
  if (rows.length > 1) rows.push([`geometric mean, with a miss as ${seconds} s`, ...means]);
  console.log(table(["bug", ...methods.map(({ title }) => title)], rows));
}

await main(
  {
    simulate: (settings) => compare(PUBLISHED, bySynod("simulate", settings), settings),
    check: (settings) => compare(PUBLISHED, bySynod("check", settings), settings),
    plain: (settings) => compare(SMALL_RAFT, [byPlainScheduler(settings), ...bySynod("simulate", settings)], settings),
    snapshot: (settings) => compare(SNAPSHOT, bySynod("simulate", settings), settings),
    loop: (settings) => compare(PUBLISHED, [plainLoop(MODELS)], settings),
    engines: compareEngines,
  },
  ["row", "runs", "seconds", "against"],
);
