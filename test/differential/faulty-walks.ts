/**
 * Random runs of systems with disks, links and time. A walk computes their steps one at a time, so in each state it
 * must offer exactly the steps of the system. Each run must be one of the oracle, at the times that its replay gives.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { actorSystem, canonicalText, type System } from "synod";
import { listEnabledSteps, listStepsForEvent, listStepsWithChoices } from "../../src/modelling/trace/interpret.ts";
import { replay } from "../../src/modelling/trace/replay.ts";
import { RandomRunner } from "../../src/random/simulate/runner.ts";
import { resolveSchedule } from "../../src/random/walk/resolve-schedule.ts";
import { applyStep, listOutcomes, toValues } from "../../src/random/walk/step.ts";
import type { RandomWalk } from "../../src/random/walk/walk.ts";
import { Cluster } from "../oracle/faults/cluster.ts";
import { endsOf, graphOf } from "../oracle/faults/graph.ts";
import type { FaultyPlan } from "./faulty-plans.ts";
import { definitionOf } from "./faulty-systems.ts";
import { sameInAllModes } from "./random-runs.ts";

const MOST_STATES = 1500;
const RUNS = 12;

export function requireSameSteps(walk: RandomWalk<unknown>, system: System<unknown>): void {
  const offered: string[] = [];
  walk.someMove((move, group, index) => {
    const step = walk.getStep(group, index);
    for (const outcome of step === null ? [] : listOutcomes(step))
      offered.push(canonicalText([(outcome.traced ?? move).event, toValues(applyStep(outcome, walk.cells))]));
  });
  const enabled = listEnabledSteps(system, toValues(walk.cells)).map(({ event, after }) =>
    canonicalText([event, after]),
  );
  assert.deepEqual(offered.sort(), enabled.sort());
  requireSameSelections(walk, system);
}

/** A replay and a walk compute only the outcome that a trace names, which must be the one among all outcomes. */
function requireSameSelections(walk: RandomWalk<unknown>, system: System<unknown>): void {
  const values = toValues(walk.cells);
  for (const { event, choice, after } of listStepsWithChoices(system, values)) {
    if (event.chose === undefined) continue;
    const [, , outcome] = walk.findStep({ event, choice }) ?? [];
    assert.equal(canonicalText(listStepsForEvent(system, values, event)[choice]?.after), canonicalText(after));
    assert.equal(canonicalText(outcome && toValues(applyStep(outcome, walk.cells))), canonicalText(after));
  }
}

export function faultyWalksAlike(plan: FaultyPlan): void {
  const graph = graphOf(new Cluster(definitionOf(plan)), MOST_STATES);
  fc.pre(graph !== undefined);
  const system = actorSystem(definitionOf(plan)).fresh("trusting");
  const seen = new Set<number>();
  const watch = (walk: RandomWalk<unknown>) => {
    if (!seen.has(walk.fingerprint)) requireSameSteps(walk, system);
    seen.add(walk.fingerprint);
  };
  const runner = new RandomRunner({ system, properties: [] }, { seed: plan.seed, depth: 20, watch });
  for (let run = 0; run < RUNS; run++) {
    runner.play(run);
    const { initial, steps } = resolveSchedule(system, runner.schedule);
    const timed = replay(system, initial, steps).steps.map(({ event, at = 0 }) => ({ event, at }));
    assert.ok(endsOf(graph, timed).length > 0, `the oracle cannot take the run ${JSON.stringify(timed)}`);
  }
  sameInAllModes({ system, properties: [] }, plan.seed);
}
