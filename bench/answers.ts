/**
 * Measures how soon plain `synod check` answers. It needs Linux and GNU time. Run `node build.mjs` first, here and in
 * the checkout given by `--against`.
 *
 *     node --conditions=synod-source --import tsx bench/answers.ts WHAT [--against DIR] [--runs N] [--row PATTERN]
 *
 * - `passes`: sound configurations, beside each engine alone.
 * - `failures`: the published bugs, beside `synod simulate --seed 1`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { measureFailures } from "./answers/failures.ts";
import { measurePasses } from "./answers/passes.ts";
import { BenchFailure } from "./failure.ts";

const text = { type: "string" } as const;
const { values, positionals } = parseArgs({
  options: { against: text, runs: text, row: text },
  allowPositionals: true,
});

const measure = { passes: measurePasses, failures: measureFailures }[positionals[0] ?? ""];
if (measure === undefined) throw new BenchFailure("say what to measure: passes or failures");
const runs = Number(values.runs ?? 3);
if (!(runs >= 1)) throw new BenchFailure("--runs must be a positive number");

const folder = mkdtempSync(join(tmpdir(), "synod-answers-"));
try {
  const against = values.against === undefined ? undefined : resolve(values.against);
  console.log(await measure({ against, runs, row: new RegExp(values.row ?? ""), folder }));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
