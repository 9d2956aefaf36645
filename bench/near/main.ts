/**
 * Measures `synod check --near` with the traces of the published safety bugs, as CPU time of the whole command. See
 * bench/README.md.
 *
 * - `repaired`: whether each correct fix passes.
 * - `incomplete`: with how many seeds each incomplete fix is caught. `--runs` is the number of seeds.
 */

import { matching } from "../lib/arguments.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { run, synodCommand, VERDICT_CODES } from "../lib/process.ts";
import { count, digits } from "../lib/units.ts";
import { incompleteFixes, writeEditedModel } from "./incomplete-fixes.ts";
import { tracedModels, traceOf } from "./traces.ts";

const PASSED = 0;
const VIOLATED = 1;
/** No seed from here on was used while the runs near a trace were designed. */
const FIRST_SEED = 7101;
const LIMIT_SECONDS = 60;

/** The part of a JSON report that the tables show. */
interface Reported {
  readonly verdict: string;
  readonly runs: number;
  readonly near: { readonly steps: number; readonly matched: number };
}

async function checkNear(model: string, file: string, options: readonly string[], folder: string) {
  const args = [
    "check",
    `${file}/natural`,
    "--near",
    traceOf(model),
    ...options,
    "--reporter",
    "json",
    "--out",
    folder,
  ];
  const limits = { exitCodes: VERDICT_CODES, limit: LIMIT_SECONDS };
  const { end, cost, printed } = await run(synodCommand(args), folder, limits);
  const reported: Reported | undefined = end === "limit" ? undefined : JSON.parse(printed).simulations[0];
  const { verdict = "time limit", runs = 0, near } = reported ?? {};
  console.error(`${model}  ${verdict}  ${digits(cost.cpu)} s`);
  return { exitCode: end, cpu: cost.cpu, verdict, runs, matched: near ? `${near.matched} of ${near.steps}` : "" };
}

async function measureRepaired({ row, folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  let passed = 0;
  for (const model of matching(row, tracedModels)) {
    const options = ["--set", "bug=false", "--seed", String(FIRST_SEED)];
    const { exitCode, verdict, matched, runs, cpu } = await checkNear(
      model,
      `models/published/${model}.ts`,
      options,
      folder,
    );
    if (exitCode === PASSED) passed++;
    rows.push([`\`${model}\``, verdict, matched, count(runs), `${digits(cpu)} s`]);
  }
  console.log(table(["bug", "verdict", "steps matched", "runs", "CPU time"], rows));
  console.log(`\n${passed} of ${rows.length} pass.`);
}

async function measureIncomplete({ row, runs: seeds = 5, folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  const caughtBySeed = Array<number>(seeds).fill(0);
  for (const fix of matching(row, incompleteFixes, ({ model }) => model)) {
    const file = writeEditedModel(fix, folder);
    const results = [];
    for (const at of caughtBySeed.keys()) {
      const result = await checkNear(fix.model, file, ["--seed", String(FIRST_SEED + at)], folder);
      if (result.exitCode === VIOLATED) caughtBySeed[at] = (caughtBySeed[at] ?? 0) + 1;
      results.push(result);
    }
    rows.push([
      `\`${fix.model}\`: ${fix.about}`,
      results[0]?.matched ?? "",
      `${results.filter(({ exitCode }) => exitCode === VIOLATED).length} of ${seeds}`,
      `${digits(Math.max(...results.map(({ cpu }) => cpu)))} s`,
    ]);
  }
  console.log(table(["incomplete fix", "steps matched", "seeds that catch it", "most CPU time"], rows));
  console.log(`\nOf ${rows.length} fixes, the seeds from ${FIRST_SEED} on catch ${caughtBySeed.join(", ")}.`);
}

await main(
  { repaired: measureRepaired, incomplete: measureIncomplete },
  { repaired: ["row"], incomplete: ["row", "runs"] },
);
