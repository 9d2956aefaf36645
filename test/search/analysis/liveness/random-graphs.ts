/** Compares liveness verdicts and the lengths of counterexamples with a naive algorithm on random graphs. */
import { check } from "synod";
import { expect } from "vitest";
import { Random } from "../../../../src/random/walk/random.ts";
import type { PropertyResult } from "../../../../src/verdict/result.ts";
import { isKept, shortestBreak } from "../../../oracle/liveness.ts";
import { type Arrow, FAIRNESS, type Fairness, type Graph, modelOf } from "./graphs.ts";

export async function tracked(graph: Graph, fairness: Fairness): Promise<PropertyResult> {
  const { properties } = await check(modelOf(graph, fairness));
  return properties[0] as PropertyResult;
}

/** Half of the graphs have no terminal states, so that their counterexamples are loops. */
function randomGraph(seed: number): Graph {
  const random = new Random(seed);
  const size = 2 + random.below(5);
  const states = Array.from({ length: size }, (_, state) => state);
  const action = () => "abcd"[random.below(4)] as string;
  const onwards = states.map((from): Arrow => [from, action(), (from + 1 + random.below(size - 1)) % size]);
  const goesOn = random.oneIn(2);
  const others = Array.from(
    { length: goesOn ? random.below(12 - size) : 1 + random.below(11) },
    (): Arrow => [random.below(size), action(), random.below(size)],
  );
  const some = () => states.filter(() => random.oneIn(3));
  return {
    steps: [...(goesOn ? onwards : []), ...others],
    free: random.oneIn(3) ? ["d"] : [],
    promise: (["eventually", "leadsTo", "alwaysEventually"] as const)[random.below(3)] ?? "eventually",
    from: some(),
    goal: some(),
  };
}

/** The same graph with a persistent goal. It holds in most states, or else the property would nearly always fail. */
export function lastingGraph(seed: number): Graph {
  const { steps, goal, ...rest } = randomGraph(seed);
  const states = new Set([0, ...steps.map(([, , to]) => to)]);
  return { ...rest, steps, promise: "eventuallyAlways", goal: [...states].filter((state) => !goal.includes(state)) };
}

export async function compareRandomGraphs(count: number, graphFor = randomGraph): Promise<void> {
  const found = { kept: 0, ending: 0, looping: 0 };
  for (let seed = 0; seed < count; seed++) {
    const graph = graphFor(seed);
    for (const fairness of FAIRNESS) {
      const { status, counterexample } = await tracked(graph, fairness);
      const about = `${fairness} ${JSON.stringify(graph)}`;
      expect(`${about} ${status}`).toBe(`${about} ${isKept(graph, fairness) ? "held" : "violated"}`);
      if (counterexample === undefined) {
        found.kept++;
        continue;
      }
      const { steps, loop } = counterexample;
      const isEnding = loop === steps.length;
      found[isEnding ? "ending" : "looping"]++;
      const shortest = shortestBreak(graph, fairness, isEnding ? "ending" : "any");
      expect(`${about} ${steps.length}`).toBe(`${about} ${shortest}`);
    }
  }
  expect(Math.min(...Object.values(found))).toBeGreaterThan(count / 10);
}
