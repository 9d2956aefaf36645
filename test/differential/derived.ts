/**
 * Checks random properties with and without `derived`, in both engines and in random runs. Some of their functions lose
 * information, throw, or depend on order. All outcomes must be equal.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  always,
  type Checkable,
  type CheckResult,
  check,
  derived,
  ModelError,
  type Property,
  possible,
  SynodError,
  type System,
  simulate,
  sometimes,
  step,
  violation,
} from "synod";
import { textOf } from "../oracle/texts.ts";
import { fingerprint } from "../search/engine/fingerprint.ts";
import { actorPlans } from "../search/engine/random-actors.ts";
import { orderIn } from "../search/engine/random-properties.ts";
import { systemPlans } from "../search/engine/random-systems.ts";
import { type Stress, withDiagrams } from "./diagrams.ts";
import { about, type Plan } from "./subjects.ts";

const MAX_STATES = 600;
const CONSTANTS = [{ is: "even" }, { is: "odd" }];

const parityOf = (source: unknown) => fingerprint(textOf(source)) % 2;

/** The functions that are applied to a part of the state. */
const FUNCTIONS = {
  identity: (source: unknown) => source,
  parity: parityOf,
  "one result": () => 0,
  "new object": (source: unknown) => ({ parity: [parityOf(source)] }),
  "constant object": (source: unknown) => CONSTANTS[parityOf(source)],
  "first key": (source: unknown) => orderIn(source)[0],
  throwing(source: unknown) {
    if (fingerprint(textOf(source)) % 5 === 0) throw new Error("no such entry");
    return parityOf(source);
  },
};

const probes = fc.record({
  kind: fc.constantFrom("always", "step", "step", "sometimes", "possible"),
  apply: fc.constantFrom(...(Object.keys(FUNCTIONS) as (keyof typeof FUNCTIONS)[])),
  places: fc.array(fc.nat(), { minLength: 1, maxLength: 3 }),
  seed: fc.nat(),
  /** One in `odds` combinations of results decides the property, and one in `oddsOfThrowing` makes it throw. */
  odds: fc.constantFrom(2, 5, 20, 1000),
  oddsOfThrowing: fc.constantFrom(Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY, 10),
});
type Probe = typeof probes extends fc.Arbitrary<infer Each> ? Each : never;

export const derivedPlans = fc.noBias(
  fc.record({ of: fc.oneof(actorPlans, systemPlans()), probes: fc.array(probes, { minLength: 1, maxLength: 2 }) }),
);

type Holder = Readonly<Record<string, unknown>>;
type Place = (state: Holder) => readonly [holder: Holder, key: string];

function placesIn(plan: Plan["of"], { components }: System<unknown>): Place[] {
  if (!("network" in plan))
    return components.map(({ name }) => (state) => [state, name]);
  const nodeIn = (state: Holder, role: string, at: number) =>
    (state.nodes as Record<string, Holder[]>)[role]?.[at] as Holder;
  return [
    ...Object.entries(plan.nodes).flatMap(([role, nodes]) =>
      nodes.flatMap(({ isList }, at) =>
        // On a state that is an array, `at` would be a method.
        (isList ? ["0", "1", "2"] : ["at", "list", "extra"]).map(
          (field): Place =>
            (state) => [nodeIn(state, role, at), field],
        ),
      ),
    ),
    ...plan.observers.map(
      (_, at): Place =>
        (state) => [state.observed as Holder, `o${at}`],
    ),
  ];
}

function propertyOf(probe: Probe, name: string, all: readonly Place[], isDerived: boolean): Property<Holder> {
  const apply = FUNCTIONS[probe.apply];
  const read = isDerived ? derived(apply) : (holder: Holder, key: string) => apply(holder[key]);
  const resultsIn = (state: Holder) =>
    probe.places.map((at) => read(...(all[at % all.length] as (typeof all)[0])(state)));
  const decides = (...states: Holder[]) => {
    const seen = textOf(states.map(resultsIn));
    if (fingerprint(seen, probe.seed) % probe.oddsOfThrowing === 0) throw new Error("no such result");
    return fingerprint(probe.seed, seen) % probe.odds === 0;
  };
  const finding = (...states: Holder[]) => (decides(...states) ? violation("found") : undefined);
  if (probe.kind === "step") return step(name, (before, after) => finding(before, after));
  if (probe.kind === "always") return always(name, (state) => finding(state));
  return (probe.kind === "sometimes" ? sometimes : possible)(name, (state: Holder) => decides(state));
}

export function derivedAlike(
  { of, probes }: { readonly of: Plan["of"]; readonly probes: readonly Probe[] },
  seed: number,
  stress: Stress,
): Promise<void> {
  return about({ of, properties: [] }, async (subject) => {
    const model = (isDerived: boolean): Checkable => {
      const system = subject.system() as System<unknown>;
      const places = placesIn(of, system);
      const properties = probes.map((probe, at) => propertyOf(probe, `${probe.kind} ${at}`, places, isDerived));
      return { name: "random", parameters: {}, system, properties } as Checkable;
    };
    const whole = await check({ ...model(false), properties: [] }, { maxStates: MAX_STATES });
    const maxDepth = whole.distinct < MAX_STATES ? Number.POSITIVE_INFINITY : Math.max(0, whole.depth - 2);
    const expected = await outcomeOf(check(model(false), { maxDepth, engine: "explicit" }));
    assert.deepEqual(await outcomeOf(check(model(true), { maxDepth, engine: "explicit" })), expected);
    const mayThrow = probes.some((probe) => probe.apply === "throwing" || probe.oddsOfThrowing < 1000);
    for (const isDerived of [false, true]) {
      assert.deepEqual(await outcomeOf(check(model(isDerived), { maxDepth, engine: "diagrams" })), expected);
      // Without the explicit search of the first states, only an exception may be met in another order.
      if (!mayThrow)
        assert.deepEqual(await outcomeOf(withDiagrams(model(isDerived), stress, undefined, maxDepth)), expected);
    }
    const [withDerived, without] = [await runsOf(model(true), seed), await runsOf(model(false), seed)];
    // A property that throws in only one order may do so in the audit, whose sample depends on the evaluations saved.
    const seesOrder = probes.some((probe) => probe.apply === "first key");
    if (seesOrder && "code" in withDerived && "code" in without) assert.equal(withDerived.code, without.code);
    else assert.deepEqual(withDerived, without);
  });
}

/** Returns what must not depend on the engine. If several properties fail at one depth, any of them may be reported. */
function outcomeOf(checking: Promise<CheckResult>) {
  return checking.then(({ verdict, distinct, properties, witnesses }) => {
    const lengths = properties.flatMap(({ counterexample }) => counterexample?.steps.length ?? []);
    if (verdict === "violated") return { verdict, steps: Math.min(...lengths) };
    return { verdict, distinct, reached: witnesses.map(({ reached }) => reached) };
  }, errorOf);
}

function runsOf(model: Checkable, seed: number) {
  return simulate(model, { runs: 20, seed, depth: 15 }).then(
    ({ verdict, failures, witnesses }) => ({
      verdict,
      failures: failures.map(({ run, counterexample }) => [run, counterexample.property, counterexample.steps.length]),
      reached: witnesses.map(({ run }) => run),
    }),
    errorOf,
  );
}

function errorOf(thrown: unknown) {
  if (!(thrown instanceof SynodError)) throw thrown;
  return { code: thrown.code, steps: thrown instanceof ModelError ? thrown.run.steps.length : undefined };
}
