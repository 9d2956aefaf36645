// Threads that help to simulate: their results are those of a single thread, even if some die, and they end when they
// must. That the runs are the same is seen on the command line (cli/simulate-workers.test.ts).

import { pathToFileURL } from "node:url";
import { type SimulateOptions, type SimulationResult, simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { bundled } from "../bundled.ts";
import { temporaryFolder } from "../folder.ts";

const entry = pathToFileURL(await bundled(new URL("./member.ts", import.meta.url), temporaryFolder("crew")));

function crewOf(members: number, diesAfter = 0): NonNullable<SimulateOptions["crew"]> {
  return { members, entry, data: { diesAfter }, atOnce: true };
}

/** What was found, without what it took to find it. */
function found({ seconds: _, rate: __, memory: ___, engine: ____, properties, ...result }: SimulationResult) {
  return { ...result, properties: properties.map(({ evaluations: _____, ...property }) => property) };
}

const options = { seed: 1, runs: 1000 };
const alone = await simulate(basicPaxos(), options);

test("what a thread has taken and not made is made by another", async () => {
  const together = await simulate(basicPaxos(), { ...options, crew: crewOf(1, 60) });
  expect(found(together)).toEqual(found(alone));
  expect(together.engine.threads).toBe(1);
});

test("threads that do not find the model are done without", async () => {
  const crew = { ...crewOf(2), entry: new URL("./nowhere.ts", import.meta.url) };
  const together = await simulate(basicPaxos(), { ...options, crew });
  expect(found(together)).toEqual(found(alone));
});

test("an interrupt ends all of them, and what they have made is counted", async () => {
  const stop = new AbortController();
  const result = await simulate(basicPaxos(), {
    seed: 1,
    runs: 1e9,
    crew: crewOf(2),
    signal: stop.signal,
    // More than two rounds have, so that another thread has made some of them.
    onProgress: ({ runs }) => {
      if (runs > 600) stop.abort();
    },
  });
  expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "interrupted" }, engine: { threads: 2 } });
  expect(result.steps).toBeGreaterThan(result.runs);
  expect(result.coverage.curve.at(-1)?.runs).toBe(result.runs);
});

test.runIf(process.env.SYNOD_FULL)("a time that is over ends all of them", async () => {
  const result = await simulate(basicPaxos(), { seed: 1, time: 2, crew: crewOf(1) });
  // How much is seen in that time depends on the machine.
  expect(result.runs).toBeGreaterThan(0);
  expect(result.seconds).toBeGreaterThan(1.9);
  expect(result.seconds).toBeLessThan(12);
});
