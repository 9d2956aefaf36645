// Compares liveness verdicts with known results on small graphs and with a naive algorithm on random graphs.

import { check, leadsTo, transitionSystem } from "synod";
import { describe, expect, test } from "vitest";
import { isKept } from "../../../oracle/liveness.ts";
import { FAIRNESS, type Fairness, modelOf } from "./graphs.ts";
import { knownGraphs, neverAsked } from "./known-graphs.ts";
import { compareRandomGraphs, tracked } from "./random-graphs.ts";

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

test("verdicts and loop lengths match the naive algorithm on 20 random graphs", () => compareRandomGraphs(20));
