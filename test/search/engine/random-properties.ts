/**
 * Generates plans for random properties and builds them in two forms: for Synod (`propertiesOf`) and, as simply as
 * possible, for the naive explorer (`claimsOf`). Each is a predicate over a few reads of the state. As in real
 * properties, each read depends on the earlier results, which is the case that the search's verdict cache has to get
 * right.
 */
import * as fc from "fast-check";
import {
  always,
  alwaysEach,
  over,
  type Property,
  possible,
  sharedBy,
  sometimes,
  step,
  stepEach,
  violation,
} from "synod";
import type { Claim } from "../../oracle/explorer.ts";
import { textOf } from "../../oracle/texts.ts";
import { fingerprint } from "./fingerprint.ts";

/** One read that a property can perform. */
export type Look<State> = (state: State) => unknown;

/** The readable parts of a state. */
export interface Sights<State> {
  readonly looks: readonly Look<State>[];
  /** The number of trailing `looks` that expose iteration order, each as an array of at most two entries. */
  readonly orders: number;
  /** The elements for per-element properties. Their number is the same in every state. */
  readonly members: (state: State) => readonly unknown[];
  /**
   * Further elements, of which there may be none at first. They have no stable index, so step properties cannot use
   * them.
   */
  readonly newcomers: (state: State) => readonly unknown[];
  /** Reads that access the network only after a node has changed, and return undefined until then. */
  readonly lateLooks?: readonly Look<State>[];
}

export interface PropertyPlan {
  readonly kind: "always" | "alwaysEach" | "alwaysNew" | "step" | "stepEach" | "sometimes" | "possible";
  readonly seed: number;
  readonly looks: number;
  /** One in `odds` combinations of the values read is a violation, or satisfies the goal. */
  readonly odds: number;
  /** Whether the property reads the state directly, its own view, or a view shared with other properties. */
  readonly over: "the state" | "a view" | "a shared view";
  /** Whether it reads the iteration order of a two-entry Set, Map or object. Synod rejects it if the order matters. */
  readonly seesOrder?: true;
  /** Whether it consists of one of the `lateLooks`. If so, it must read the state directly. */
  readonly isLate?: true;
  /** Whether a `step` property also fails if all that it reads stays the same. Most such properties fail at once. */
  readonly failsAtRest?: boolean;
}

/**
 * Returns the entries of an unordered collection in iteration order. It skips collections with more than two, which
 * have too many orders.
 */
export function orderIn(value: unknown): readonly unknown[] {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return [];
  if (value instanceof Set || value instanceof Map) return value.size > 2 ? [] : [...value.keys()];
  const names = Object.keys(value);
  // Integer keys always come first in an object, regardless of insertion order.
  return names.length > 2 || names.some((name) => /^\d+$/.test(name)) ? [] : names;
}

export const propertyPlans: fc.Arbitrary<readonly PropertyPlan[]> = fc.array(
  fc.record({
    kind: fc.constantFrom<PropertyPlan["kind"][]>(
      "always",
      "alwaysEach",
      "alwaysNew",
      "step",
      "stepEach",
      "sometimes",
      "possible",
    ),
    seed: fc.nat(),
    looks: fc.nat({ max: 4 }),
    odds: fc.constantFrom(1, 2, 5, 20, 100, 1000),
    over: fc.constantFrom<PropertyPlan["over"][]>("the state", "a view", "a shared view"),
    failsAtRest: fc.constantFrom(false, false, true),
  }),
  { maxLength: 5 },
);

/** A property that reads the network late, after a reduction has already removed messages. */
export const latePlans: fc.Arbitrary<PropertyPlan> = fc.record({
  kind: fc.constantFrom("always", "sometimes", "step", "possible"),
  seed: fc.nat(),
  looks: fc.constant(1),
  odds: fc.constant(2),
  over: fc.constant("the state"),
  isLate: fc.constant(true),
});

/** A goal with few reads, so that it rarely prevents the reduction of the network. */
export const goalPlans: fc.Arbitrary<PropertyPlan> = fc.record({
  kind: fc.constant("possible"),
  seed: fc.nat(),
  looks: fc.constantFrom(1, 2),
  odds: fc.constantFrom(2, 5),
  over: fc.constant("the state"),
});

/** Returns a finding for the given states and elements, or undefined. */
type Search<State> = (states: readonly State[], members?: readonly unknown[]) => string | undefined;

function searchBy<State>(
  { kind, seed, looks: count, odds, seesOrder, isLate, failsAtRest }: PropertyPlan,
  { looks: all, orders, lateLooks = [] }: Sights<State>,
  which: "first" | "last" = "first",
): Search<State> {
  const applies = (states: readonly State[], used: readonly Look<State>[]) =>
    kind !== "step" || failsAtRest || used.some((look) => new Set(states.map((state) => textOf(look(state)))).size > 1);
  const late = isLate && lateLooks[seed % lateLooks.length];
  if (late)
    return (states) => {
      const seen = late(states.at(-1) as State);
      const isFound = seen !== undefined && fingerprint(seed, textOf(seen)) % odds === 0;
      return isFound && applies(states, [late]) ? `found ${seen}` : undefined;
    };
  const looks = all.slice(0, all.length - orders);
  const order = seesOrder && all[looks.length + (seed % orders)];
  return (states, members = []) => {
    const inOrder = order ? (order(states.at(-1) as State) as readonly unknown[]) : [];
    let seen = textOf(inOrder.at(which === "first" ? 0 : -1));
    const used: Look<State>[] = order ? [(state) => (order(state) as readonly unknown[]).map(textOf).sort()] : [];
    for (let left = count; left > 0; left--) {
      const toss = fingerprint(seed, left, seen);
      const at = toss % (states.length + members.length);
      const look = looks[(toss >>> 8) % looks.length] as Look<State>;
      const found = at < states.length ? look(states[at] as State) : partOf(members[at - states.length], toss >>> 8);
      seen += `|${textOf(found)}`;
      used.push(look);
    }
    return fingerprint(seed, seen) % odds === 0 && applies(states, used) ? `found ${seen}` : undefined;
  };
}

/** Returns one field of the element, or the whole element. */
function partOf(member: unknown, toss: number): unknown {
  const field = ["at", "kept", undefined][toss % 3];
  return field === undefined ? member : (member as Readonly<Record<string, unknown>> | undefined)?.[field];
}

function membersFor<State>({ kind }: PropertyPlan, { members, newcomers }: Sights<State>) {
  return kind === "alwaysNew" ? newcomers : members;
}

/** Half of the goals exempt one state in fifty. */
function exemptionOf(plan: PropertyPlan): PropertyPlan {
  const { seesOrder: _, ...orderless } = plan;
  return { ...orderless, seed: plan.seed + 1, odds: plan.seed % 2 === 0 ? 50 : Number.POSITIVE_INFINITY };
}

function nameOf({ kind }: PropertyPlan, number: number): string {
  return `${kind} ${number}`;
}

/** The prefix of the finding that a property depends on iteration order. */
export const ORDER = "the order matters to ";

/** Builds the oracle's claims, which read the state directly and refer to elements by index. */
export function claimsOf<State>(plans: readonly PropertyPlan[], sights: Sights<State>): Claim<State>[] {
  return plans.flatMap((plan, number) => {
    const kind = plan.kind.replace(/Each|New/, "") as Claim<State>["kind"];
    const find = searchBy(plan, sights);
    const exemption = searchBy(exemptionOf(plan), sights);
    const isOfSteps = kind === "step";
    const members = membersFor(plan, sights);
    const finding =
      (search: Search<State>): Claim<State>["finds"] =>
      (member, before, after) => {
        const states = isOfSteps ? [before, after] : [before];
        return search(states, plan.kind === kind ? [] : states.map((state) => members(state)[member]));
      };
    const claim: Claim<State> = {
      name: nameOf(plan, number),
      kind,
      ...(plan.kind !== kind && { members: (state: State) => members(state).length }),
      ...(plan.kind === "stepEach" && { elementOf: (at: number, state: State) => ({ element: members(state)[at] }) }),
      finds: finding(find),
      excuses: (state) => exemption([state]) !== undefined,
    };
    if (!plan.seesOrder) return [claim];
    // The order also matters if it decides whether a step property reads anything that has changed.
    const comparedWith = finding(searchBy(plan, sights, "last"));
    return [claim, { ...claim, name: `${ORDER}${claim.name}`, kind: isOfSteps ? "step" : "always", comparedWith }];
  });
}

/** The view of a state that properties use, with each readable value under a numeric key. */
type Seen = Readonly<Record<number, unknown>> & Readonly<Record<"members" | "newcomers", readonly unknown[]>>;

export function propertiesOf<State extends object>(
  plans: readonly PropertyPlan[],
  sights: Sights<State>,
): Property<State>[] {
  const view = (state: State) =>
    new Proxy(state, {
      get: (_, name) =>
        name === "members" || name === "newcomers" ? sights[name](state) : sights.looks[Number(name)]?.(state),
    }) as unknown as Seen;
  const shared = sharedBy(view);
  const seen: Sights<Seen> = {
    looks: sights.looks.map((_, number) => (state) => state[number]),
    orders: sights.orders,
    members: ({ members }) => members,
    newcomers: ({ newcomers }) => newcomers,
  };
  return plans.flatMap((plan, number) => {
    if (plan.over === "the state") return [propertyOf(plan, number, sights)];
    return over(plan.over === "a view" ? view : shared, [propertyOf(plan, number, seen)]);
  });
}

function propertyOf<View>(plan: PropertyPlan, number: number, sights: Sights<View>): Property<View> {
  const name = nameOf(plan, number);
  const members = membersFor(plan, sights);
  const find = searchBy(plan, sights);
  const exemption = searchBy(exemptionOf(plan), sights);
  const finding = (found: string | undefined) => (found === undefined ? undefined : violation(found));
  switch (plan.kind) {
    case "always":
      return always(name, (state) => finding(find([state])));
    case "alwaysEach":
    case "alwaysNew":
      return alwaysEach(name, members, (member, state) => finding(find([state], [member])));
    case "step":
      return step(name, (before, after) => finding(find([before, after])));
    case "stepEach":
      return stepEach(name, members, (one, other, { before, after }) => finding(find([before, after], [one, other])));
    case "sometimes":
      return sometimes(name, (state) => find([state]) !== undefined);
    case "possible":
      return possible(name, (state) => find([state]) !== undefined, {
        unless: (state) => exemption([state]) !== undefined,
      });
  }
}
