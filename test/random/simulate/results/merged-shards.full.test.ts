// Merging the shards of a simulation must give the same result as an unsharded run, for any number of shards.

import {
  always,
  type Checkable,
  eventually,
  type SimulateOptions,
  type SimulationResult,
  simulate,
  sometimes,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../../models/basic-paxos/index.ts";
import { mergeShardResults } from "../../../../src/random/simulate/results/conclusion.ts";
import { key } from "../../../fixtures/key.ts";

/** Returns the part of a result that does not depend on the machine, on its memory or on the shards. */
function figuresOf(result: SimulationResult) {
  const { seconds: _, rate: __, memory: ___, coverage: ____, rounds, properties, ...rest } = result;
  const { steps, cut, actions } = rounds;
  const sum = (figures: readonly number[]) => figures.reduce((total, figure) => total + figure, 0);
  const outcomes = properties.map(({ evaluations: _____, ...property }) => property);
  return { ...rest, properties: outcomes, rounds: { steps: sum(steps), cut: sum(cut), actions } };
}

async function inShards(model: Checkable, of: number, options: SimulateOptions): Promise<SimulationResult> {
  const parts: SimulationResult[] = [];
  for (let part = 1; part <= of; part++) parts.push(await simulate(model, { ...options, shard: { part, of } }));
  const [first, ...others] = parts as [SimulationResult, ...SimulationResult[]];
  return mergeShardResults([first, ...others]);
}

/** A model that fails in a small fraction of runs and otherwise does nothing of interest. */
function rarely(more: Partial<Checkable<State>> = {}): Checkable<State> {
  const flips = (at: number) => ({
    name: `flip ${at}`,
    reads: ["length", "ones"] as const,
    next: ({ length, ones }: State) => (length < 9 ? { length: length + 1, ones: ones + at } : undefined),
  });
  const late = {
    name: "late",
    reads: ["ones"] as const,
    next: ({ ones }: State) => (ones === 8 ? { ones: 8 } : undefined),
  };
  const system = transitionSystem<State>({ initial: { length: 0, ones: 0 }, actions: [flips(0), flips(1), late] });
  const atMost = (limit: number) =>
    always<State>(`at most ${limit}`, ({ ones }) => (ones > limit ? violation(`${ones} ones`) : undefined));
  const long = eventually<State>("long", ({ length }) => length > 5);
  const properties = [atMost(8), atMost(7), sometimes<State>("six", ({ ones }) => ones === 6), long];
  return { name: "rarely", parameters: {}, system, properties, idle: ["late"], ...more };
}

interface State {
  readonly length: number;
  readonly ones: number;
}

const alone = { strategy: "uniform" };
const brief = { depth: 4, ...alone };
const cases: readonly (readonly [what: string, model: Checkable, options: SimulateOptions])[] = [
  ["a simulation with no failure", basicPaxos.configured("alone"), { runs: 1500, ...brief }],
  ["a simulation in which one shard stops at a failure", rarely() as Checkable, { runs: 3000, ...alone }],
  [
    "a simulation with an expected failure and earlier ones",
    rarely({ expect: { violates: "at most 8" } }) as Checkable,
    { runs: 6000, ...alone },
  ],
  [
    "a simulation with a failure that only some shards find",
    rarely({ expect: { violates: "at most 8" } }) as Checkable,
    { runs: 1000, ...alone },
  ],
  ["a simulation of a seeded bug", basicPaxos.configured("lose-vote"), { runs: 1000 }],
  ["a simulation that misses its expected violation", basicPaxos.configured("reuse-epoch"), { runs: 600, ...brief }],
  ["a simulation with very short runs", basicPaxos(), { runs: 700, depth: 3 }],
  ["a simulation with no liveness violation", key({}), { runs: 270, depth: 60 }],
  ["a simulation with a liveness violation", key({ serves: "last" }), { runs: 700, depth: 20 }],
  ["a simulation with fewer rounds than shards", basicPaxos.configured("alone"), { runs: 300, ...brief }],
];

test.each(cases)("merging the shards of %s gives the unsharded result", async (_, model, options) => {
  const whole = await simulate(model, { seed: 1, ...options });
  expect(figuresOf(await inShards(model, 4, { seed: 1, ...options }))).toEqual(figuresOf(whole));
});

test("the cases include a failure in a later round that shards run past", async () => {
  const [, , options] = cases[1] as (typeof cases)[number];
  const whole = await simulate(rarely() as Checkable, { seed: 1, ...options });
  const parts = await Promise.all(
    [1, 2].map((part) => simulate(rarely() as Checkable, { seed: 1, ...options, shard: { part, of: 2 } })),
  );
  expect(whole.failures).toHaveLength(1);
  expect(parts.reduce((sum, { runs }) => sum + runs, 0)).toBeGreaterThan(whole.runs);
});

test("the merged result is inconclusive if one shard stopped at a limit", async () => {
  const model = basicPaxos.configured("alone");
  const first = await simulate(model, { seed: 1, runs: 600, ...brief, shard: { part: 1, of: 2 } });
  const second = await simulate(model, { seed: 1, runs: 1e6, shard: { part: 2, of: 2 }, maxMemory: 1 });
  expect(mergeShardResults([first, second])).toMatchObject({
    verdict: "inconclusive",
    asExpected: false,
    inconclusive: { kind: "limit", limit: "memory" },
  });
});

test("the warning that every run ends in a long wait stands only if every shard has it", async () => {
  const shard = (part: number, goal: number) => {
    const grow = { name: "grow", reads: ["length"] as const, next: ({ length }: State) => ({ length: length + 1 }) };
    const system = transitionSystem<State>({ initial: { length: 0, ones: 0 }, actions: [grow] });
    const properties = [eventually<State>("long", ({ length }) => length > goal)];
    const options = { seed: 1, runs: 260, depth: 30, strategy: "uniform", shard: { part, of: 2 } };
    return simulate(rarely({ system, properties }), options);
  };
  const waiting = await shard(1, 1e9);
  expect(mergeShardResults([waiting, await shard(2, 1e9)]).warnings.join()).toContain("every run ends");
  expect(mergeShardResults([waiting, await shard(2, 5)]).warnings.join()).not.toContain("every run ends");
});
