/**
 * The sorts of steps that nodes took, by phase. If a message never arrives in some phase, or is always ignored there,
 * its effect there was not checked.
 */

import { roleOf } from "../define/event.ts";
import { memoised } from "../define/memo.ts";
import type { Effect, System } from "../define/system.ts";
import type { Domain } from "./interner.ts";
import { phaseOf, sortOf } from "./traits.ts";

export interface CoveredStep {
  /** As in `prepare` or `timeout election`. */
  readonly sort: string;
  /** The role of the node, and its phase before the step if it has any, as in `server leading`. */
  readonly phase: string;
}

/** Returns a function for the phase of a node in a state, given by its ids. It is memoised by local state. */
export function phasesIn({ components }: Pick<System<unknown>, "components">, domains: readonly Domain[]) {
  const componentOf = new Map(components.map(({ name }, component) => [name, component]));
  const phases = components.map((): string[] => []);
  return (node: string, ids: ArrayLike<number>): string => {
    const component = componentOf.get(node);
    if (component === undefined) return node;
    const [known, id] = [phases[component]!, ids[component]!];
    known[id] ??= phaseOf(roleOf(node), domains[component]?.values[id]);
    return known[id];
  };
}

export class Covered {
  /** The names of all actions that some reachable state enables. */
  readonly actions = new Set<string>();
  private readonly phaseOf: ReturnType<typeof phasesIn>;
  /** Sorts of steps by phase. */
  private readonly seen = new Map<string, Set<string>>();
  private effects = 0;

  constructor(system: Pick<System<unknown>, "components">, domains: readonly Domain[]) {
    this.phaseOf = phasesIn(system, domains);
  }

  /**
   * Records the steps of a group in a state, given by its ids. Each effect belongs to one phase, so without new effects
   * there is nothing to record.
   */
  note(effects: readonly Effect[], ids: ArrayLike<number>, count: number): void {
    if (count === this.effects) return;
    this.effects = count;
    for (const { event, action } of effects) {
      if (action === null) continue;
      this.actions.add(action);
      // Actions of plain systems and faults of the network are not steps of a node.
      if (event.kind === "action" || event.kind === "lose" || event.kind === "duplicate") continue;
      memoised(this.seen, this.phaseOf(event.node, ids), () => new Set()).add(sortOf(event));
    }
  }

  get steps(): readonly CoveredStep[] {
    return [...this.seen].flatMap(([phase, sorts]) => [...sorts].map((sort) => ({ sort, phase })));
  }
}
