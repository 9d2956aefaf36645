/**
 * What one would write without Synod's search: fast-check generates numbers, each number picks a pending event, that
 * event's reducer runs with Immer, and the safety properties are evaluated. Nothing is memoised or shrunk.
 */
import * as fc from "fast-check";
import type { Checkable, Effect, Event, Model, System } from "synod";
import { sameValue, type Value } from "../../src/modelling/values/value.ts";
import { detailsOf } from "../../test/support/run-details.ts";
import { cpuSeconds } from "../lib/process.ts";
import { tracedModels } from "../near/traces.ts";
import { MISSED } from "./attempts.ts";
import type { Bug, Method } from "./methods.ts";

const MOST_STEPS = 200;

type Values = readonly Value[];
type Group = System<unknown>["groups"][number];

/** Lists the events without running their reducers. */
function pendingIn({ groups }: System<unknown>, values: Values): { group: Group; event: Event }[] {
  return groups.flatMap((group) => {
    const events: Event[] = [];
    const note = (event: Event) => events.push(event) < 0;
    // A group may ignore the filter, and compute its steps anyway.
    const effects = group.expand(readBy(group, values), note);
    return (events.length > 0 ? events : effects.map(({ event }) => event)).map((event) => ({ group, event }));
  });
}

const readBy = ({ reads }: Group, values: Values) => reads.map((component) => values[component]);

/** Picks one of the events that have an effect, or returns undefined if there is none. */
function effectFor(choice: number, system: System<unknown>, values: Values): Effect | undefined {
  const pending = pendingIn(system, values);
  while (pending.length > 0)
    for (const { group, event } of pending.splice(choice % pending.length, 1)) {
      const isChosen = (other: Event) => sameValue(other, event);
      const effects = group.expand(readBy(group, values), isChosen).filter((each) => isChosen(each.event));
      if (effects.length > 0) return effects[choice % effects.length];
    }
  return undefined;
}

function applied(values: Values, { writes, updates }: Effect): Values {
  const next = [...values];
  for (const [component, value] of writes) next[component] = value;
  for (const [component, update] of updates) next[component] = update.apply(next[component]);
  return next;
}

function holdsOn(choices: readonly number[], { system: given, properties }: Checkable): boolean {
  const system = given.fresh("uncached");
  const viewOf = (values: Values) => system.state((at, part) => (part ? part.of(values[at]) : values[at]));
  let values = system.initial[(choices[0] ?? 0) % system.initial.length] as Values;
  for (const choice of choices) {
    const effect = effectFor(choice, system, values);
    if (effect === undefined) break;
    const before = viewOf(values);
    values = applied(values, effect);
    const after = viewOf(values);
    for (const property of properties) {
      if (property.kind === "always" && property.check(after) !== undefined) return false;
      if (property.kind === "step" && property.check(before, after) !== undefined) return false;
    }
  }
  return true;
}

/** Returns the CPU seconds until the loop finds a violation, or `MISSED`. */
async function secondsForPlainLoop(model: Checkable, seed: number, limit: number): Promise<number> {
  const start = cpuSeconds();
  const choices = fc.noBias(fc.array(fc.nat(), { minLength: MOST_STEPS, maxLength: MOST_STEPS }));
  const isLate = () => cpuSeconds() - start > limit;
  const property = fc.property(choices, (each) => holdsOn(each, model) && !isLate());
  const { errorInstance } = await detailsOf(property, { seed, numRuns: Number.MAX_SAFE_INTEGER, endOnFailure: true });
  if (!String(errorInstance).includes("returning false")) throw errorInstance;
  return isLate() ? MISSED : cpuSeconds() - start;
}

export function plainLoop(models: readonly Model[]): Method {
  const modelOf = ({ name }: Bug) =>
    (models.find(({ modelName }) => modelName === name) as Model).configured("natural");
  return {
    title: "plain loop",
    // These are the safety bugs. The loop cannot check liveness.
    knows: ({ name }) => tracedModels.includes(name),
    secondsFor: (bug, seed, limit) => secondsForPlainLoop(modelOf(bug), seed, limit),
  };
}
