// Tests the coverage statistics: distinct states, the rate of new ones, and phases.
import * as fc from "fast-check";
import { check, simulate, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { twoPhaseCommit } from "../../../../models/two-phase-commit/index.ts";
import { CoverageTally } from "../../../../src/random/simulate/results/coverage.ts";
import { FILE_LAYOUT } from "../../../../src/report/parts/layout.ts";
import { renderCoverage } from "../../../../src/report/simulation-coverage.ts";
import { findPhase } from "../../../../src/search/engine/event-attributes.ts";
import { lock } from "../../../fixtures/lock.ts";

test("counts distinct states exactly", async () => {
  const round = fc.array(fc.array(fc.nat({ max: 3000 }), { maxLength: 400, size: "max" }), {
    minLength: 1,
    maxLength: 9,
  });
  const exact = fc.property(fc.array(round, { minLength: 1, maxLength: 4 }), (rounds) => {
    const tally = new CoverageTally();
    for (const runs of rounds) tally.add({ runs: runs.map((states) => Float64Array.from(states)), exercised: [] });
    expect(tally.result.states).toBe(new Set(rounds.flat(2)).size);
  });
  await fc.assert(exact, { numRuns: 50, seed: 1 });
});

test("enough runs cover exactly the reachable states", async () => {
  const { distinct } = await check(lock());
  const { coverage } = await simulate(lock(), { seed: 1, runs: 1000 });
  expect(coverage.states).toBe(distinct);
  expect(coverage.newPerThousandRuns).toBe(0);
});

test("the rate of new states is that of the last quarter of the runs", () => {
  const tally = new CoverageTally();
  // Each of the first 192 runs has ten new states, and each later one has two.
  const listStates = (run: number) => Float64Array.from({ length: run < 192 ? 10 : 2 }, (_, at) => 1 + 10 * run + at);
  tally.add({ runs: Array.from({ length: 256 }, (_, run) => listStates(run)), exercised: [] });
  expect(tally.result.newPerThousandRuns).toBe(2000);
});

test("counts steps by kind and by the phase of the acting node", async () => {
  const { coverage, steps } = await simulate(lock({ clients: 1 }), { strategy: "uniform", seed: 1, runs: 10 });
  expect(coverage.exercised).toEqual([
    { sort: "ask", phase: "client idle", times: 10 },
    { sort: "grant", phase: "client waiting", times: 10 },
    { sort: "leave", phase: "client holding", times: 10 },
    { sort: "release", phase: "server", times: 10 },
    { sort: "request", phase: "server", times: 10 },
  ]);
  expect(steps).toBe(50);
  expect(coverage.missing).toContainEqual({ sort: "grant", phase: "client idle" });
  expect(coverage.missing).not.toContainEqual(expect.objectContaining({ phase: "server" }));
});

test("a transition system has step kinds but no phases", async () => {
  const { coverage } = await simulate(twoPhaseCommit({ rms: 3 }), { seed: 1, runs: 50 });
  expect(new Set(coverage.exercised.map(({ phase }) => phase))).toEqual(new Set([""]));
  expect(coverage.missing).toEqual([]);
});

test("the phase is a string field called phase, at the top level or one level down", () => {
  expect(findPhase({ phase: "leading" })).toBe("leading");
  expect(findPhase({ leadership: { phase: "following" }, log: [] })).toBe("following");
  expect(findPhase({ phase: 3, vote: null })).toBe(undefined);
  expect(findPhase(7)).toBe(undefined);
});

test("a run counts a state once, however often it returns to it", async () => {
  const next = ({ hour }: { hour: number }) => ({ hour: (hour + 1) % 3 });
  const system = transitionSystem({ initial: { hour: 0 }, actions: [{ name: "tick", reads: ["hour"], next }] });
  const model = { name: "clock", parameters: {}, system, properties: [] };
  const { coverage, steps } = await simulate(model, { seed: 1, runs: 1, depth: 10, strategy: "uniform" });
  expect(steps).toBe(10);
  expect(coverage.states).toBe(3);
});

test("the coverage report fits the line width", () => {
  const coverage = {
    states: 7080,
    statesAreMore: false,
    newPerThousandRuns: 8083,
    exercised: [
      { sort: "accept", phase: "acceptor", times: 3720 },
      { sort: "accepted", phase: "proposer proposing", times: 3230 },
      { sort: "learn", phase: "learner", times: 1250 },
      { sort: "prepare", phase: "acceptor", times: 3340 },
      { sort: "promise", phase: "proposer preparing", times: 2380 },
      { sort: "start", phase: "proposer", times: 1220 },
    ],
    missing: [
      { sort: "accepted", phase: "proposer preparing" },
      { sort: "accepted", phase: "proposer" },
      { sort: "promise", phase: "proposer proposing" },
      { sort: "promise", phase: "proposer" },
      { sort: "start", phase: "proposer proposing" },
      { sort: "start", phase: "proposer preparing" },
    ],
  };
  const lines = renderCoverage(coverage, { ...FILE_LAYOUT, width: 70 });
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(70);
  expect(lines.join("\n")).toMatchInlineSnapshot(`
    "    coverage: 8,083 new states per 1,000 runs at the end
        accept    acceptor 3.72k
        accepted  proposer proposing 3.23k,
                  never proposer preparing or proposer
        learn     learner 1.25k
        prepare   acceptor 3.34k
        promise   proposer preparing 2.38k,
                  never proposer proposing or proposer
        start     proposer 1.22k,
                  never proposer proposing or proposer preparing"
  `);
});
