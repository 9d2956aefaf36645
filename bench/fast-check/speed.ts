/**
 * Compares the steps per CPU second of `schedules` with those of `simulate`. The target is at least half. All get the
 * same CPU time and begin with empty caches, and they take turns for each seed.
 */
import fc from "fast-check";
import type * as Synod from "../../src/index.ts";
import type { Drawn } from "../../src/testing/drawn.ts";
import { BenchFailure } from "../failure.ts";
import { columnsOf, table } from "../markdown.ts";
import { cpuSeconds } from "../random/large.ts";
import { median } from "../random/seeds.ts";
import { builtIn, modelIn, versionIn } from "../random/version.ts";
import { ROOT } from "../root.ts";

/** A large and a small actor system, and a transition system. */
const MODELS = [{ name: "raft", configuration: "large" }, { name: "basic-paxos" }, { name: "two-phase-commit" }];
const STRATEGIES = ["portfolio", "uniform"];

interface Trial {
  readonly synod: typeof Synod;
  readonly model: Synod.Checkable;
  readonly strategy: string;
  readonly seed: number;
  readonly isSpent: () => boolean;
}

/** Each way of making runs returns the number of steps that count for it. */
const WAYS = [stepsSimulated, stepsSeen, stepsChecked];

async function stepsSimulated({ synod, model, strategy, seed, isSpent }: Trial): Promise<number> {
  const spent = new AbortController();
  const onProgress = () => {
    if (isSpent()) spent.abort();
  };
  const options = { strategy, seed, runs: Number.MAX_SAFE_INTEGER, signal: spent.signal, onProgress };
  return (await synod.simulate(model, options)).steps;
}

/** Counts the steps that a predicate sees in `states`. */
function stepsSeen(trial: Trial): number {
  let steps = 0;
  testUntilSpent(trial, trial.synod.schedules(trial.model, { strategy: trial.strategy }), ({ states }) => {
    steps += states.length - 1;
    return states.every((state) => state !== undefined);
  });
  return steps;
}

/** Counts the steps behind `holds`. They include those of guided runs, which only the arbitrary's own walk knows. */
function stepsChecked(trial: Trial): number {
  const runs = trial.synod.schedules(trial.model, { strategy: trial.strategy });
  const generate = runs.generate.bind(runs);
  let steps = 0;
  runs.generate = (random, biasFactor) => {
    const value = generate(random, biasFactor);
    steps = (value.context as Drawn<unknown>).source.runs.runner.checked.steps;
    return value;
  };
  testUntilSpent(trial, runs, ({ holds }) => holds);
  return steps;
}

function testUntilSpent<Run>({ seed, isSpent }: Trial, runs: fc.Arbitrary<Run>, passes: (run: Run) => boolean): void {
  const property = fc.property(runs, (run) => {
    if (!passes(run)) return false;
    if (isSpent()) throw new fc.PreconditionFailure(true);
    return true;
  });
  const { counterexample } = fc.check(property, { seed, numRuns: Number.MAX_SAFE_INTEGER, endOnFailure: true });
  if (counterexample !== null) throw new BenchFailure(`a run with seed ${seed} failed`);
}

/** Returns the median rate of each way. An earlier seed warms up the compiler, and is not counted. */
async function ratesOf(trialFor: () => Omit<Trial, "seed" | "isSpent">, seeds: readonly number[], seconds: number) {
  const rateOf = async (way: (typeof WAYS)[number], seed: number) => {
    const trial = trialFor();
    const start = cpuSeconds();
    const steps = await way({ ...trial, seed, isSpent: () => cpuSeconds() > start + seconds });
    return steps / (cpuSeconds() - start);
  };
  for (const way of WAYS) await rateOf(way, 0);
  const rates = WAYS.map((): number[] => []);
  for (const seed of seeds) for (const [at, way] of WAYS.entries()) rates[at]?.push(await rateOf(way, seed));
  return rates.map(median);
}

export async function measureSpeed(seeds: readonly number[], seconds: number, row: RegExp): Promise<void> {
  const synod: typeof Synod = await builtIn(ROOT, "synod.js");
  const version = await versionIn(ROOT);
  const rows: string[][] = [];
  for (const { name, configuration } of MODELS) {
    const defined = modelIn(version, name);
    const build = () => (configuration === undefined ? defined() : defined.configured(configuration));
    for (const strategy of STRATEGIES) {
      const title = `${build().name} ${strategy}`;
      if (!row.test(title)) continue;
      const [simulated = 0, ...others] = await ratesOf(() => ({ synod, model: build(), strategy }), seeds, seconds);
      const compared = others.flatMap((rate) => [rate.toFixed(0), (rate / simulated).toFixed(2)]);
      rows.push([title, simulated.toFixed(0), ...compared]);
      console.error(rows.at(-1)?.join(" | "));
    }
  }
  console.log(table(columnsOf("steps per CPU second", "simulate", "states", "ratio", "holds", "ratio"), rows));
}
