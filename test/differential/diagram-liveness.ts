/**
 * Compares liveness on decision diagrams with the naive explorer. Every counterexample is replayed, but nothing else
 * checks a pass, or that the fairness assumptions which it lists are enough.
 */

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { type Checkable, type System, type TransitionSystem, transitionSystem } from "synod";
import { checkWithin } from "../../src/check/check.ts";
import { isLiveness } from "../../src/modelling/define/property.ts";
import { createEventTable, getFairnessAssumption } from "../../src/search/engine/event-attributes.ts";
import type { PropertyResult } from "../../src/verdict/result.ts";
import { transitions } from "../oracle/transitions.ts";
import { modelOf } from "../support/model-of.ts";
import { type Stress, withDiagrams } from "./diagrams.ts";
import { type Claim, claimsAbout, type LivenessPlan, withBounds } from "./liveness.ts";

export function diagramLivenessAlike(plan: LivenessPlan, stress: Stress): Promise<void> {
  return withBounds(plan, (machine, system, sights) =>
    requireClaims(system, claimsAbout(machine, sights, plan).flat(), stress),
  );
}

const DIALS = ["a", "b", "c"] as const;
type Dials = Readonly<Record<string, unknown>>;

const position = fc.nat(2);
const positions = fc.record({ a: position, b: position, c: position });

/** Small systems that are full of cycles, which the other random definitions have few of. */
export const cyclicPlans = fc.noBias(
  fc.record({
    seed: fc.nat(),
    actions: fc.array(
      fc.record({
        reads: fc.subarray([...DIALS], { minLength: 1, maxLength: 2 }),
        fair: fc.constantFrom(false, true, "strong" as const),
        moves: fc.array(fc.record({ from: positions, to: positions }), { minLength: 1, maxLength: 5 }),
      }),
      { minLength: 3, maxLength: 9 },
    ),
  }),
);

type CyclicPlan = typeof cyclicPlans extends fc.Arbitrary<infer Plan> ? Plan : never;

export function cyclicLivenessAlike({ seed, actions }: CyclicPlan, stress: Stress): Promise<void> {
  const definition: TransitionSystem<Dials> = {
    initial: { a: 0, b: 0, c: 0 },
    actions: actions.map(({ reads, fair, moves }, at) => ({
      name: `turn ${at}`,
      reads,
      fair,
      next: (state: Dials) =>
        moves
          .filter(({ from }) => reads.every((dial) => state[dial] === from[dial]))
          .map(({ to }) => Object.fromEntries(reads.map((dial) => [dial, to[dial]]))),
    })),
  };
  const looks = [({ a }: Dials) => a, ({ b, c }: Dials) => [b, c], ({ a, b, c }: Dials) => [a, b, c]];
  const claims = claimsAbout(transitions(definition), { looks, orders: 0 }, { seed, upTo: [] });
  return requireClaims(() => transitionSystem(definition), claims.flat(), stress);
}

async function requireClaims<View>(system: () => System<View>, all: readonly Claim<View>[], stress: Stress) {
  const claims = all.filter(([property]) => isLiveness(property));
  const model = () => modelOf(system(), ...claims.map(([property]) => property));
  const explicit = await checkWithin(model(), { engine: "explicit" });
  const diagrams = await withDiagrams(model(), stress, undefined, Number.POSITIVE_INFINITY);
  assert.deepEqual(
    diagrams.properties.map(({ name, status }) => [name, status]),
    claims.map(([{ name }, verdict]) => [name, verdict]),
  );
  assert.deepEqual(diagrams.properties.map(reasonsOf), explicit.properties.map(reasonsOf));
  assert.deepEqual(diagrams.inconclusive, explicit.inconclusive);
  for (const result of [...explicit.properties, ...diagrams.properties]) await requireSufficient(model(), result);
}

const reasonsOf = ({ name, saysNothing, cutOff }: PropertyResult) => ({ name, saysNothing, steps: cutOff?.steps });

/** Requires that a property which has held is not violated if only the listed events and deliveries are fair. */
export async function requireSufficient<View>(model: Checkable<View>, { name, restsOn }: PropertyResult) {
  if (restsOn === undefined) return;
  const properties = model.properties.filter((each) => each.name === name);
  // The engine's own result, before a warning about the generated property can withhold it.
  const result = await checkWithin(
    { ...model, system: assuming(restsOn, model.system), properties },
    { engine: "explicit" },
  );
  assert.equal(result.properties[0]?.status, "held", `${name} needs more fairness than [${restsOn}]`);
}

function assuming<View>(assumptions: readonly string[], system: System<View>): System<View> {
  const events = createEventTable(system);
  return {
    ...system,
    fairness(event) {
      const known = events.intern(event);
      const assumption = getFairnessAssumption(known);
      return assumption === undefined || assumptions.includes(assumption) ? known.fairness : undefined;
    },
    fresh: (...settings) => assuming(assumptions, system.fresh(...settings)),
  };
}
