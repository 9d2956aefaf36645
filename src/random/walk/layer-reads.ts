/**
 * Tells random runs which extra state a node's steps depend on. Pauses, partitions, connections and clocks are optional
 * actor layers (modelling/actors/layer.ts). Each adds components to the state, and a node's groups then read those too.
 * A component is identified by its index in the state, `cells`.
 */

import type { PauseState } from "../../modelling/actors/time/pauses.ts";
import type { Component } from "../../modelling/define/system.ts";
import type { InternedValue } from "./interned-value.ts";
import { WalkMailbox } from "./mailbox.ts";
import type { WalkCells } from "./step.ts";
import type { WalkTables } from "./tables.ts";
import type { ValueInterner } from "./value-interner.ts";

export class LayerReads {
  /**
   * The components that the group reads without any layers: the node's state, and then its inbox or a budget, if any.
   * `WiredGroup` in modelling/define/system.ts gives the full order.
   */
  readonly baseComponents: readonly number[];
  /** The components that the layers add. */
  readonly layerComponents: readonly number[];
  /**
   * The added components on which steps are memoised, which are all but the zone. The zone decides only whether a timer
   * is pending, and changes in most steps.
   */
  readonly keys: readonly number[];
  /** The component with the possible remaining times of all clocks, if the system has time. */
  readonly zone: number | undefined;
  readonly hasConnections: boolean;
  private readonly interner: ValueInterner;
  /** The component that says whether the node is paused, if the system has that fault. */
  private readonly pause: number | undefined;

  constructor({ system, wiring, interner }: WalkTables, group: number) {
    const { layers } = wiring!.ofNodes[group]!;
    const find = (internal: Component["internal"]) => layers.find((at) => system.components[at]!.internal === internal);
    this.baseComponents = system.groups[group]!.reads.filter((component) => !layers.includes(component));
    this.interner = interner;
    this.layerComponents = layers;
    this.zone = find("zone");
    this.keys = layers.filter((component) => component !== this.zone);
    this.hasConnections = find("connections") !== undefined;
    this.pause = find("pause");
  }

  isPaused(cells: WalkCells): boolean {
    return this.pause !== undefined && (cells[this.pause]!.value as PauseState).isPaused;
  }

  /**
   * Returns a component's value in a form that can be compared by identity. In a system with connections, steps also
   * depend on an inbox. That is a mailbox, which is not interned, so it is converted here.
   */
  getCacheKey(cells: WalkCells, component: number): InternedValue {
    const cell = cells[component]!;
    return cell instanceof WalkMailbox
      ? this.interner.internArray(cell.arrivals.map(({ internedEnvelope }) => internedEnvelope))
      : cell;
  }
}
