/**
 * Generates plans for small random transition systems. Components have small domains of arbitrary values, and each
 * action is a random table over the few components that it reads. Actions write the components that they read, and
 * blindly write others with constants or updates. They can branch, loop and deadlock.
 */
import * as fc from "fast-check";
import { freeze } from "immer";
import {
  type Action,
  alternative,
  type Change,
  canonicalText,
  type System,
  sameValue,
  type TransitionSystem,
  transitionSystem,
  update,
} from "synod";
import type { Value } from "../../support/steps.ts";
import { fingerprint } from "./fingerprint.ts";
import { type Look, orderIn, type Sights } from "./random-properties.ts";
import { randomValue } from "./random-values.ts";

export type Components = Readonly<Record<string, Value>>;

interface ActionPlan {
  readonly seed: number;
  readonly reads: readonly number[];
  readonly blind: readonly number[];
  /** The action is enabled in this many out of four cases. */
  readonly enabled: number;
}

export interface SystemPlan {
  readonly domains: readonly (readonly Value[])[];
  readonly initial: readonly number[];
  readonly actions: readonly ActionPlan[];
  /** The maximum number of steps in a run. Unlimited by default. */
  readonly fuel?: number;
  /** Each constraint holds in three out of four cases. */
  readonly constraints?: readonly { readonly seed: number; readonly reads: number }[];
}

export interface Sizes {
  readonly components: { readonly minLength: number; readonly maxLength: number };
  readonly values: number;
  /** The product of the domain sizes, which is an upper bound on the number of states. */
  readonly states: number;
}

/** Without "max", fast-check favours short arrays and most systems have only a handful of states. */
const upTo = (maxLength: number, minLength = 1) => ({ minLength, maxLength, size: "max" as const });

const component = fc.nat({ max: 1 << 20 });

const actionPlans: fc.Arbitrary<readonly ActionPlan[]> = fc.array(
  fc.record({
    seed: fc.nat(),
    reads: fc.uniqueArray(component, upTo(4)),
    blind: fc.uniqueArray(component, upTo(2, 0)),
    enabled: fc.integer({ min: 2, max: 4 }),
  }),
  upTo(12),
);

const SMALL: Sizes = { components: { minLength: 1, maxLength: 8 }, values: 6, states: 1000 };

export function systemPlans({ components, values, states }: Sizes = SMALL): fc.Arbitrary<SystemPlan> {
  const domain = fc.uniqueArray(randomValue, { ...upTo(values), selector: canonicalText }).map(frozen);
  return fc.record({
    domains: fc.array(domain, { ...components, size: "max" }).map((domains) => bounded(domains, states)),
    initial: fc.array(fc.nat(), upTo(3)),
    actions: actionPlans,
    constraints: fc.array(fc.record({ seed: fc.nat(), reads: component }), { maxLength: CONSTRAINTS.length }),
  });
}

const CONSTRAINTS = ["a bound", "another bound"];

/**
 * Systems with many components or large domains, which exercise multi-word rows, ids that outgrow their fields, and
 * wide footprints. They have many initial states and short runs.
 */
export const widePlans: fc.Arbitrary<SystemPlan> = fc.record({
  domains: fc.array(fc.constantFrom(1, 2, 3, 5, 40, 300, 900).map(numbered), upTo(45, 2)),
  initial: fc.array(fc.nat(), upTo(100)),
  actions: actionPlans,
  fuel: fc.constantFrom(1, 2),
});

function numbered(size: number): readonly Value[] {
  return frozen(Array.from({ length: size }, (_, value) => (value % 2 === 0 ? value : { value: String(value) })));
}

/** Truncates the domains so that they have at most `states` combinations. */
function bounded(domains: readonly (readonly Value[])[], states: number): readonly (readonly Value[])[] {
  let product = 1;
  return domains.map((domain) => {
    const kept = domain.slice(0, Math.max(1, Math.min(domain.length, Math.floor(states / product))));
    product *= kept.length;
    return kept;
  });
}

export function systemOf(plan: SystemPlan): System<Components> {
  return transitionSystem(definitionOf(plan));
}

export function definitionOf(plan: SystemPlan): TransitionSystem<Components> {
  const { domains, initial, actions, fuel, constraints = [] } = plan;
  const states = initial.map((seed) =>
    Object.fromEntries(domains.map((domain, at) => [nameOf(at), domain[fingerprint(seed, at) % domain.length]])),
  );
  const followed = actions.map((each, at) => actionOf(each, at, domains));
  const confined = constraints.map(({ seed, reads }, at) => {
    const name = nameOf(reads % domains.length);
    const holds = (state: Components) => fingerprint(seed, canonicalText(state[name])) % 4 > 0;
    return { name: CONSTRAINTS[at] as string, limit: "", reads: [name], holds };
  });
  if (fuel === undefined) return { initial: states, actions: followed, constraints: confined };
  return { initial: states.map((state) => ({ ...state, fuel })), actions: followed.map(burning) };
}

/** Wraps an action so that it consumes fuel. */
function burning({ reads, next, ...rest }: Action<Components>): Action<Components> {
  return {
    ...rest,
    reads: [...reads, "fuel"],
    next: (state) => {
      const fuel = state.fuel as number;
      const changes = fuel === 0 ? [] : (next(state) ?? []);
      return [changes].flat().map((change) => ({ ...change, fuel: fuel - 1 }));
    },
  };
}

/**
 * The values that a property can read: each component and, if it is an object, one of its fields. The elements for
 * per-element properties are pairs of adjacent components.
 */
export function looksAt({ domains }: SystemPlan): Sights<Components> {
  const at = (component: number) => (state: Components) => state[nameOf(component % domains.length)];
  return {
    looks: [
      ...domains.flatMap((_, component): Look<Components>[] => [
        at(component),
        (state) => (at(component)(state) as { readonly a?: Value } | null)?.a,
      ]),
      ...domains.map(
        (_, component): Look<Components> =>
          (state) =>
            orderIn(at(component)(state)),
      ),
    ],
    orders: domains.length,
    members: (state) =>
      domains.map((_, component) => ({
        get at() {
          return at(component)(state);
        },
        get kept() {
          return at(component + 1)(state);
        },
      })),
    newcomers: (state) => domains.map((_, component) => at(component)(state)).filter((value) => value !== null),
  };
}

function nameOf(component: number): string {
  return `c${component}`;
}

function actionOf(plan: ActionPlan, number: number, domains: SystemPlan["domains"]): Action<Components> {
  const { seed, reads, blind, enabled } = plan;
  const own = [...new Set(reads.map((each) => each % domains.length))];
  const others = [...new Set(blind.map((each) => each % domains.length))].filter((each) => !own.includes(each));
  const changesIn = remembered((situation) => {
    const toss = (...about: readonly (string | number)[]) => fingerprint(seed, situation, ...about);
    if (toss("enabled") % 4 >= enabled) return undefined;
    const choices = Array.from({ length: [1, 1, 1, 2, 3, 0][toss("choices") % 6] as number }, (_, choice) => {
      const change = {
        ...written(own, domains, (component) => toss(choice, component)),
        ...updated(others, domains, (component) => toss(choice, component)),
      };
      // Some alternatives have names, and some of the names collide.
      const name = ["heads", "tails", undefined][toss(choice, "name") % 3];
      return name === undefined ? change : alternative<Components>(name, change);
    });
    return choices.length === 1 ? choices[0] : choices;
  });
  return {
    name: `action ${number % 4}`,
    args: { number },
    reads: own.map(nameOf),
    next: (state) =>
      changesIn(own.map((each) => placeOf(state[nameOf(each)], domains[each] as readonly Value[])).join()),
  };
}

/** Memoizes a function, because the oracle repeats the same calls many times. */
function remembered<T>(of: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>();
  return (text) => {
    if (!known.has(text)) known.set(text, of(text));
    return known.get(text) as T;
  };
}

type Toss = (component: number) => number;

function written(components: readonly number[], domains: SystemPlan["domains"], toss: Toss): Change<Components> {
  const changing = components.filter((component) => toss(component) % 3 > 0);
  return Object.fromEntries(changing.map((each) => [nameOf(each), chosen(domains, each, toss(each) >>> 4)]));
}

/** The ways in which a blind update can move an index within a domain. Some commute and some do not. */
const MOVES: readonly ((place: number, by: number, last: number) => number)[] = [
  (place, by) => place + by,
  (place, by) => Math.max(place, by),
  (place, _, last) => last - place,
  (place, by) => place * (by + 1),
];

/** A blind write is either a constant or a move within the domain. */
function updated(components: readonly number[], domains: SystemPlan["domains"], toss: Toss): Change<Components> {
  return Object.fromEntries(
    components.map((component) => {
      const amount = toss(component) >>> 4;
      if (toss(component) % 2 === 0) return [nameOf(component), chosen(domains, component, amount)];
      const values = domains[component] as readonly Value[];
      const by = amount % values.length;
      const kind = (amount >>> 8) % MOVES.length;
      const move = MOVES[kind] as (typeof MOVES)[number];
      const moved = (old: Value) => chosen(domains, component, move(placeOf(old, values), by, values.length - 1));
      return [nameOf(component), update([kind, by], moved)];
    }),
  );
}

function chosen(domains: SystemPlan["domains"], component: number, place: number): Value {
  const domain = domains[component] as readonly Value[];
  return domain[place % domain.length];
}

function placeOf(value: Value, domain: readonly Value[]): number {
  return domain.findIndex((each) => sameValue(each, value));
}

/** The canonical text of a frozen value is cached, which makes the oracle several times faster. */
function frozen(values: readonly Value[]): readonly Value[] {
  return values.map((value) => freeze(value, true));
}
