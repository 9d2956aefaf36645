/**
 * Runs the naive explorer on a system compiled by src/modelling/define. Use it for models, and for tests that concern
 * only the search. Components are combined into whole states, which are identified by their canonical strings.
 */
import { canonicalText, type Effect, type Property, type System } from "synod";
import { findZoneComponent, listCutOffs } from "../../src/modelling/define/system.ts";
import type { Value } from "../support/steps.ts";
import { type Claim, type Counts, explore, type Hit, type Machine } from "./explorer.ts";

type Values = readonly Value[];

/**
 * The result for one property, with the minimum number of steps to reach it (for a witness) or to violate it (for other
 * properties).
 */
export interface NaiveVerdict {
  readonly verdict: "held" | "violated" | "unknown" | "reached" | "unreached";
  readonly steps?: number;
  readonly evidence?: string;
}

export interface NaiveResult extends Counts {
  /** In a timed system, the pairs of a state and a zone. `distinct` then counts the states without their zones. */
  readonly zones?: number;
  readonly verdicts: Readonly<Record<string, NaiveVerdict>>;
}

/**
 * Explores the whole state space and does not stop at violations. Throws after `limit` states, so that a faulty model
 * cannot run forever.
 */
export function naive<S>(system: System<S>, properties: readonly Property<S>[] = [], limit = 1_000_000): NaiveResult {
  // This explorer computes every step of every state, so validating the reducers is left to the optimized search.
  const machine = machineOf(system.fresh("trusting"));
  const zone = findZoneComponent(system);
  const untimed = new Set<string>();
  const steps = (values: Values) => {
    if (zone >= 0) untimed.add(canonicalText(values.filter((_, component) => component !== zone)));
    return machine.steps(values);
  };
  const { isComplete, distinct, generated, depth, terminal, hits, undecided } = explore(
    { ...machine, steps },
    properties.map(claimOf),
    limit,
  );
  if (!isComplete) throw new Error(`more than ${limit} states`);
  const verdicts = properties.map(({ name, kind }): [string, NaiveVerdict] => [
    name,
    undecided.has(name) ? { verdict: "unknown" } : verdictOf(kind, hits[name]),
  ]);
  const states = zone < 0 ? { distinct } : { distinct: untimed.size, zones: distinct };
  return { ...states, generated, depth, terminal, verdicts: Object.fromEntries(verdicts) };
}

function verdictOf(kind: Property<unknown>["kind"], hit: Hit | undefined): NaiveVerdict {
  if (kind === "sometimes")
    return hit === undefined ? { verdict: "unreached" } : { verdict: "reached", steps: hit.steps };
  return hit === undefined ? { verdict: "held" } : { verdict: "violated", ...hit };
}

function machineOf<S>(system: System<S>): Machine<Values, S> {
  return {
    initial: system.initial,
    steps: (values) =>
      system.groups.flatMap(({ reads, expand }) =>
        expand(reads.map((component) => values[component])).map((effect) => ({
          to: applied(values, effect),
          action: effect.action ?? undefined,
        })),
      ),
    isCutOff: (values) => listCutOffs(system, values).length > 0,
    textOf: canonicalText,
    visibleTextOf: (values) =>
      canonicalText(values.filter((_, at) => !system.components[at]?.internal && !system.components[at]?.isBudget)),
    view: (values, note) =>
      system.state((component, part) => {
        const read = (from: Values) => (part === undefined ? from[component] : part.of(from[component]));
        note((state) => canonicalText(read(state)));
        return read(values);
      }),
  };
}

function applied(values: Values, { writes, updates }: Effect): Values {
  const next = [...values];
  for (const [component, value] of writes) next[component] = value;
  for (const [component, { apply }] of updates) next[component] = apply(next[component]);
  return next;
}

function claimOf<S>(property: Property<S>): Claim<S> {
  const { name, kind } = property;
  switch (kind) {
    case "always":
      return { name, kind, finds: (_, state) => property.check(state)?.message };
    case "step": {
      const { each = { count: () => 1, check: (_: number, ...views: [S, S]) => property.check(...views) } } = property;
      const { parts = [property] } = property;
      const elementOf = (member: number, state: S) => {
        const at = parts[member % parts.length]?.each?.at;
        return at && { element: at(Math.floor(member / parts.length), state) };
      };
      return { name, kind, members: each.count, elementOf, finds: (...step) => each.check(...step)?.message };
    }
    case "sometimes":
      return { name, kind, finds: (_, state) => (property.check(state) ? "reached" : undefined) };
    case "possible":
      return {
        name,
        kind,
        finds: (_, state) => (property.goal(state) ? "reached" : undefined),
        excuses: property.unless,
      };
    default:
      throw new Error("the naive explorer does not support liveness or terminal-state properties");
  }
}
