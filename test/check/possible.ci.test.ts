// Tests `possible`: a goal must stay reachable from every state, which can only be decided on the complete state space.

import {
  type AboutPossible,
  always,
  type Checkable,
  type CheckOptions,
  check,
  type Possible,
  possible,
  type System,
  step,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test, vi } from "vitest";
import { counters } from "../search/engine/counters.ts";
import { explored } from "../search/engine/fast.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { ExplicitProgressCheck, type ResolvedLimits, resolveLimits } from "../support/search.ts";

interface Place {
  readonly at: number;
}

/** A walk along the given edges, starting at 0. */
function walk(arrows: Readonly<Record<number, readonly number[]>>): System<Place> {
  return transitionSystem<Place>({
    initial: { at: 0 },
    actions: [{ name: "walk", reads: ["at"], next: ({ at }) => (arrows[at] ?? []).map((to) => ({ at: to })) }],
  });
}

function reaches(goal: number, about: AboutPossible<Place> = {}): Possible<Place> {
  return possible(`can reach ${goal}`, ({ at }) => at === goal, about);
}

function checked<State>(
  system: System<State>,
  properties: Checkable<State>["properties"],
  { expect, ...options }: CheckOptions & Pick<Checkable, "expect"> = {},
) {
  return check({ name: "walk", parameters: {}, system, properties, ...(expect && { expect }) }, options);
}

describe("a goal that stays reachable", () => {
  test("holds even if the path to it goes through states that were discovered earlier", async () => {
    // The path from 5 to 1 is 5, 4, 3, 2, 1. Every edge runs against discovery order, so each takes another pass.
    const back = walk({ 0: [1, 2, 3, 4, 5], 5: [4], 4: [3], 3: [2], 2: [1] });
    expect(await checked(back, [reaches(1)])).toMatchObject({ verdict: "held", properties: [{ status: "held" }] });
  });

  test("holds even if some run loops forever without reaching it", async () => {
    expect(await checked(walk({ 0: [1], 1: [0, 2] }), [reaches(2)])).toMatchObject({ verdict: "held" });
  });

  test("is reachable in a goal state but must also be reachable from its successors", async () => {
    expect(await checked(walk({ 0: [1], 1: [] }), [reaches(1)])).toMatchObject({ verdict: "held" });
    expect(await checked(walk({ 0: [1], 1: [2] }), [reaches(1)])).toMatchObject({ verdict: "violated" });
  });
});

describe("a goal that becomes unreachable", () => {
  const fork = walk({ 0: [1, 2], 1: [3], 2: [4, 5], 4: [2], 5: [6] });

  test("is reported with a shortest run to a state that cannot reach it", async () => {
    const result = await checked(fork, [reaches(3)]);
    expect(result).toMatchObject({ verdict: "violated", asExpected: false });
    const { evidence, steps } = result.properties[0]?.counterexample ?? { steps: [] };
    expect(steps.map(({ changes }) => changes[0]?.after)).toEqual([2]);
    expect(evidence).toEqual({
      message: "the goal is unreachable from this state (3 more states reachable)",
      details: { goal: "can reach 3", following: 3, isCounted: true },
    });
  });

  test("is reported with the `missing` evidence for that state and for the final state", async () => {
    const missing = ({ at }: Place) => (at === 3 ? undefined : violation(`still at ${at}`, { at }));
    const [result] = (await checked(fork, [reaches(3, { missing })])).properties;
    expect(result?.counterexample?.evidence).toEqual({
      message:
        "the goal is unreachable from this state: still at 2 (3 more states reachable; in the last of them still at 6)",
      details: { goal: "can reach 3", following: 3, isCounted: true, at: 2 },
    });
  });

  test("is reported differently if the state is terminal", async () => {
    const [result] = (await checked(walk({ 0: [1, 2] }), [reaches(1)])).properties;
    expect(result?.counterexample?.evidence.message).toBe("no step is enabled, and the goal is not reached");
    const missing = () => violation("a step is missing");
    const [again] = (await checked(walk({}), [reaches(1, { missing })])).properties;
    expect(again?.counterexample).toMatchObject({
      evidence: { message: "no step is enabled, and the goal is not reached: a step is missing" },
      steps: [],
    });
  });

  test("can be the expected violation, and other violations do not stop the search", async () => {
    const not1 = always<Place>("not 1", ({ at }) => (at === 1 ? violation("1") : undefined));
    const result = await checked(fork, [reaches(3), not1], { expect: { violates: "can reach 3" } });
    expect(result).toMatchObject({ verdict: "violated", asExpected: true });
    expect(result.properties.map(({ name, status }) => [name, status])).toEqual([
      ["not 1", "violated"],
      ["can reach 3", "violated"],
    ]);
  });

  test("is reported with a count of at most 5,000 subsequent states", async () => {
    const far = transitionSystem<Place>({
      initial: { at: 0 },
      actions: [{ name: "on", reads: ["at"], next: ({ at }) => (at < 6000 ? { at: at + 1 } : undefined) }],
    });
    const [result] = (await checked(far, [reaches(-1)])).properties;
    expect(result?.counterexample?.evidence).toEqual({
      message: "the goal is unreachable from this state (more than 5,000 more states reachable)",
      details: { goal: "can reach -1", following: 5000, isCounted: false },
    });
  });
});

describe("`unless`", () => {
  const exempt = (...states: readonly number[]) => ({ unless: ({ at }: Place) => states.includes(at) });

  test("exempts the state itself and the states that lead to it", async () => {
    const dead = walk({ 0: [1, 2], 2: [3], 3: [4] });
    expect(await checked(dead, [reaches(1)])).toMatchObject({ verdict: "violated" });
    expect(await checked(dead, [reaches(1, exempt(4))])).toMatchObject({ verdict: "held" });
  });

  test("does not exempt later states", async () => {
    const [result] = (await checked(walk({ 0: [1, 2], 2: [3], 3: [4] }), [reaches(1, exempt(2))])).properties;
    expect(result?.counterexample?.steps).toHaveLength(2);
  });

  test("makes the check vacuous if no state satisfies the goal", async () => {
    expect(await checked(walk({ 0: [1] }), [reaches(7, exempt(1))])).toMatchObject({
      verdict: "inconclusive",
      asExpected: false,
      inconclusive: { kind: "vacuous", witnesses: ["can reach 7"], actions: [] },
    });
  });
});

describe("the result is unknown for an incomplete search", () => {
  const line = walk({ 0: [1, 5], 1: [2], 2: [3], 3: [4] });

  test.each<[string, CheckOptions, string]>([
    ["depth", { maxDepth: 2 }, "depth"],
    ["states", { maxStates: 3 }, "states"],
    ["time", { time: 0 }, "time"],
  ])("that stopped at the %s limit", async (_, options, limit) => {
    const system = limit === "time" ? counters([99, 99]) : line;
    const goals = [possible<never>("can end", () => false), possible<never>("is there", () => true)];
    const result = await checked(system as System<never>, goals, options);
    expect(result).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "limit", limit } });
    expect(result.properties.map(({ status }) => status)).toEqual(["unknown", "unknown"]);
  });

  test("that stopped at another violation", async () => {
    const never = step<Place>("never", ({ at }, after) => (after.at === at ? undefined : violation("a step")));
    for (const other of [never, always<Place>("not 2", ({ at }) => (at === 2 ? violation("2") : undefined))]) {
      const result = await checked(line, [reaches(4), other]);
      expect(result.properties.map(({ name, status }) => [name, status])).toEqual([
        [other.name, "violated"],
        ["can reach 4", "unknown"],
      ]);
    }
  });
});

describe("the reachability passes", () => {
  const ends = [24, 24, 24];
  const total = (state: Components) => Object.values(state).reduce((sum: number, each) => sum + (each as number), 0);
  const last = (sum: number) => possible<Components>(`total ${sum}`, (state) => total(state) === sum);
  const bounded = always<Components>("bounded", (state) => (total(state) > 72 ? violation("more") : undefined));

  /** Runs the passes after a completed search. */
  function decided(goals: readonly Possible<Components>[], limits: Partial<ResolvedLimits> = {}) {
    const search = explored(counters(ends), goals);
    const expand = vi.spyOn(search.space, "expand");
    const progress = new ExplicitProgressCheck(search, resolveLimits(limits));
    while (!progress.isDone) progress.run(1000);
    const outcomes = goals.map((goal) => progress.findOpenStates(goal)?.outcome);
    const { distinct } = search.coverage;
    return { distinct, progress, outcomes, expanded: expand.mock.calls.length };
  }

  test("can be interrupted without losing the results of the search", async () => {
    const controller = new AbortController();
    // The passes may finish between two progress reports.
    let now = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 30));
    const result = await checked(counters(ends), [bounded, last(72)], {
      signal: controller.signal,
      onProgress: ({ frontier }) => {
        if (frontier === 0) controller.abort();
      },
    }).finally(() => clock.mockRestore());
    expect(result).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "limit", limit: "interrupted" } });
    expect(result).toMatchObject({ distinct: 15_625, frontier: 0 });
    expect(result.properties.map(({ status }) => status)).toEqual(["held", "unknown"]);
  });

  test("stop at the time and memory limits", () => {
    for (const [limit, limits] of Object.entries({ time: { time: 0 }, memory: { maxMemory: 2 ** 17 } })) {
      const { progress, outcomes } = decided([last(72)], limits);
      expect([progress.stoppedBy, outcomes]).toEqual([limit, [undefined]]);
    }
  });

  test("expand few states if the search has already found a path to the goal", () => {
    const { distinct, outcomes, expanded } = decided([last(72)]);
    expect(outcomes).toEqual([{ status: "held" }]);
    expect(expanded).toBeLessThan(distinct / 2);
  });

  test("are shared by all goals", () => {
    const one = decided([last(71)]);
    const other = decided([last(5)]);
    const both = decided([last(71), last(5)]);
    expect(both.outcomes).toEqual([...one.outcomes, ...other.outcomes]);
    expect(both.expanded).toBeLessThan(one.expanded + other.expanded);
  });

  test("do not affect the engine statistics", async () => {
    const alone = await checked(counters(ends), [bounded]);
    const both = await checked(counters(ends), [bounded, last(72)]);
    expect(both.engine).toEqual(alone.engine);
    expect(both.generated).toBe(alone.generated);
  });
});

test("a goal that throws is named in the error", async () => {
  const broken = possible<Place>("broken", () => {
    throw new TypeError("cannot read");
  });
  await expect(checked(walk({}), [broken])).rejects.toMatchObject({
    code: "SYN016",
    message: "property broken threw: cannot read",
  });
});

test("rejects a goal whose result changes when it is evaluated again", async () => {
  let asked = 0;
  const fickle = possible<Place>("fickle", () => ++asked > 1);
  await expect(checked(walk({ 0: [1] }), [fickle])).rejects.toMatchObject({ code: "SYN013" });
});
