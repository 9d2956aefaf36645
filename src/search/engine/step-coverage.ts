/**
 * Records step coverage: which kinds of steps the nodes took in each phase. A node's *phase* is its role together with
 * the `phase` field of its state, if it has one. If a message never arrives during some phase, or is always ignored
 * there, then its effect in that phase has not been checked. Both search engines feed this recorder.
 */

import { roleOf } from "../../modelling/define/event.ts";
import { actsOn } from "../../modelling/define/event-kinds.ts";
import type { Effect, System } from "../../modelling/define/system.ts";
import { findPhase, formatPhase, getEventType } from "./event-attributes.ts";
import type { InternedDomain } from "./interner.ts";

export interface CoveredStep {
  /** The kind of step, such as `prepare` or `timeout election`. */
  readonly sort: string;
  /** The node's role, followed by its phase before the step if it has one, as in `server leading`. */
  readonly phase: string;
}

export class StepCoverageRecorder {
  /** The names of all actions that are enabled in at least one reachable state. */
  readonly actions = new Set<string>();
  private readonly domains: readonly InternedDomain[];
  /** The component with the state of each node, and the phases of its values by id. */
  private readonly nodes: ReadonlyMap<string, { readonly component: number; readonly phases: string[] }>;
  /** The kinds of steps seen in each phase. */
  private readonly stepKindsByPhase = new Map<string, Set<string>>();
  private effectCount = 0;

  constructor(system: Pick<System<unknown>, "components">, domains: readonly InternedDomain[]) {
    this.domains = domains;
    this.nodes = new Map(system.components.map(({ name }, component) => [name, { component, phases: [] }]));
  }

  private getPhase(node: string, ids: ArrayLike<number>): string {
    const known = this.nodes.get(node);
    if (known === undefined) return node;
    const { component, phases } = known;
    const id = ids[component]!;
    phases[id] ??= formatPhase(roleOf(node), findPhase(this.domains[component]?.at(id)));
    return phases[id];
  }

  /**
   * Records the effects (results of steps) of one state, which is given by its value ids. `count` is the number of
   * distinct effects that the engine has met, including these. If it has not grown, all of these have been recorded
   * before, and in the same phase, because an effect belongs to a single phase.
   */
  record(effects: readonly Effect[], ids: ArrayLike<number>, count: number): void {
    if (count === this.effectCount) return;
    this.effectCount = count;
    for (const { event, action } of effects) {
      // A step without an action has changed nothing, like the delivery of an ignored message.
      if (action === null) continue;
      this.actions.add(action);
      if (!actsOn(event, "node")) continue;
      this.stepKindsByPhase
        .getOrInsertComputed(this.getPhase(event.node, ids), () => new Set())
        .add(getEventType(event));
    }
  }

  get steps(): readonly CoveredStep[] {
    return [...this.stepKindsByPhase].flatMap(([phase, sorts]) => [...sorts].map((sort) => ({ sort, phase })));
  }
}
