/**
 * Decides on plain values whether a run has come to its end. A timer that does nothing still restarts its clock, and a
 * needless sync still marks writes as synced. Such idle steps can go on forever, and must not hide a deadlock.
 */
import { type Component, cutOffsIn, type Effect, type System } from "../define/system.ts";
import { canonicalText, sameValue } from "../define/value.ts";
import { applied, type Values } from "./interpret.ts";

/** Returns whether a component holds only clocks or sync marks. */
export const isBookkeeping = ({ internal }: Component): boolean => internal === "zone" || internal === "disk";

export const hasIdleSteps = ({ components }: System<unknown>): boolean => components.some(isBookkeeping);

/** Returns whether an effect changes nothing but bookkeeping. `valueAt` returns the value of a component. */
export function isIdle({ components }: System<unknown>, effect: Effect, valueAt: (component: number) => unknown) {
  const isKept = (component: number) => isBookkeeping(components[component] as Component);
  return (
    effect.writes.every(([component, value]) => isKept(component) || sameValue(value, valueAt(component))) &&
    effect.updates.every(([component]) => isKept(component))
  );
}

/** The number of states whose answers are remembered. */
const MOST_KNOWN = 100_000;

export class Ends {
  private readonly system: System<unknown>;
  /** The states from which idle steps lead to another step, or to one that a bound cuts off. */
  private readonly lively = new Set<string>();

  constructor(system: System<unknown>) {
    this.system = system;
  }

  /**
   * Returns whether a state has no step or, in a system with time or disks, can never take any but idle ones. If a
   * bound cuts off a step after some of those, the end is the state in which it does.
   */
  isEnd(values: Values): boolean {
    const { system, lively } = this;
    const first = this.idleSuccessorsOf(values);
    if (first === undefined || first.length === 0) return first !== undefined;
    const isCutOff = cutOffsIn(system, values).length > 0;
    // A Map is iterated in the order of insertion, so this is a breadth-first search.
    const reached = new Map([[canonicalText(values), { values, parent: "" }]]);
    for (const [text, state] of reached) {
      const next = lively.has(text) ? undefined : this.idleSuccessorsOf(state.values);
      if (next === undefined || (!isCutOff && cutOffsIn(system, state.values).length > 0)) {
        if (lively.size > MOST_KNOWN) lively.clear();
        // Only another step makes the states before it lively for every caller.
        if (next === undefined) for (let at = text; at !== ""; at = reached.get(at)?.parent ?? "") lively.add(at);
        return false;
      }
      for (const after of next) {
        const key = canonicalText(after);
        if (!reached.has(key)) reached.set(key, { values: after, parent: text });
      }
    }
    return true;
  }

  /** Returns undefined if a state has a step that is not idle. */
  private idleSuccessorsOf(values: Values): Values[] | undefined {
    const { system } = this;
    const successors: Values[] = [];
    for (const { reads, expand } of system.groups)
      for (const effect of expand(reads.map((component) => values[component]))) {
        if (!hasIdleSteps(system) || !isIdle(system, effect, (component) => values[component])) return undefined;
        successors.push(applied(effect, values));
      }
    return successors;
  }
}
