// Worker threads must give the same results as a single thread, even if some crash, and must stop when required.
// test/commands/simulate-workers.full.test.ts checks from the command line that the runs are identical.

import { pathToFileURL } from "node:url";
import type { SimulateOptions } from "synod";
import { type SimulationResult, simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { overflow } from "../../check/overflow.ts";
import { bundled } from "../../support/bundled.ts";
import { temporaryFolder } from "../../support/folder.ts";

const entry = pathToFileURL(await bundled(new URL("./member.ts", import.meta.url), temporaryFolder("workers")));

function workersOf(members: number, diesAfter = 0): NonNullable<SimulateOptions["workers"]> {
  return { members, entry, data: { diesAfter }, atOnce: true };
}

/** Returns the result without its timing and resource statistics. */
function found({ seconds: _, rate: __, memory: ___, engine: ____, properties, ...result }: SimulationResult) {
  return { ...result, properties: properties.map(({ evaluations: _____, ...property }) => property) };
}

const options = { seed: 1, runs: 1000, depth: 8 };
const alone = await simulate(basicPaxos(), options);

test("another thread takes over the unfinished runs of a crashed thread", async () => {
  const together = await simulate(basicPaxos(), { ...options, workers: workersOf(2, 60) });
  expect(found(together)).toEqual(found(alone));
  expect(together.engine.threads).toBe(1);
});

test("continues without threads that cannot load the model", async () => {
  const workers = { ...workersOf(2), entry: new URL("./nowhere.ts", import.meta.url) };
  const together = await simulate(basicPaxos(), { ...options, workers });
  expect(found(together)).toEqual(found(alone));
});

test("a failure in the first round does not wait for the threads to load", async () => {
  const neverReady = new URL("data:text/javascript,setInterval(() => {}, 1000)");
  const workers = { ...workersOf(2), entry: neverReady };
  const result = await simulate(overflow({ room: 2 }), { seed: 1, strategy: "uniform", workers });
  expect(result.verdict).toBe("violated");
});

test("an interrupt stops all threads and counts their runs", async () => {
  const stop = new AbortController();
  const result = await simulate(basicPaxos(), {
    seed: 1,
    runs: 1e9,
    workers: workersOf(2),
    signal: stop.signal,
    // This is more than two rounds, so another thread must have contributed.
    onProgress: ({ runs }) => {
      if (runs > 600) stop.abort();
    },
  });
  expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "interrupted" }, engine: { threads: 3 } });
  expect(result.steps).toBeGreaterThan(result.runs);
  expect(result.coverage.exercised.reduce((sum, { times }) => sum + times, 0)).toBeGreaterThanOrEqual(result.runs);
});
