/**
 * The sorts of steps that nodes took, by phase. If a message never arrives in some phase, or is always ignored there,
 * its effect there was not checked.
 */
import { roleOf } from "../define/event.ts";
import type { Effect, System } from "../define/system.ts";
import type { Domain } from "./interner.ts";
import { phaseOf, sortOf } from "./traits.ts";

export interface CoveredStep {
  /** As in `prepare` or `timeout election`. */
  readonly sort: string;
  /** The role of the node, and its phase before the step if it has any, as in `server leading`. */
  readonly phase: string;
}

/** The phases of nodes, memoised by the ids of their local states. */
export class Phases {
  private readonly domains: readonly Domain[];
  private readonly componentOf: ReadonlyMap<string, number>;
  /** By component and id. */
  private readonly known: readonly string[][];

  constructor({ components }: Pick<System<unknown>, "components">, domains: readonly Domain[]) {
    this.domains = domains;
    this.componentOf = new Map(components.map(({ name }, component) => [name, component]));
    this.known = components.map(() => []);
  }

  /** Returns the phase of a node in a state, given by its ids. */
  of(node: string, ids: ArrayLike<number>): string {
    const component = this.componentOf.get(node);
    if (component === undefined) return node;
    const known = this.known[component]!;
    const id = ids[component]!;
    known[id] ??= phaseOf(roleOf(node), this.domains[component]?.values[id]);
    return known[id];
  }
}

export class Covered {
  /** The names of all actions taken. */
  private readonly actions: Set<string>;
  private readonly phases: Phases;
  /** Sorts of steps by phase. */
  private readonly seen = new Map<string, Set<string>>();

  private effects = 0;

  constructor(system: Pick<System<unknown>, "components">, domains: readonly Domain[], actions: Set<string>) {
    this.actions = actions;
    this.phases = new Phases(system, domains);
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
      const phase = this.phases.of(event.node, ids);
      const sorts = this.seen.get(phase) ?? new Set<string>();
      this.seen.set(phase, sorts.add(sortOf(event)));
    }
  }

  get steps(): readonly CoveredStep[] {
    return [...this.seen].flatMap(([phase, sorts]) => [...sorts].map((sort) => ({ sort, phase })));
  }
}
