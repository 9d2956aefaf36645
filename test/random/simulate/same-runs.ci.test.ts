// A seed must produce the same runs with and without caches, regardless of earlier runs and of sharding.

import { action, always, type Checkable, canonicalText, simulate, transitionSystem, violation } from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { twoPhaseCommit } from "../../../models/two-phase-commit/index.ts";
import { IndependentRuns } from "../../../src/random/simulate/independent-runs.ts";
import { RandomRunner, ROUND_LENGTH } from "../../../src/random/simulate/runner.ts";
import { PORTFOLIO } from "../../../src/random/simulate/strategies.ts";
import { expectSameRuns } from "./same-runs.ts";

const DEPTH = 40;
const RUNS_PER_ROUND = 12;

function runnerOf(model: Checkable, strategy: string, seed: number) {
  return new RandomRunner(model, { seed, strategy, depth: DEPTH });
}

const models: readonly Checkable[] = [
  basicPaxos({ restarts: 1, losses: 1, duplications: 1 }),
  twoPhaseCommit({ rms: 3 }),
];

test.each(models)("every strategy produces the same runs of $name with and without caches", expectSameRuns);

/** Returns the serialized schedules of the given rounds. */
function roundsOf(runner: RandomRunner<unknown>, rounds: readonly number[], runs: number): Map<number, string> {
  const schedules = new Map<number, string>();
  for (const round of rounds) {
    for (let run = round * ROUND_LENGTH; run < round * ROUND_LENGTH + runs; run++) {
      const end = runner.play(run);
      schedules.set(run, `${end} ${canonicalText(runner.schedule)}`);
    }
  }
  return schedules;
}

test("a round does not depend on when or where other rounds run", () => {
  const model = replicatedLog.configured("takeover");
  const runsOf = (...rounds: readonly number[]) => roundsOf(runnerOf(model, PORTFOLIO, 5), rounds, RUNS_PER_ROUND);
  const together = runsOf(0, 1, 2);
  const backwards = runsOf(2, 1, 0);
  const apart = [0, 1, 2].flatMap((round) => [...runsOf(round)]);
  expect(new Map([...backwards].sort(([a], [b]) => a - b))).toEqual(together);
  expect(new Map(apart)).toEqual(together);
  expect(new Set(together.values()).size).toBeGreaterThan(RUNS_PER_ROUND);
});

test("runs do not depend on the contents of the caches", () => {
  const model = replicatedLog.configured("takeover");
  const fresh = roundsOf(runnerOf(model, PORTFOLIO, 5), [0], RUNS_PER_ROUND);
  const other = runnerOf(model, PORTFOLIO, 6);
  roundsOf(other, [0], RUNS_PER_ROUND);
  other.reset(5);
  expect(roundsOf(other, [0], RUNS_PER_ROUND)).toEqual(fresh);
});

test("an independent run does not depend on earlier ones", () => {
  const createRuns = () => new IndependentRuns(replicatedLog.configured("takeover"), { depth: DEPTH });
  const used = createRuns();
  for (let seed = 0; seed < RUNS_PER_ROUND; seed++)
    expect(canonicalText(used.play(seed).schedule)).toBe(canonicalText(createRuns().play(seed).schedule));
});

test("the same seed gives a byte-identical result, and a different seed does not", async () => {
  const once = async (seed: number) => {
    const {
      seconds: _,
      rate: __,
      memory: ___,
      ...result
    } = await simulate(basicPaxos.configured("lose-vote"), { seed, runs: 60 });
    return JSON.stringify(result);
  };
  const first = await once(3);
  expect(await once(3)).toBe(first);
  expect(await once(4)).not.toBe(first);
});

test("shards partition the runs of a simulation", async () => {
  const model = basicPaxos.configured("alone");
  const of = (part: number) => simulate(model, { seed: 1, depth: 5, runs: 1000, shard: { part, of: 3 } });
  const shards = await Promise.all([1, 2, 3].map(of));
  const whole = await simulate(model, { seed: 1, depth: 5, runs: 1000 });
  expect(shards.map(({ runs }) => runs)).toEqual([488, 256, 256]);
  expect(shards.reduce((sum, { steps }) => sum + steps, 0)).toBe(whole.steps);
});

test("a shard with no runs is inconclusive", async () => {
  const result = await simulate(basicPaxos(), { seed: 1, runs: 100, shard: { part: 2, of: 2 } });
  expect(result).toMatchObject({
    verdict: "inconclusive",
    inconclusive: { kind: "empty" },
    runs: 0,
    asExpected: false,
  });
});

test("after a reset, checks both a decided property and one that starts reading the same component later", () => {
  interface State {
    readonly x: number;
    readonly y: number;
  }
  const next = ({ x, y }: State) => (x === 1 && y === 0 ? { y: 1 } : x < 2 ? { x: x + 1 } : undefined);
  const system = transitionSystem<State>({
    initial: { x: 0, y: 0 },
    actions: [action<State, "x" | "y">({ name: "go on", reads: ["x", "y"], next })],
  });
  const properties = [
    always<State>("x is not 1", ({ x }) => (x === 1 ? violation("it is") : undefined)),
    // Reads x only once y is set.
    always<State>("with y, x is not 2", (state) => (state.y === 1 && state.x === 2 ? violation("it is") : undefined)),
  ];
  const names = properties.map(({ name }) => name);
  const options = { seed: 1, strategy: "uniform", depth: 9, until: names };
  const runner = new RandomRunner({ system, properties }, options);
  for (let times = 0; times < 2; times++) {
    runner.reset();
    expect(runner.play(0)).toBe("violated");
    expect(runner.failures.map(({ property }) => property.name)).toEqual(names);
  }
});

// After a reset, a run is checked as if it were the first, including for properties that failed earlier and were no
// longer being evaluated.
describe("runs after a reset", () => {
  interface State {
    readonly at: number;
  }
  const system = transitionSystem<State>({
    initial: [{ at: 0 }, { at: 4 }],
    actions: [{ name: "on", reads: ["at"], next: ({ at }) => (at < 6 ? { at: at + 1 } : undefined) }],
  });
  const below = (limit: number) =>
    always<State>(`below ${limit}`, ({ at }) => (at < limit ? undefined : violation(`at ${at}`)));

  test("a run has the same failures after other runs as it has alone", () => {
    const options = { seed: 0, strategy: "uniform", depth: 10, until: ["below 6"] };
    const runner = () => new IndependentRuns({ system, properties: [below(2), below(6)] }, options);
    const failuresIn = (one: IndependentRuns<State>, seed: number) => {
      one.play(seed);
      return one.runner.failures.map(({ property, schedule }) => [property.name, schedule]);
    };
    const busy = runner();
    const seeds = Array.from({ length: 10 }, (_, seed) => seed);
    expect(seeds.map((seed) => failuresIn(busy, seed))).toEqual(seeds.map((seed) => failuresIn(runner(), seed)));
  });
});
