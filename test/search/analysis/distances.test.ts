// The precomputed distances from each state must match a naive traversal of the definition.

import { type Checkable, canonicalText, type Property, sometimes, transitionSystem } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { leaderElection } from "../../../models/leader-election/index.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { ALL_MEMBERS, evaluateSpan, isExempt, isGoal, isReached } from "../../../src/modelling/define/evaluate.ts";
import { isEvaluable } from "../../../src/modelling/define/property.ts";
import { DistanceMap, NEVER } from "../../../src/search/analysis/distances.ts";
import { ExplicitSearch, resolveLimits } from "../../support/search.ts";
import { createStepViews, listEnabledSteps, type Value } from "../../support/steps.ts";

function aheadOf(model: Checkable, maxStates?: number): DistanceMap<unknown> {
  const search = new ExplicitSearch(model.system, [], {
    limits: resolveLimits({ ...(maxStates !== undefined && { maxStates }) }),
  });
  while (!search.isDone) search.run(1000);
  const ahead = new DistanceMap(search, model.properties);
  for (const _ of ahead.prepare());
  return ahead;
}

type State = readonly Value[];

type Keyed = readonly [key: string, state: State];

type Graph = ReadonlyMap<string, { readonly state: State; readonly next: readonly Keyed[] }>;

/** Builds the state graph directly from the definition. */
function graphOf({ system }: Checkable): Graph {
  const graph = new Map<string, { state: State; next: readonly Keyed[] }>();
  const queue: State[] = [...system.initial];
  for (let state = queue.pop(); state !== undefined; state = queue.pop()) {
    if (graph.has(canonicalText(state))) continue;
    const next = listEnabledSteps(system, state).map(({ after }) => after);
    graph.set(canonicalText(state), { state, next: next.map((after) => [canonicalText(after), after]) });
    queue.push(...next);
  }
  return graph;
}

function isMet({ system }: Checkable, property: Property<unknown>, before: State, after: State): boolean {
  const views = createStepViews(system, before, after);
  if (property.kind === "possible") return isGoal(property, views.after) || isExempt(property, views.after);
  if (!isEvaluable(property)) throw new Error("a promise is not about states");
  return property.kind === "sometimes"
    ? isReached(property, views.after)
    : evaluateSpan(property, ALL_MEMBERS, views) !== undefined;
}

/** Computes the distances by iterating over all states to a fixed point. */
function distancesTo(model: Checkable, graph: Graph, property: Property<unknown>): Map<string, number> {
  const distances = new Map<string, number>();
  const isOfSteps = property.kind === "step";
  if (!isOfSteps) for (const [key, { state }] of graph) if (isMet(model, property, state, state)) distances.set(key, 0);
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const [key, { state, next }] of graph) {
      const ways = next.map(([to, after]) =>
        isOfSteps && isMet(model, property, state, after) ? 1 : 1 + (distances.get(to) ?? Infinity),
      );
      const least = Math.min(...ways);
      if (least >= (distances.get(key) ?? Infinity)) continue;
      distances.set(key, least);
      isChanged = true;
    }
  }
  return distances;
}

const models: readonly (readonly [string, Checkable])[] = [
  ["primary-backup", primaryBackup({ backups: 1 })],
  ["basic Paxos with a bug", basicPaxos({ acceptors: 1, learners: 0, bug: "accept-no-bump" })],
  ["an election that gets stuck", leaderElection.configured("round-robin-stuck")],
];

test.each(models)("%s: computes the distance from every state to every violation, witness and goal", (_, model) => {
  const ahead = aheadOf(model);
  const graph = graphOf(model);
  expect(ahead.isComplete).toBe(true);
  expect(ahead.states).toBe(graph.size);
  const found = [...graph].map(([key, { state }]) => [key, ahead.getDistancesFrom(state)] as const);
  model.properties.forEach((property: Property<unknown>, aim: number) => {
    const distances = distancesTo(model, graph, property);
    const wrong = found.filter(([key, steps]) => steps?.[aim] !== (distances.get(key) ?? NEVER));
    expect(wrong, property.name).toEqual([]);
  });
});

test("distances from the initial state are exact in a partially explored space", () => {
  const lamps = transitionSystem<{ readonly lit: number }>({
    initial: { lit: 0 },
    actions: Array.from({ length: 8 }, (_, lamp) => ({
      name: `switch lamp ${lamp}`,
      reads: ["lit"],
      next: ({ lit }) => ({ lit: lit ^ (1 << lamp) }),
    })),
  });
  const threeAreLit = sometimes<{ readonly lit: number }>("three-are-lit", ({ lit }) => lit === 7);
  for (const maxStates of [70, 80, 93, 120]) {
    const ahead = aheadOf({ name: "lamps", parameters: {}, system: lamps, properties: [threeAreLit] }, maxStates);
    expect([ahead.isComplete, ahead.getDistancesFrom(lamps.initial[0] ?? [])]).toEqual([false, [3]]);
  }
});

test("a value that overflows its field is not mistaken for another state", () => {
  // 32 components of one bit fill a word, and the third value of x would carry into y.
  const padding = Object.fromEntries(Array.from({ length: 29 }, (_, at) => [`unused ${at}`, 0]));
  const state = (x: number, y: number, z: number) => ({ x, y, z, ...padding });
  const system = transitionSystem({
    initial: [state(0, 0, 0), state(1, 0, 0), state(1, 0, 1), state(0, 1, 1)],
    actions: [{ name: "up", reads: ["x"], next: ({ x }) => (x === 1 ? { x: 5 } : undefined) }],
  });
  const search = new ExplicitSearch(system, [], { limits: resolveLimits({ maxDepth: 0 }) });
  const ahead = new DistanceMap(search, [sometimes<{ y: number }>("y", ({ y }) => y === 1)]);
  for (const _ of ahead.prepare());
  expect(system.initial.map((values) => ahead.getDistancesFrom(values)?.[0] === 1)).toEqual([
    false,
    false,
    false,
    false,
  ]);
  expect(ahead.getDistancesFrom(system.initial[3] ?? [])).toEqual([0]);
});
