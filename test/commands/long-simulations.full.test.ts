// Long simulations give the same runs and the same failure with any number of threads.
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { ROUND_LENGTH } from "../../src/random/simulate/runner.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { seedWhere } from "../support/seeds.ts";
import { synod } from "../support/started.ts";

const folder = temporaryFolder("simulate-workers", IN_REPOSITORY);

/** Returns the normalized JSON report, the saved traces, and the threads that performed the runs. */
async function simulated(workers: number, ...words: string[]) {
  const out = mkdtempSync(join(folder, "run-"));
  const common = ["--workers", String(workers), "--reporter", "json", "--out", out, "--quiet"];
  const { code, stdout } = await synod("simulate", ...words, ...common);
  const document = JSON.parse(stdout, (key, value) =>
    ["timings", "seconds", "memory", "evaluations", "trace"].includes(key) ? undefined : value,
  );
  const threads = document.models.map(({ engine }: { engine?: { threads: number } }) => engine?.threads);
  for (const model of document.models) delete model.engine;
  const traces = readdirSync(out, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => [name, readFileSync(join(parentPath, name), "utf8")]);
  return { found: { code, document, traces }, threads };
}

/** Use enough runs of the correct model for every thread to get some. */
const RUNS = 1500;

test("produces the same runs and stops at the same failure with one or several threads", async () => {
  // The failure must come after two rounds, so that several threads participate.
  const seed = await seedWhere(async (seed) => {
    const { asExpected, runs } = await simulate(basicPaxos.configured("adopt-lowest"), { seed, runs: RUNS, depth: 20 });
    return asExpected && runs > 2 * ROUND_LENGTH;
  });
  const words = [
    "basic-paxos/adopt-lowest",
    "two-phase-commit/",
    "--seed",
    String(seed),
    "--runs",
    String(RUNS),
    "--depth",
    "20",
    "--coverage",
  ];
  const { found, threads } = await simulated(1, ...words);
  expect(threads).toEqual([1, 1]);
  expect(found.document.models[0]).toMatchObject({ verdict: "violated", asExpected: true });
  expect(found.document.models[0].runs).toBeGreaterThan(2 * ROUND_LENGTH);
  expect(found.document.models[1].runs).toBe(RUNS);
  expect(found.traces.length).toBe(2);
  for (const workers of [2, 4]) {
    const again = await simulated(workers, ...words);
    expect(again.found).toEqual(found);
    expect(again.threads[1]).toBe(workers);
    expect(again.threads[0]).toBeGreaterThan(1);
  }
});
