/** Runs the shards of a nightly job. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

export const temp = temporaryFolder("nightly");
export const MODEL = join(import.meta.dirname, "../../../fixtures/nightly.ts");
const LIMITS = { vacuous: "1", warns: "2", passes: "3", doubts: "4" };
export const QUICK = ["--seed", "1", "--strategy", "uniform", "--workers", "1"];

/** Runs one shard for each fate, and merges them without options. The last exit code is that of the merge. */
export async function night(fates: readonly (keyof typeof LIMITS)[], ...options: readonly string[]) {
  const folder = mkdtempSync(join(temp, "night-"));
  const ran = [];
  for (const [at, fate] of fates.entries()) {
    vi.stubEnv("COUNTER_LIMIT", LIMITS[fate]);
    const shard = ["--runs", "272", "--shard", `${at + 1}/${fates.length}`];
    ran.push(await run(folder, ["simulate", `${MODEL}/drawn`, ...QUICK, ...shard, ...options]));
  }
  const files = fates.map((_, at) => `reports/simulate-shard-${at + 1}-of-${fates.length}.json`);
  ran.push(await run(folder, ["merge", ...files]));
  return { folder, codes: ran.map(({ code }) => code), texts: ran.map(({ stdout }) => stdout) };
}
