/**
 * A random definition with random properties, in two forms: interpreted directly for the naive explorer, and as input
 * for Synod.
 */
import * as fc from "fast-check";
import { actorSystem, type Property, type System, transitionSystem } from "synod";
import { Actors } from "../oracle/actors.ts";
import type { Claim, Machine } from "../oracle/explorer.ts";
import { transitions } from "../oracle/transitions.ts";
import type { View, World } from "../oracle/worlds.ts";
import { definitionOf as definedActors, inLayers, mapped, sightsOf } from "../search/engine/defined-actors.ts";
import { extendedByHand, withExtensions } from "../search/engine/extended-actors.ts";
import { type ActorPlan, actorPlans, extendedPlans, requestPlans } from "../search/engine/random-actors.ts";
import {
  claimsOf,
  goalPlans,
  latePlans,
  type PropertyPlan,
  propertiesOf,
  propertyPlans,
  type Sights,
} from "../search/engine/random-properties.ts";
import {
  type Components,
  definitionOf as definedSystem,
  looksAt,
  type SystemPlan,
  systemPlans,
} from "../search/engine/random-systems.ts";
import { asUnions } from "../search/engine/union-actors.ts";
import type { Value } from "../support/steps.ts";

export interface Subject<State extends object, View extends object> {
  readonly machine: Machine<State, View>;
  readonly claims: readonly Claim<View>[];
  readonly sights: Sights<View>;
  /** Each call returns a fresh instance with empty caches. */
  system(): System<View>;
  properties(): Property<View>[];
  /** Converts the component values of a system state to the machine's representation. */
  stateOf(values: readonly Value[]): State;
}

/** Plans are plain data, so a failing one can be stored as a fixed case. */
export interface Plan {
  readonly of: ActorPlan | SystemPlan;
  readonly properties: readonly PropertyPlan[];
}

export const plansOfActors: fc.Arbitrary<Plan> = fc.noBias(fc.record({ of: actorPlans, properties: propertyPlans }));
/** All nodes of a role share one plan, so some of them may be symmetric. */
export const plansOfTwins: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({ of: actorPlans.map(withTwins), properties: propertyPlans }),
);
export const plansOfSystems: fc.Arbitrary<Plan> = fc.record({ of: systemPlans(), properties: propertyPlans });
export const plansOfExtensions: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({ of: extendedPlans, properties: propertyPlans }),
);
const unionPlans = fc.record({
  style: fc.constantFrom("changes", "returns"),
  durable: fc.subarray(["variant", "onlyFirst", "copy"]),
});
export const plansOfUnions: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({
    of: fc
      .tuple(actorPlans, unionPlans)
      .map(([plan, union]) => ({ ...plan, faults: { ...plan.faults, restart: 1 }, union })),
    properties: propertyPlans,
  }),
);
/** Equal messages from different senders, with a property that reads them late or with a goal. */
export const plansOfRequests: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({
    of: requestPlans,
    properties: fc.tuple(fc.oneof(latePlans, goalPlans)),
  }),
);

function withTwins(plan: ActorPlan): ActorPlan {
  const alike = <T>(members: readonly T[]) => members.map(() => members[0] as T);
  const { x, y, z } = plan.nodes;
  return { ...plan, crowd: 0, nodes: { x: alike(x), y: alike(y), z: alike(z) } };
}

/** Passes the subject to a callback, because its state type depends on the plan. */
export function about<Result>(
  { of: plan, properties }: Plan,
  then: <State extends object, View extends object>(subject: Subject<State, View>) => Result,
): Result {
  return "network" in plan ? then(actorsOf(plan, properties)) : then(systemOf(plan, properties));
}

function withProperties<View extends object>(properties: readonly PropertyPlan[], sights: Sights<View>) {
  return { sights, claims: claimsOf(properties, sights), properties: () => propertiesOf(properties, sights) };
}

function actorsOf(plan: ActorPlan, properties: readonly PropertyPlan[]): Subject<World, View> {
  const { extension, union } = plan;
  // The naive explorer ignores what a handler returns.
  const mutating = union ? asUnions(definedActors(plan), { ...union, style: "changes" }) : definedActors(plan);
  const machine = new Actors(extension ? extendedByHand(mutating, extension) : mutating);
  const [initial] = machine.initial as [World];
  const definition = () => {
    if (extension) return withExtensions(definedActors(plan), extension);
    const actors = union ? asUnions(definedActors(plan), union) : definedActors(plan);
    return plan.inLayers ? inLayers(actors) : actors;
  };
  const system = () => actorSystem(definition());
  const names = system().components.map(({ name }) => name);
  const stateOf = (values: readonly Value[]) => {
    // No budget is tracked for events that never happen.
    const filled = <T>(record: Readonly<Record<string, T>>, nameOf = (key: string) => key) =>
      mapped(record, (first, key) => (names.includes(nameOf(key)) ? (values[names.indexOf(nameOf(key))] as T) : first));
    return {
      locals: filled(initial.locals),
      inboxes: filled(initial.inboxes, (address) => `inbox of ${address}`),
      seen: filled(initial.seen),
      budgets: filled(initial.budgets, (fault) => `${fault} budget`),
    };
  };
  return { ...withProperties(properties, sightsOf(plan)), machine, system, stateOf };
}

function systemOf(plan: SystemPlan, properties: readonly PropertyPlan[]): Subject<Components, Components> {
  const system = () => transitionSystem(definedSystem(plan));
  const names = system().components.map(({ name }) => name);
  return {
    ...withProperties(properties, looksAt(plan)),
    machine: transitions(definedSystem(plan)),
    system,
    stateOf: (values) => Object.fromEntries(names.map((name, at) => [name, values[at]])),
  };
}
