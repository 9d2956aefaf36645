// Compares liveness verdicts with known results on small graphs and with a naive algorithm on random graphs.

import { check, leadsTo, transitionSystem } from "synod";
import { describe, expect, test } from "vitest";
import type { PropertyResult } from "../../../src/analysis/result.ts";
import { Random } from "../../../src/simulate/random.ts";
import { isFull } from "../../full.ts";
import { isKept, shortestBreak } from "../../oracle/liveness.ts";
import { type Arrow, FAIRNESS, type Fairness, type Graph, modelOf } from "./graphs.ts";
import { knownGraphs, neverAsked } from "./known-graphs.ts";

async function tracked(graph: Graph, fairness: Fairness): Promise<PropertyResult> {
  const { properties } = await check(modelOf(graph, fairness));
  return properties[0] as PropertyResult;
}

describe("a liveness property holds under exactly the expected kinds of fairness", () => {
  test.each(knownGraphs)("$name", async (graph) => {
    const kept: Fairness[] = [];
    // Run sequentially, because each search reuses the memory of the previous one.
    for (const fairness of FAIRNESS) if ((await tracked(graph, fairness)).status === "held") kept.push(fairness);
    expect(kept).toEqual(graph.keptIf);
    expect(FAIRNESS.filter((fairness) => isKept(graph, fairness))).toEqual(graph.keptIf);
  });
});

test("a leadsTo property that is never triggered is vacuous", async () => {
  const result = await check(modelOf(neverAsked, "weak"));
  expect(result).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "vacuous", witnesses: ["kept"] } });
});

test("a leadsTo property that is exempted whenever it is triggered is vacuous", async () => {
  type Client = { readonly left: number; readonly phase: "idle" | "waiting" | "served" };
  const system = transitionSystem<Client>({
    initial: { left: 1, phase: "idle" },
    actions: [
      {
        name: "ask",
        reads: ["left", "phase"],
        next: ({ left, phase }) => (phase === "idle" && left > 0 ? { left: 0, phase: "waiting" } : undefined),
      },
      { name: "serve", reads: ["phase"], next: ({ phase }) => (phase === "waiting" ? { phase: "served" } : undefined) },
      { name: "forget", reads: ["phase"], next: ({ phase }) => (phase === "waiting" ? { phase: "idle" } : undefined) },
    ],
  });
  const served = leadsTo<Client>(
    "served",
    ({ phase }) => phase === "waiting",
    ({ phase }) => phase === "served",
    { unless: ({ left }) => left === 0 },
  );
  const result = await check({ name: "client", parameters: {}, system, properties: [served] });
  expect(result).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "vacuous", witnesses: ["served"] } });
});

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

const RUNS = isFull ? 10_000 : 20;

test(`verdicts and loop lengths match the naive algorithm on ${RUNS} random graphs`, async () => {
  const found = { kept: 0, ending: 0, looping: 0 };
  for (let seed = 0; seed < RUNS; seed++) {
    const graph = randomGraph(seed);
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
  expect(Math.min(...Object.values(found))).toBeGreaterThan(RUNS / 10);
});
