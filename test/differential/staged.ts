/**
 * Two-stage searches in which each stage disables some actions. The findings and their depths must match those of the
 * naive explorer on the two stages.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  type Checkable,
  type CheckResult,
  check,
  defineModel,
  integer,
  sometimes,
  type TransitionSystem,
  transitionSystem,
} from "synod";
import { type Claim, type Explored, explore } from "../oracle/explorer.ts";
import { transitions } from "../oracle/transitions.ts";
import { claimsOf, type PropertyPlan, propertiesOf, propertyPlans } from "../search/engine/random-properties.ts";
import {
  type Components,
  definitionOf,
  looksAt,
  type SystemPlan,
  systemPlans,
} from "../search/engine/random-systems.ts";
import { MAX_STATES } from "./searched.ts";

interface StagedPlan {
  readonly of: SystemPlan;
  readonly properties: readonly PropertyPlan[];
  /** A bit mask of the enabled actions for each stage. */
  readonly stages: readonly [number, number];
  /** Selects the reachable state that the first stage aims for. */
  readonly landmark: number;
}

/** A mask with one bit for each action of the largest system. */
const ALL = 2 ** 12 - 1;
const actions = fc.integer({ min: 1, max: ALL });

export const stagedPlans: fc.Arbitrary<StagedPlan> = fc.record({
  of: systemPlans(),
  properties: propertyPlans,
  stages: fc.tuple(actions, actions),
  landmark: fc.nat(),
});

export async function stagedAlike(plan: StagedPlan): Promise<void> {
  const claims = claimsOf(plan.properties, looksAt(plan.of));
  const machine = transitions(part(plan, plan.stages[0]));
  const goal = nthState(machine, plan.landmark);
  const isThere = (state: Components) => machine.textOf(state) === machine.textOf(goal);
  const reaching: Claim<Components> = {
    name: "landmark",
    kind: "sometimes",
    finds: (_, state) => (isThere(state) ? "reached" : undefined),
  };
  const first = explore(machine, [...claims, reaching], MAX_STATES);
  const last = explore(transitions(part(plan, plan.stages[1], goal)), claims, MAX_STATES);
  fc.pre(first.isComplete && last.isComplete);
  expectRight(await check(modelOf(plan, isThere)), first, last);
}

/** Returns the system restricted to some of its actions, optionally with a different initial state. */
function part({ of: plan }: StagedPlan, mask: number, initial?: Components): TransitionSystem<Components> {
  const whole = definitionOf(plan);
  const isIn = (_: unknown, at: number) => ((mask >> at) & 1) === 1;
  return { ...whole, initial: initial ?? whole.initial, actions: whole.actions.filter(isIn) };
}

function modelOf(plan: StagedPlan, isThere: (state: Components) => boolean): Checkable<Components> {
  const [first, last] = plan.stages;
  const stages = [{ reach: "landmark", set: { actions: first } }, { set: { actions: last } }];
  return defineModel({
    name: "staged",
    about: "",
    parameters: { actions: integer({ default: ALL, min: 1, max: ALL, about: "" }) },
    configurations: [{ name: "", about: "", stages }],
    build: (values) => ({
      system: transitionSystem<Components>(part(plan, values.actions)),
      properties: propertiesOf(plan.properties, looksAt(plan.of)),
      landmarks: [sometimes("landmark", isThere)],
    }),
  }).configured("");
}

/** Maps any number to a reachable state. */
function nthState(machine: ReturnType<typeof transitions>, number: number): Components {
  const states: Components[] = [];
  const collect = (_: number, state: Components) => void states.push({ ...state });
  explore(machine, [{ name: "all", kind: "sometimes", finds: collect as () => undefined }], MAX_STATES);
  return states[number % states.length] as Components;
}

/** A violation in the landmark state itself may or may not be reported. */
function expectRight(result: CheckResult, first: Explored, last: Explored): void {
  const steps = first.hits.landmark?.steps ?? 0;
  const { verdict, properties, witnesses } = result;
  const isEvaluable = ({ name, kind }: CheckResult["properties"][number]) => kind !== "possible" && name;
  const before = properties.filter(isEvaluable).map(({ name }) => first.hits[name]?.steps ?? Number.POSITIVE_INFINITY);
  const after = properties.filter(isEvaluable).some(({ name }) => name in last.hits);
  if (!before.includes(steps)) assert.equal(verdict === "violated", after || Math.min(...before) < steps);
  for (const { name, status, counterexample } of properties) {
    if (status === "held") assert.ok(!(name in last.hits), `${name} is held`);
    if (status !== "violated") continue;
    const possible = [first.hits[name]?.steps, steps + (last.hits[name]?.steps ?? Number.NaN)];
    assert.ok(
      possible.includes(counterexample?.steps.length),
      `${name} is violated after ${possible.join(" or ")} steps`,
    );
  }
  if (verdict === "violated") return;
  const [stage] = result.stages;
  assert.equal(stage?.steps, steps);
  assert.equal(result.distinct - (stage?.distinct ?? 0), last.distinct);
  for (const { name, reached } of witnesses)
    if (first.hits[name]?.steps !== steps)
      assert.equal(reached, name in last.hits || (first.hits[name]?.steps ?? Number.POSITIVE_INFINITY) < steps, name);
}
