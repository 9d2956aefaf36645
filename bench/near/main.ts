/**
 * Measures `synod check --near` with the traces of the published safety bugs, as CPU time of the whole command with
 * one worker. See bench/README.md.
 *
 * - `repaired`: whether level 0 is exhausted with the fix.
 * - `unreplayed`: level 0 with the bug and a trace that cannot be replayed, so that only the search can find the bug.
 * - `incomplete`: where each incomplete fix is caught, beside the result of `synod replay`.
 */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { matching } from "../lib/arguments.ts";
import { BenchFailure } from "../lib/failure.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { run, synodCommand, VERDICT_CODES } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";
import { count, digits } from "../lib/units.ts";
import { incompleteFixes, writeEditedModel } from "./incomplete-fixes.ts";
import { tracedModels, traceOf } from "./traces.ts";

const HELD = 0;
const VIOLATED = 1;

const LEVEL_0_SECONDS = 60;
const INCOMPLETE_SECONDS = 30;

/** The part of a JSON report that the tables show. A check that searched nothing has only a verdict. */
interface Reported {
  readonly verdict: string;
  readonly inconclusive?: { readonly kind: string };
  readonly distinct?: number;
  /** `level` is the highest level that was exhausted, and `searched` is that of the last search. */
  readonly external?: {
    readonly level: number | null;
    readonly searched: number;
    readonly isBeyond?: true;
    readonly isReplay?: true;
  };
}

interface NearCheck {
  readonly file: string;
  readonly trace?: string;
  readonly options?: readonly string[];
  /** CPU seconds. */
  readonly limit?: number;
}

async function checkNear(model: string, check: NearCheck, folder: string) {
  const { file, trace = traceOf(model), options = [], limit = Number.POSITIVE_INFINITY } = check;
  const args = ["check", `${file}/natural`, "--near", trace, ...options, "--reporter", "json", "--out", folder];
  const { end, cost, printed } = await run(synodCommand(args), folder, { exitCodes: VERDICT_CODES, limit });
  const reported: Reported = end === "limit" ? { verdict: "time limit" } : JSON.parse(printed).models[0];
  console.error(`${model}  ${reported.verdict}  ${digits(cost.cpu)} s`);
  return { ...reported, model, exitCode: end, cpu: cost.cpu };
}

type Checked = Awaited<ReturnType<typeof checkNear>>;

/** A trace that still fails is reported without a search. This copy has the same events, but no replay. */
function writeUnplayableTrace(model: string, folder: string): string {
  const trace = JSON.parse(readFileSync(resolve(ROOT, traceOf(model)), "utf8"));
  const event = { kind: "deliver", node: "nobody 0", from: "nobody 0", message: { type: "nothing" } };
  const path = join(folder, `${model}.json`);
  writeFileSync(path, JSON.stringify({ ...trace, steps: [{ ...trace.steps[0], event }, ...trace.steps] }));
  return path;
}

async function checkLevel0(bug: boolean, { row, folder }: Settings, traceFor = traceOf): Promise<Checked[]> {
  const results: Checked[] = [];
  const options = ["--set", `bug=${bug}`, "--external", "0"];
  for (const model of matching(row, tracedModels)) {
    const check = { file: `models/published/${model}.ts`, trace: traceFor(model), options, limit: LEVEL_0_SECONDS };
    results.push(await checkNear(model, check, folder));
  }
  return results;
}

function tableOfLevel0(results: readonly Checked[]): string {
  const rows = results.map(({ model, exitCode, verdict, inconclusive, distinct, cpu }) => [
    `\`${model}\``,
    exitCode === HELD ? "exhausted" : inconclusive?.kind === "vacuous" ? "vacuous" : verdict,
    distinct === undefined ? "" : count(distinct),
    `${digits(cpu)} s`,
  ]);
  return table(["bug", "level 0", "states", "CPU time"], rows);
}

async function measureRepaired(setting: Settings): Promise<void> {
  const results = await checkLevel0(false, setting);
  const finished = results.filter(({ exitCode, cpu }) => exitCode === HELD && cpu <= LEVEL_0_SECONDS);
  console.log(tableOfLevel0(results));
  console.log(`\nLevel 0 is exhausted within ${LEVEL_0_SECONDS} s for ${finished.length} of ${results.length}.`);
}

async function measureUnreplayed(setting: Settings): Promise<void> {
  console.log(tableOfLevel0(await checkLevel0(true, setting, (model) => writeUnplayableTrace(model, setting.folder))));
}

function replayResult(file: string, model: string): string {
  const args = [join(ROOT, "dist/cli.cjs"), "replay", traceOf(model), file];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" });
  if (status === HELD) return "passes";
  if (status === VIOLATED) return "fails";
  if (/step \d+ is no longer possible/.test(stdout)) return "step not enabled";
  throw new BenchFailure(`the replay of ${model} exited with code ${status}:\n${stderr}`);
}

function caughtIn({ exitCode, external }: Checked): string {
  if (exitCode === HELD) return "missed: passes";
  if (exitCode !== VIOLATED) return "missed: inconclusive";
  if (external?.isReplay) return "the trace, with waiting";
  return external?.isBeyond ? "whole model" : `level ${external?.searched}`;
}

async function measureIncomplete({ row, folder }: Settings): Promise<void> {
  const rows: string[][] = [];
  let caught = 0;
  for (const fix of matching(row, incompleteFixes, ({ model }) => model)) {
    const file = writeEditedModel(fix, folder);
    const checked = await checkNear(fix.model, { file }, folder);
    const { exitCode, external, cpu } = checked;
    if (exitCode === VIOLATED && cpu <= INCOMPLETE_SECONDS) caught += 1;
    rows.push([
      `\`${fix.model}\`: ${fix.about}`,
      replayResult(file, fix.model),
      caughtIn(checked),
      `${external?.level ?? "none"}`,
      `${digits(cpu)} s`,
    ]);
  }
  console.log(table(["incomplete fix", "replay", "caught in", "level exhausted", "CPU time"], rows));
  console.log(`\n${caught} of ${rows.length} are caught within ${INCOMPLETE_SECONDS} s.`);
}

const parts = {
  repaired: measureRepaired,
  unreplayed: measureUnreplayed,
  incomplete: measureIncomplete,
};
await main(parts, ["row"]);
